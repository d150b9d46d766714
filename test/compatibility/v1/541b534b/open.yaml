hardware: {db: {}}
servers: {pg1: {hardware: db}}
workload:
  clients:
    app: {builtin: lookups, data: 1GB, rate: 20/s}
size: {hardware: [db], instances: [m7g.large]}
