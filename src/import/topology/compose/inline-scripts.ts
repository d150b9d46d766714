/** Reports the settings that commands, hooks and texts inside a Compose file change. */
import type { Unread } from '../../../scenario/unread.ts';
import type { Notes } from '../../notes.ts';
import { unreadSettings, weakerCommits } from '../../unread/facts.ts';
import { scheduledDumps } from '../../unread/jobs.ts';
import { changesInScript } from '../../unread/scripts.ts';
import { listAt, textAt } from '../documents.ts';
import type { Layout } from './machines.ts';
import type { ComposeDocument } from './project.ts';
import type { Service } from './services.ts';
import { optionsOf } from './settings.ts';

const OPTION = /(?:-c ?["']?|--)(\w+)=/g;
const REACHES_CLUSTER = /psql|postgresql\.|patroni|:8008/;

export function reportInlineScripts(
  documents: readonly ComposeDocument[],
  { services, servers, source }: Layout,
  notes: Notes,
): void {
  const ofServers = [...new Set(servers.values())].flatMap((each) => [
    ...changesOf(each, inlineText(each, documents)),
    ...absentScripts(each),
  ]);
  const ofClients = services
    .filter(({ role }) => role === 'other' || role === 'unknown')
    .flatMap((each) => {
      const text = inlineText(each, documents);
      return [...(REACHES_CLUSTER.test(text) ? changesOf(each, text) : []), ...sessionsOf(each)];
    });
  const ofPoolers = services.filter(({ role }) => role === 'pgbouncer').flatMap(sessionsOf);
  const dumps = services.flatMap((each) => dumpsOf(each, inlineText(each, documents)));
  for (const each of [...ofServers, ...ofClients, ...ofPoolers, ...dumps])
    notes.unread(source, each);
}

/** Returns a service's commands and inline files, without the options that are imported. */
function inlineText(service: Service, documents: readonly ComposeDocument[]): string {
  const { given } = service;
  const options = optionsOf(service);
  const lineOf = (command: unknown) =>
    [command]
      .flat()
      .map((word) => textAt(word))
      .join(' ');
  return [
    `${lineOf(given['entrypoint'])} ${lineOf(given['command'])}`.replace(OPTION, (all, name) =>
      options.has(name) ? '' : all,
    ),
    ...listAt(given, 'post_start').map(({ command }) => lineOf(command)),
    textAt(given, 'build', 'dockerfile_inline'),
    ...listAt(given, 'configs').flatMap((each) =>
      documents.map(({ values }) => textAt(values, 'configs', textAt(each, 'source'), 'content')),
    ),
  ].join('\n');
}

function changesOf({ name }: Service, text: string): Unread[] {
  return changesInScript(`the service ${name}`, text).map((each) => ({ ...each, name }));
}

function absentScripts({ name: server, contents }: Service): Unread[] {
  return (contents?.absentScripts ?? []).map((name) => ({
    ...unreadSettings(name, `${server} runs ${name}, which cannot be read`),
    improves: [],
  }));
}

/** Describes the variables, such as PGOPTIONS or a URL, that weaken a client's commits. */
function sessionsOf({ name: client, environment }: Service): Unread[] {
  return [...environment]
    .filter(([name]) => /^\w+$/.test(name))
    .flatMap(([name, value]) => weakerCommits(name, client, value));
}

function dumpsOf({ name, image, environment, given }: Service, commands: string): Unread[] {
  const text = [image, commands, ...environment.keys(), JSON.stringify(given['labels'])].join('\n');
  return scheduledDumps(`the service ${name}`, text).map((each) => ({ ...each, name }));
}
