import type { Server } from './server.ts';

/**
 * ALTER SYSTEM SET default_transaction_read_only, and a reload: from now on whoever writes is told
 * that its transaction is read-only (25006). A session can override it for itself.
 */
export function setReadOnly(server: Server, isReadOnly: boolean): void {
  if (server.settings.default_transaction_read_only === isReadOnly) return;
  const changed = { default_transaction_read_only: { value: isReadOnly, enumerable: true } };
  server.settings = Object.freeze(Object.create(server.settings, changed));
  server.context.events.readOnly.emit(server.index, isReadOnly ? 1 : 0);
}
