/**
 * The scripts that Patroni calls after a server starts, stops, restarts or changes role
 * (postgresql.callbacks), typically to move an address or send an alert. They do not block the
 * agent (call_nowait). Left out: on_reload, and the work of the scripts themselves.
 *
 * Source: patroni/postgresql/__init__.py: stop, start, restart, follow, promote.
 */
export const CALLBACKS = ['on_start', 'on_stop', 'on_restart', 'on_role_change'] as const;

export type Callback = (typeof CALLBACKS)[number];
