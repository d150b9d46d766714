import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePort, RealPostgres } from '../../../scripts/shared/real-postgres.ts';
import { runProgram } from '../../../src/cli/program.ts';
import { stubIo } from '../../cli/stub.ts';

let server: RealPostgres;
let closedPort: number;

beforeAll(async () => {
  server = await RealPostgres.start();
  closedPort = await freePort();
  server.sql('postgres', "CREATE ROLE guest LOGIN PASSWORD 's3cret'");
});

afterAll(() => server.stop());

describe.each([[['run', 'alpha']], [['worker']]])('%s with an unusable queue', (words) => {
  it.each<[string, () => string]>([
    ['needs a URL of the form', () => 'guest:s3cret@127.0.0.1'],
    ['needs a URL of the form', () => ''],
    ['percent-encode', () => server.url('postgres', 'guest:s3cret/x')],
    ['connection refused', () => `postgres://guest:s3cret@127.0.0.1:${closedPort}/jobs`],
    ['password authentication failed', () => server.url('postgres', 'guest:s3cret2')],
    ['"missing" does not exist', () => server.url('missing', 'guest:s3cret')],
    ['needs CREATE on the database', () => server.url('postgres', 'guest:s3cret')],
  ])('says "%s" in one line, without the password', async (message, url) => {
    const io = stubIo();
    expect(await runProgram([...words, '--queue', url()], io)).toBe(2);
    expect(io.stderr.text).toMatch(/^pgherd: --queue.*\n$/);
    expect(io.stderr.text).toContain(message);
    expect(io.stderr.text).not.toContain('s3cret');
    expect(io.stdout.text).toBe('');
  });
});
