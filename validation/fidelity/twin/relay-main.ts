/** A process that forwards connections to a local port, and delays all that the server sends. */
import { type AddressInfo, connect, createServer } from 'node:net';

const [port = 0, delayMs = 0] = process.argv.slice(2).map(Number);

const relay = createServer({ noDelay: true }, (client) => {
  const server = connect({ host: '127.0.0.1', port, noDelay: true });
  client.on('error', () => server.destroy()).pipe(server);
  server.on('error', () => client.destroy());
  server.on('data', (bytes) => setTimeout(() => client.write(bytes), delayMs));
  server.on('end', () => setTimeout(() => client.end(), delayMs));
});
relay.listen(0, '127.0.0.1', () =>
  process.stdout.write(`${(relay.address() as AddressInfo).port}`),
);
