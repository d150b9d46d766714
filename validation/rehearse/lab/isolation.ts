/** Checks that the lab is in namespaces of its own, and prepares them. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { setPriority } from 'node:os';
import { LAB } from './protocol.ts';

/** Returns the identities of this process's namespaces. */
export function namespaces(): string[] {
  return ['net', 'mnt', 'pid', 'ipc'].map((kind) => readlinkSync(`/proc/self/ns/${kind}`));
}

export function system(words: string, input = ''): void {
  const [program = '', ...rest] = words.split(' ');
  execFileSync(program, rest, { input, stdio: 'pipe' });
}

/** Throws unless this process has left all the namespaces that its caller has in `outside`. */
export function requireIsolation(outside: readonly string[]): void {
  const own = namespaces();
  const hasLeft = outside.length === own.length && own.every((each) => !outside.includes(each));
  const hasRoute = readFileSync('/proc/self/net/route', 'utf8').trim().includes('\n');
  if (!hasLeft || hasRoute || process.ppid !== 1)
    throw new Error('The lab runs only in namespaces of its own. Use `npm run rehearse`.');
}

/** Gives the lab empty folders in memory, and makes the root file system read-only for it. */
export function mountPrivateFolders(): void {
  system('mount -t tmpfs -o mode=755 lab /run');
  system('mount -t tmpfs lab /dev/shm');
  system('install -d -o postgres /run/postgresql');
  mkdirSync(`${LAB}/logs`, { recursive: true });
  // Without this, each look-up of a name would wait for an unreachable DNS server.
  writeFileSync(`${LAB}/nsswitch.conf`, 'hosts: files\n');
  system(`mount --bind ${LAB}/nsswitch.conf /etc/nsswitch.conf`);
  system('mount -o remount,bind,ro /');
}

/** Lets a cluster that is being measured run before those that are still being set up. */
export function raisePriority(): void {
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    try {
      for (const thread of readdirSync(`/proc/${pid}/task`)) setPriority(Number(thread), -10);
    } catch {
      // It has ended meanwhile, or the host does not allow it. The lab reports its delays anyway.
    }
  }
}
