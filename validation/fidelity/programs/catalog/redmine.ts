import { join } from 'node:path';
import { freePort } from '../../../../scripts/shared/real-postgres.ts';
import { type Draw, httpClient, openLoop, type Request } from '../load.ts';
import type { Program } from '../program.ts';
import type { Site } from '../site.ts';

const PROJECTS = 20;
const USERS = 20;
const ISSUES = 20_000;
const KEY = 'a'.repeat(40);

/** Copies the application, without Debian's links to /etc and /var. */
const COPY = `cp -r "$0"/usr/share/redmine/. . && rm instances Gemfile.lock config/database.yml &&
  mkdir -p instances/default/config instances/default/log instances/default/tmp &&
  echo 'production: {adapter: postgresql}' > instances/default/config/database.yml &&
  printf 'gem "pg"\\ngem "webrick"\\n' > Gemfile.local`;

const SET_UP = `
  Redmine::DefaultData::Loader.load('en')
  Setting.rest_api_enabled = '1'
  Setting.login_required = '0'
  Setting.notified_events = []
  admin = User.find_by_login('admin')
  admin.update_column(:must_change_passwd, false)
  Token.create!(user: admin, action: 'api').update_column(:value, '${KEY}')
  users = (1..${USERS}).map do |n|
    User.create!(login: "user#{n}", firstname: 'User', lastname: n.to_s,
      mail: "user#{n}@example.invalid")
  end
  (1..${PROJECTS}).each do |n|
    project = Project.create!(name: "Project #{n}", identifier: "project#{n}", is_public: true)
    users.each { |user| Member.create!(project: project, user: user, roles: [Role.givable.first]) }
  end`;

const HISTORY = `
  INSERT INTO issues (tracker_id, project_id, subject, description, status_id, priority_id,
    author_id, created_on, updated_on, root_id, lft, rgt)
  SELECT 1 + n % 3, 1 + n / 7 % ${PROJECTS}, 'Issue ' || n, repeat(md5(n::text) || ' ', 8),
    CASE WHEN n % 4 = 0 THEN 1 ELSE 5 END,
    (SELECT id FROM enumerations WHERE type = 'IssuePriority' AND is_default),
    (SELECT max(id) FROM users) - n % ${USERS}, at, at, n, 1, 2
  FROM generate_series(1, ${ISSUES}) n,
    LATERAL (SELECT date '2024-01-01' + n * interval '9 min') t(at);
  INSERT INTO journals (journalized_id, journalized_type, user_id, notes, created_on)
  SELECT id, 'Issue', author_id, repeat(md5(id::text) || ' ', 5), created_on
  FROM issues, generate_series(1, 3) ORDER BY id;`;

/** Lets Ruby find its libraries and gems among the unpacked packages. */
function environment(site: Site): Record<string, string> {
  const [own, shared] = [site.multiarch('usr/lib')[0], join(site.packages, 'usr')];
  const ruby = (folders: string) => site.run(['sh', '-c', `ls -d ${folders} | paste -sd:`]).trim();
  return {
    RUBYLIB: ruby(
      `${shared}/lib/ruby/vendor_ruby ${own}/ruby/vendor_ruby/* ` +
        `${shared}/lib/ruby/[0-9]* ${own}/ruby/[0-9]*`,
    ),
    GEM_PATH: ruby(
      `${shared}/lib/ruby/gems/* ${shared}/share/rubygems-integration/* ` +
        `${own}/rubygems-integration/*`,
    ),
    RAILS_ENV: 'production',
    DATABASE_URL: site.url,
    SECRET_KEY_BASE: KEY,
  };
}

export const PROGRAM: Program = {
  title: 'Redmine',
  description:
    'An issue tracker in Ruby on Rails, with Active Record, 20 projects and 20,000 issues. ' +
    'Requests view, list, open and update issues, mostly through the API; recent ones are popular.',
  packages: { registry: 'Debian', names: ['redmine', 'redmine-pgsql', 'ruby-webrick'] },
  rate: 5,
  log: { format: 'stderr', sampleRate: 1 },
  async populate(site) {
    site.run(['sh', '-c', COPY, site.packages]);
    const rake = "require './config/application'; Rails.application.load_tasks";
    site.run(['ruby', '-e', `${rake}; Rake::Task['db:migrate'].invoke`], environment(site));
    site.run(['ruby', '-r./config/environment', '-e', SET_UP], environment(site));
    site.sql(HISTORY);
  },
  async start(site, rate) {
    const port = await freePort();
    const options = `Host: '127.0.0.1', Port: ${port}, AccessLog: [], Logger: Logger.new(nil)`;
    // One request at a time, as in a Passenger worker.
    const serve = `Rack::Handler::WEBrick.run(Rack::Lock.new(Rails.application), ${options})`;
    site.launch(['ruby', '-r./config/environment', '-e', serve], environment(site));
    const http = await httpClient(port, { 'x-redmine-api-key': KEY });
    const issue = ({ popular }: Draw) => `/issues/${ISSUES + 1 - popular(ISSUES)}`;
    const issues = ({ popular }: Draw) => `/projects/project${popular(PROJECTS)}/issues.json`;
    const someone = ({ any }: Draw) => ({ 'x-redmine-switch-user': `user${any(USERS)}` });
    const text = 'It happens again after the update. '.repeat(5);
    const note = ({ any }: Draw) => ({ issue: { notes: text, done_ratio: 10 * any(9) } });
    const report = { issue: { subject: 'It fails', description: text } };
    const requests: Request[] = [
      [1, (draw) => http(issue(draw))],
      [4, (draw) => http(`${issue(draw)}.json?include=journals`, undefined, someone(draw))],
      [2, (draw) => http(`${issues(draw)}?limit=10`, undefined, someone(draw))],
      [2, (draw) => http(`PUT ${issue(draw)}.json`, note(draw), someone(draw))],
      [1, (draw) => http(issues(draw), report, someone(draw))],
    ];
    // The first request of each kind compiles its templates.
    for (const [, send] of requests) await send({ any: () => 1, popular: () => 1 });
    return openLoop(rate, requests);
  },
};
