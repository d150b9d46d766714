#!/bin/sh
# Runs the drill of one program, as in `sh drill.sh queue-timer`. PGHERD is the command of pgherd.
set -eu
program=$1

drill() {
  port=$1
  shift
  exec ${PGHERD:-pgherd} serve "$@" --drill \
    --request "curl -fsS 127.0.0.1:$port -d \$PGHERD_TOKEN" -- node "$program.mjs" "$port"
}

# Without a proxy, the manual asks for the application's TCP timeouts.
no_timeout='--set workload.clients.app.tcp_user_timeout=0s'
connect_2s='--set workload.clients.app.connect_timeout=2s'

case $program in
  checked-out-client) drill 8601 rds $no_timeout --set workload.clients.app.connect_timeout=60s ;;
  reconnect-loop) drill 8602 patroni ;;
  read-only-pool) drill 8603 aurora $no_timeout $connect_2s ;;
  queue-timer) drill 8604 single $no_timeout ;;
  queue-worker) drill 8605 single $no_timeout ;;
  silent-listener) drill 8606 aurora $no_timeout $connect_2s ;;
  transaction-leak) drill 8607 patroni ;;
  retried-insert) drill 8608 patroni ;;
  correct-transaction) drill 8609 aurora $no_timeout $connect_2s --together orders,lines ;;
  correct-outbox) drill 8610 patroni-sync ;;
  *) echo "unknown program: $program; name a .mjs file without its extension" >&2 && exit 2 ;;
esac
