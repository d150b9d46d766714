/** What the harness needs to know about a real program, and the list of them. */
import { readdirSync } from 'node:fs';
import type { Load } from './load.ts';
import type { Packages } from './packages.ts';
import type { Site } from './site.ts';

export interface Program {
  readonly title: string;
  /** Its way of talking to Postgres, and its load, for the report. */
  readonly description: string;
  readonly packages: Packages;
  /** Requests per second. */
  readonly rate: number;
  readonly log: { readonly format: 'stderr' | 'csvlog' | 'jsonlog'; readonly sampleRate: number };
  /** Set for a blind test, whose reads with this `shared_buffers` are measured too. */
  readonly blind?: { readonly smallSharedBuffers: string };
  /** Set if the program sends statements without a request, as a queue's workers do. */
  readonly polls?: true;
  /** Set if the program needs less CPU time than its server, and a `rate` of 0 means no limit. */
  readonly canSaturate?: true;
  /** Lets the program create its tables, and fills them. */
  populate(site: Site): Promise<void>;
  /** Starts the program and its load. The site stops whatever it has launched. */
  start(site: Site, rate: number): Promise<Load>;
}

export function programNames(): string[] {
  return readdirSync(new URL('catalog/', import.meta.url))
    .map((file) => file.replace(/\.ts$/, ''))
    .sort();
}

export async function readProgram(name: string): Promise<Program> {
  return (await import(new URL(`catalog/${name}.ts`, import.meta.url).href)).PROGRAM;
}
