import { createHash } from 'node:crypto';
import pg from 'pg';
import { type Draw, openLoop } from '../load.ts';
import type { Program } from '../program.ts';
import type { Site } from '../site.ts';

type Call = (request: object) => Promise<unknown>;

interface Auth {
  readonly options: object;
  readonly api: Readonly<Record<string, Call>>;
}

const USERS = 100_000;
/** User n has the session n, and belongs to the organization ceil(n / MEMBERS). */
const MEMBERS = 10;
const PASSWORD = 'not-a-secret';

async function connect(site: Site): Promise<{ auth: Auth; pool: pg.Pool }> {
  const { betterAuth } = await site.module<{ betterAuth(options: object): Auth }>('better-auth');
  const plugins = await site.module<Record<string, () => object>>('better-auth/plugins');
  const pool = new pg.Pool({ connectionString: site.url, idleTimeoutMillis: 0 });
  // Hashing passwords would take most of the program's CPU time, and none of the server's.
  const password = { hash: async (text: string) => text, verify: async () => true };
  const auth = betterAuth({
    database: pool,
    baseURL: 'http://127.0.0.1',
    secret: PASSWORD.repeat(3),
    telemetry: { enabled: false },
    emailAndPassword: { enabled: true, password },
    plugins: [plugins['bearer']!(), plugins['organization']!()],
  });
  return { auth, pool };
}

/** Ids are random text, as the program's own are. Its guide recommends the indexes. */
const HISTORY = `
  CREATE TEMPORARY VIEW numbered AS SELECT n, md5('user' || n) AS id,
    md5('organization' || (n + ${MEMBERS - 1}) / ${MEMBERS}) AS organization, now() AS at
  FROM generate_series(1, ${USERS}) n;
  INSERT INTO "user" (id, name, email, "emailVerified", "createdAt", "updatedAt")
  SELECT id, 'User ' || n, 'user' || n || '@example.invalid', true, at, at FROM numbered;
  INSERT INTO account (id, "accountId", "providerId", "userId", password, "createdAt", "updatedAt")
  SELECT md5('account' || n), id, 'credential', id, repeat(id, 5), at, at FROM numbered;
  INSERT INTO organization (id, name, slug, "createdAt")
  SELECT organization, 'Team ' || n, 'team-' || n, at FROM numbered WHERE n % ${MEMBERS} = 0;
  INSERT INTO member (id, "organizationId", "userId", role, "createdAt")
  SELECT md5('member' || n), organization, id, 'owner', at FROM numbered;
  INSERT INTO session (id, "expiresAt", token, "createdAt", "updatedAt", "userAgent", "userId",
    "activeOrganizationId")
  SELECT md5('session' || n), at + interval '10 years', md5('token' || n), at, at, repeat(id, 3),
    id, organization FROM numbered;
  CREATE INDEX ON account ("userId");
  CREATE INDEX ON session ("userId");
  CREATE INDEX ON member ("userId");
  CREATE INDEX ON member ("organizationId");
  CREATE INDEX ON invitation ("organizationId");
  CREATE INDEX ON invitation (email);`;

const md5 = (text: string) => createHash('md5').update(text).digest('hex');

export const PROGRAM: Program = {
  title: 'Better Auth',
  description:
    'An authentication framework with the query builder Kysely, 100,000 users and 10,000 ' +
    'organizations. Requests check sessions, sign in and up, show organizations, invite and ' +
    'rename; some users are far more active than others.',
  packages: { registry: 'npm', names: ['better-auth@1.3.34'] },
  rate: 60,
  log: { format: 'stderr', sampleRate: 1 },
  blind: { smallSharedBuffers: '8MB' },
  async populate(site) {
    const { auth, pool } = await connect(site);
    type Migrations = (options: object) => Promise<{ runMigrations(): Promise<void> }>;
    const { getMigrations } = await site.module<{ getMigrations: Migrations }>('better-auth/db');
    await (await getMigrations(auth.options)).runMigrations();
    await pool.end();
    site.sql(HISTORY);
  },
  async start(site, rate) {
    const { auth, pool } = await connect(site);
    const call = (name: string, body?: (draw: Draw) => object) => (draw: Draw) => {
      const authorization = `Bearer ${md5(`token${draw.popular(USERS)}`)}`;
      return auth.api[name]!({ headers: new Headers({ authorization }), body: body?.(draw) });
    };
    const known = ({ popular }: Draw) => `user${popular(USERS)}@example.invalid`;
    const fresh = ({ any }: Draw) => `new${any(2 ** 40)}@example.invalid`;
    const login = (email: string) => ({ body: { email, password: PASSWORD, name: 'New user' } });
    return openLoop(
      rate,
      [
        [6, call('getSession')],
        [3, call('getFullOrganization')],
        [2, call('listOrganizations')],
        [1, call('listSessions')],
        [3, (draw) => auth.api['signInEmail']!(login(known(draw)))],
        [1, (draw) => auth.api['signUpEmail']!(login(fresh(draw)))],
        [2, call('updateUser', ({ any }) => ({ name: `User ${any(USERS)}` }))],
        [2, call('createInvitation', (draw) => ({ email: fresh(draw), role: 'member' }))],
      ],
      () => pool.end(),
    );
  },
};
