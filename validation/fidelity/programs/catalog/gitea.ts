import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../../scripts/shared/real-postgres.ts';
import { type Draw, type Http, httpClient, openLoop } from '../load.ts';
import type { Program } from '../program.ts';
import { APP, type Site } from '../site.ts';

const USERS = 20;
const ISSUES_EACH = 1000;

/** Nothing here reaches another host: no update check, avatars, mail, webhooks or mirrors. */
const settings = (site: Site, port: number) => `
WORK_PATH = ${site.files}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = ${port}
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = postgres
HOST = 127.0.0.1:${site.server.port}
NAME = ${APP}
USER = ${APP}
PASSWD = ${APP}
MAX_OPEN_CONNS = 20
MAX_IDLE_CONNS = 20
CONN_MAX_LIFETIME = 0
[security]
INSTALL_LOCK = true
DISABLE_WEBHOOKS = true
[indexer]
ISSUE_INDEXER_TYPE = db
[cron]
ENABLED = false
[cron.update_checker]
ENABLED = false
[mirror]
ENABLED = false
[actions]
ENABLED = false
[oauth2]
ENABLED = false
[log]
LEVEL = Error
`;

/** Issues and comments, in the repositories 1 to USERS of the users 2 to USERS + 1. */
const HISTORY = `
  INSERT INTO issue (repo_id, index, poster_id, original_author, original_author_id, name, content,
    milestone_id, priority, is_closed, is_pull, num_comments, ref, deadline_unix, created_unix,
    updated_unix, closed_unix)
  SELECT repo, n, 2 + (repo + n) % ${USERS}, '', 0, 'Issue ' || n, repeat(md5(n::text) || ' ', 8),
    0, 0, n % 4 > 0, false, 3, '', 0, 1700000000 + 600 * n, 1700000000 + 900 * n, 0
  FROM generate_series(1, ${ISSUES_EACH}) n, generate_series(1, ${USERS}) repo ORDER BY n, repo;
  INSERT INTO comment (type, poster_id, issue_id, content, created_unix, updated_unix)
  SELECT 0, 2 + (id + n) % ${USERS}, id, repeat(md5(id::text) || ' ', 5), created_unix + n,
    created_unix + n
  FROM issue, generate_series(1, 3) n ORDER BY id;
  INSERT INTO issue_index SELECT repo_id, max(index) FROM issue GROUP BY 1;
  UPDATE repository SET num_issues = ${ISSUES_EACH}, num_closed_issues = ${0.75 * ISSUES_EACH};`;

const gitea = (...words: string[]) => ['gitea', '--config', 'app.ini', ...words];
const environment = (site: Site) => ({ GITEA_WORK_DIR: site.files, USER: APP });

async function configure(site: Site): Promise<number> {
  const port = await freePort();
  site.run(['sh', '-c', 'printf %s "$0" > app.ini', settings(site, port)]);
  return port;
}

function serve(site: Site, port: number): Promise<Http> {
  site.launch(gitea('web'), environment(site));
  const token = readFileSync(join(site.files, 'token'), 'utf8');
  return httpClient(port, { authorization: `token ${token}` });
}

export const PROGRAM: Program = {
  title: 'Gitea',
  description:
    'A Git service in Go, with the ORM XORM, 20 repositories and 20,000 issues. Requests view, ' +
    'list, open, comment on and close issues, through pages and the API; recent ones are popular.',
  packages: { registry: 'conda-forge', names: ['gitea=1.25'] },
  rate: 15,
  log: { format: 'jsonlog', sampleRate: 1 },
  async populate(site) {
    const port = await configure(site);
    const run = (words: string) => site.run(gitea(...words.split(' ')), environment(site));
    run('migrate');
    run(
      'admin user create --admin --username chief --email chief@example.invalid ' +
        '--random-password --must-change-password=false',
    );
    const token = run('admin user generate-access-token --username chief --scopes all --raw');
    writeFileSync(join(site.files, 'token'), token.trim());
    const http = await serve(site, port);
    for (let n = 1; n <= USERS; n++) {
      const user = { username: `user${n}`, email: `user${n}@example.invalid` };
      const password = { password: 'not-a-secret', must_change_password: false };
      await http('/api/v1/admin/users', { ...user, ...password });
      await http(`/api/v1/admin/users/user${n}/repos`, { name: 'code', auto_init: true });
    }
    site.sql(HISTORY);
  },
  async start(site, rate) {
    const http = await serve(site, await configure(site));
    const issues = ({ popular }: Draw) => `/user${popular(USERS)}/code/issues`;
    const issue = (draw: Draw) => `${issues(draw)}/${ISSUES_EACH + 1 - draw.popular(ISSUES_EACH)}`;
    const someone = ({ any }: Draw) => ({ sudo: `user${any(USERS)}` });
    const api = '/api/v1/repos';
    const body = 'It happens again after the update. '.repeat(5);
    const state = ({ any }: Draw) => ({ state: any(2) === 1 ? 'open' : 'closed' });
    return openLoop(rate, [
      [3, (draw) => http(issue(draw))],
      [1, (draw) => http(issues(draw))],
      [5, (draw) => http(api + issue(draw), undefined, someone(draw))],
      [3, (draw) => http(`${api}${issue(draw)}/comments`, undefined, someone(draw))],
      [1, (draw) => http(`${api}${issues(draw)}?limit=10`, undefined, someone(draw))],
      [4, (draw) => http(`${api}${issue(draw)}/comments`, { body }, someone(draw))],
      [2, (draw) => http(api + issues(draw), { title: 'It fails', body }, someone(draw))],
      [1, (draw) => http(`PATCH ${api}${issue(draw)}`, state(draw))],
    ]);
  },
};
