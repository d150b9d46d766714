import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { PGHERD } from '../../scripts/shared/program.ts';
import { servePage } from '../../src/cli/play/server.ts';
import { temporaryFolder } from '../helpers/folder.ts';

const folder = temporaryFolder();

const pgherd = (...words: string[]) =>
  spawnSync(process.execPath, [PGHERD, ...words], { encoding: 'utf8' });

async function get(url: string, options: object = {}) {
  const [response] = (await once(request(url, options).end(), 'response')) as [IncomingMessage];
  return { status: response.statusCode, body: await text(response) };
}

describe('the server', () => {
  it('serves only the page, and only under a local name', async () => {
    const stop = new AbortController();
    const served = await servePage('the page', 0, stop.signal);
    if (!served.ok) throw new Error(served.why);
    const { url } = served;
    try {
      expect(await get(url)).toEqual({ status: 200, body: 'the page' });
      expect((await get(`${url}package.json`)).status).toBe(404);
      expect((await get(url, { method: 'POST' })).status).toBe(405);
      expect((await get(url, { headers: { host: 'localhost.example' } })).status).toBe(403);
      const second = await servePage('', Number(new URL(url).port), stop.signal);
      expect(second).toEqual({ ok: false, why: expect.stringContaining('is in use') });
    } finally {
      stop.abort();
      await served.closed;
    }
  });
});

describe('pgherd play', () => {
  const [scenario, script] = [join(folder, 'mine.yaml'), join(folder, 'pause.sql')];
  writeFileSync(script, '\\sleep 123 ms\nSELECT 1;\n');
  writeFileSync(
    scenario,
    `duration: 2s
servers: {main: {postgresql: {primary_conninfo: "host=old password=hunter2"}}}
workload:
  pgbench: {scale: 1}
  transactions: {pause: {file: ${JSON.stringify(script)}}}
  clients: {app: {count: 1, run: pause, connect: main}}
`,
  );

  it('serves the course until it is interrupted', async () => {
    const child = spawn(process.execPath, [PGHERD, 'play']);
    try {
      const url = String((await once(child.stdout, 'data'))[0]).trim();
      expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/);
      expect((await get(url)).body).toContain('Split brain and fencing');
    } finally {
      child.kill('SIGINT');
    }
    expect((await once(child, 'exit'))[0]).toBe(130);
  });

  it('exports the content of named files, without local paths or passwords', () => {
    const out = join(folder, 'out.html');
    expect(pgherd('play', scenario, '--export', out)).toMatchObject({ status: 0 });
    const page = readFileSync(out, 'utf8');
    expect(page.includes('sleep 123 ms')).toBe(true);
    expect([folder, process.cwd(), 'hunter2'].filter((each) => page.includes(each))).toEqual([]);
  });

  it('reports a mistake in a question as `check` does, unless it leaves the questions out', () => {
    const [file, out] = [join(folder, 'lesson.yaml'), join(folder, 'lesson.html')];
    const valid = readFileSync(new URL('../player/question.yaml', import.meta.url), 'utf8');
    writeFileSync(file, valid);
    const { stdout } = pgherd('check', file, '--questions', '--no-estimate');
    expect(stdout).toContain('` is: Only the asynchronous one');
    writeFileSync(file, valid.replace('fault.began', 'fault.begun'));
    const refusal = { status: 2, stderr: expect.stringMatching(/lesson\.yaml:\d+:\d+: .*event/) };
    expect(pgherd('check', file)).toMatchObject(refusal);
    expect(pgherd('play', file, '--export', out)).toMatchObject(refusal);
    expect(pgherd('play', file, '--export', out, '--variant', 'sync').status).toBe(0);
  });

  it('does not export over its input', () => {
    const stderr = expect.stringContaining('is also an input');
    expect(pgherd('play', scenario, '--export', scenario)).toMatchObject({ status: 2, stderr });
  });
});
