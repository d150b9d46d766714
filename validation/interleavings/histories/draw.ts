/** Draws the history of a seed: statements on three servers, and what happens to those servers. */
import { Random } from '../../../src/kernel/random.ts';
import { pickChoice, STANDBY_LEVELS } from '../choices.ts';
import { FLUSH, type Step } from '../interleaving.ts';
import { expandRules } from '../transcripts/statements.ts';
import { OPERATOR, type Script } from '../transcripts/transcript.ts';
import { type Operation, READ_CONFLICTS, READ_XID, SERVERS } from './history.ts';

/** Each family's episodes, in order. `any` draws one. Statements run within and between them. */
const FAMILIES = {
  conflicts: ['patience', 'conflict', 'conflict'],
  restarts: ['restart', 'outage', 'restart'],
  delays: ['delay', 'restart', 'any'],
  promotion: ['lag', 'failover', 'restart'],
  failover: ['lag', 'failover', 'rejoin'],
  mixed: ['any', 'any', 'any', 'any'],
} as const;

type Family = keyof typeof FAMILIES;
type Episode = (typeof FAMILIES)[Family][number];

const NAMES = Object.keys(FAMILIES) as Family[];
const EPISODES: readonly Episode[] = [...new Set(Object.values(FAMILIES).flat())];

const READ_ALL = 'SELECT xmin, * FROM t ORDER BY id';
const READ_OTHER = 'SELECT count(*) FROM u';
const READS = ['<select>', READ_ALL, READ_OTHER, 'SELECT pg_current_snapshot() AS snapshot'];
const WRITES = ['<write>', '<write>', '<write>', '<write>', 'INSERT INTO u VALUES (1)', READ_XID];
const EXCLUSIVES = ['LOCK t', 'LOCK u', 'TRUNCATE u'];

/** What the operator has made of a server. The real one may have refused. */
interface Member {
  readonly name: string;
  state: 'up' | 'stop' | 'crash';
  isPrimary: boolean;
  isDelayed: boolean;
  isPaused: boolean;
  /** The number of operations so far, after each of which the operator connects again. */
  operations: number;
}

export function drawHistory(seed: number): Script {
  const family = NAMES[seed % NAMES.length]!;
  const drawing = new Drawing(new Random(`history ${seed}`));
  return { name: `${family}-${seed}`, steps: drawing.draw(FAMILIES[family]) };
}

class Drawing {
  private readonly random: Random;
  private readonly steps: Step[] = [];
  private readonly members: Member[] = SERVERS.map((name, index) => ({
    name,
    state: 'up',
    isPrimary: index === 0,
    isDelayed: false,
    isPaused: false,
    operations: 0,
  }));
  /** The server that was promoted last. */
  private leader: Member = this.members[0]!;
  /** The open transaction blocks by session, with the statements that can continue each. */
  private readonly blocks = new Map<string, { member: Member; choices: readonly string[] }>();

  constructor(random: Random) {
    this.random = random;
  }

  draw(episodes: readonly Episode[]): Step[] {
    this.administer(
      this.leader,
      READ_XID,
      'CREATE TABLE flushes (n int)',
      'CREATE TABLE u (n int)',
      'CREATE TABLE t (id int PRIMARY KEY, v int, k text)',
      "INSERT INTO t VALUES (1, 10, 'x'), (2, 20, 'x'), (3, 30, NULL)",
    );

    for (const episode of episodes) {
      this.drawStatements();
      this[episode]();
    }
    this.drawStatements();

    for (const [session, { member, choices }] of this.blocks)
      this.send(member, session, this.pick(choices), '<end>');
    this.inspect();
    return this.steps;
  }

  private any(): void {
    this[this.pick(EPISODES)]();
  }

  /** Lets some standbys wait for conflicting queries without a limit. */
  private patience(): void {
    for (const member of this.standbys.filter(() => this.random.chance(0.5)))
      this.configure(member, 'max_standby_streaming_delay = -1', 'max_standby_archive_delay = -1');
  }

  private conflict(): void {
    const { leader, random } = this;
    const change = (): void => {
      const script = random.chance(0.6) ? ['<update>'] : ['BEGIN', '<write>', 'ROLLBACK'];
      this.send(leader, `b_${leader.name}`, ...script);
    };

    change();
    for (const member of this.standbys) this.advance(member, 's');
    if (random.chance(0.5)) change();

    const isLocking = random.chance(0.5);
    if (isLocking) this.send(leader, `c_${leader.name}`, 'BEGIN', this.pick(EXCLUSIVES));
    this.send(leader, `b_${leader.name}`, 'VACUUM t');
    for (const member of this.standbys)
      this.send(member, `s_${member.name}`, this.pick([READ_ALL, READ_OTHER]));
    if (isLocking) this.send(leader, `c_${leader.name}`, '<end>');
  }

  private restart(): void {
    const member = this.pick(this.members);
    if (member.state === 'up' && this.random.chance(0.4)) this.halt(member);
    this.operate(member, [member.state === 'up' ? 'restart' : 'start', member.name]);
  }

  private outage(): void {
    const member = this.pick(this.members);
    this.halt(member);
    this.drawStatements();
    this.revive(member);
  }

  private delay(): void {
    if (this.standbys.length === 0) return;
    this.toggleDelay(this.pick(this.standbys));
  }

  /** May leave a standby behind the other one. */
  private lag(): void {
    if (this.standbys.length === 0) return;
    const member = this.pick(this.standbys);
    const how = this.pick(['halt', 'disconnect', 'delay', 'pause', 'cascade', 'none']);
    const other = this.standbys.find((each) => each !== member);
    if (how === 'halt') this.halt(member);
    if (how === 'disconnect') this.configure(member, "primary_conninfo = ''");
    if (how === 'delay') this.toggleDelay(member);
    if (how === 'cascade' && other) this.operate(member, ['follow', member.name, other.name]);
    if (how === 'pause') {
      member.isPaused = true;
      this.administer(member, 'SELECT pg_wal_replay_pause()');
    }
  }

  private failover(): void {
    const candidates = this.members.filter(({ isPrimary }) => !isPrimary);
    if (candidates.length === 0) return;
    if (this.random.chance(0.75)) this.halt(this.leader);

    this.leader = this.pick(candidates);
    this.revive(this.leader);
    this.advance(this.leader, 's');
    this.operate(this.leader, ['promote', this.leader.name]);
  }

  /** Tries to make each other server a standby of the leader, once or twice. */
  private rejoin(): void {
    this.revive(this.leader);
    for (const member of this.members.filter((each) => each !== this.leader)) {
      const verb = this.pick(['follow', 'follow', 'rewind', 'rebuild']);
      this.attach(member, verb);
      this.administer(member, READ_ALL);
      if (verb === 'follow' && this.random.chance(0.4)) this.attach(member, 'rewind');
    }
  }

  private attach(member: Member, verb: 'follow' | 'rewind' | 'rebuild'): void {
    // A running primary cannot follow, and pg_rewind cannot recover a crashed standby.
    if (verb === 'follow' && member.isPrimary) this.halt(member);
    if (verb === 'rewind' && member.state === 'crash' && !member.isPrimary) this.revive(member);

    if (verb === 'follow' && member.state === 'up' && this.random.chance(0.5))
      this.configure(member, `primary_conninfo = 'host=${this.leader.name}'`);
    else this.operate(member, [verb, member.name, this.leader.name]);
  }

  /** Reads every server, and again after its replay is released. */
  private inspect(): void {
    const running = this.members.filter(({ state }) => state === 'up');
    for (const member of running) {
      this.send(member, `z_${member.name}`, 'SELECT pg_is_in_recovery()', READ_ALL);
      if (member.isPaused) this.administer(member, 'SELECT pg_wal_replay_resume()');
      if (member.isDelayed) this.toggleDelay(member);
    }
    for (const member of running)
      this.administer(member, 'SELECT count(*) FROM flushes', READ_CONFLICTS, READ_ALL);
  }

  private drawStatements(): void {
    for (let left = this.random.integer(2, 4); left > 0; left--) {
      const member = this.pick([this.leader, ...this.members]);
      const singles = member.isPrimary ? [...WRITES, 'VACUUM t', 'CHECKPOINT'] : READS;
      if (this.random.chance(0.4)) this.send(member, `b_${member.name}`, this.pick(singles));
      else this.advance(member, member.isPrimary ? this.pick(['a', 'a', 's']) : 's');
    }
  }

  /** Opens, continues or ends the block of a server's writer `a` or its reader `s`. */
  private advance(member: Member, role: 'a' | 's'): void {
    const session = `${role}_${member.name}`;
    const block = this.blocks.get(session);
    if (block !== undefined) {
      const sql = this.random.chance(0.3) ? '<end>' : this.pick(block.choices);
      if (sql === '<end>') this.blocks.delete(session);
      this.send(member, session, sql);
      return;
    }

    const begin = `BEGIN ISOLATION LEVEL ${this.pick(STANDBY_LEVELS)}`;
    const choices = role === 'a' ? [...WRITES, this.pick(EXCLUSIVES)] : [...READS, '<write>'];
    if (role === 's' && this.random.chance(0.5)) {
      this.send(member, session, begin, 'DECLARE c CURSOR FOR SELECT * FROM t', 'FETCH c');
      choices.push('<fetch>', '<fetch>', '<fetch>', 'CLOSE c');
    } else {
      this.send(member, session, begin, this.pick(role === 'a' ? choices : READS));
    }
    this.blocks.set(session, { member, choices });
  }

  private toggleDelay(member: Member): void {
    member.isDelayed = !member.isDelayed;
    this.configure(member, `recovery_min_apply_delay = '${member.isDelayed ? '1h' : '0'}'`);
  }

  private halt(member: Member): void {
    if (member.state === 'up') this.operate(member, [this.pick(['stop', 'crash']), member.name]);
  }

  private revive(member: Member): void {
    if (member.state !== 'up') this.operate(member, ['start', member.name]);
  }

  private operate(member: Member, operation: Operation): void {
    const [verb, , upstream] = operation;
    this.steps.push({ session: OPERATOR, sql: operation.join(' ') });
    member.operations++;
    member.state = verb === 'stop' || verb === 'crash' ? verb : 'up';
    member.isPrimary = verb === 'promote' || (member.isPrimary && upstream === undefined);
    for (const each of this.members) this.flush(each);
  }

  private configure(member: Member, ...settings: string[]): void {
    const changes = settings.map((setting) => `ALTER SYSTEM SET ${setting}`);
    this.administer(member, ...changes, 'SELECT pg_reload_conf()');
  }

  private send(member: Member, session: string, ...script: string[]): void {
    for (const sql of script) this.steps.push({ session, sql: expandRules(this.random, sql) });
    this.flush(member);
  }

  /** Without a commit, a timer would determine when the WAL of earlier statements is sent. */
  private flush(member: Member): void {
    if (member.isPrimary && member.state === 'up') this.administer(member, FLUSH);
  }

  private administer({ name, operations }: Member, ...script: string[]): void {
    for (const sql of script) this.steps.push({ session: `dba${operations}_${name}`, sql });
  }

  private get standbys(): Member[] {
    return this.members.filter(({ isPrimary, state }) => !isPrimary && state === 'up');
  }

  private pick<const Choice>(choices: readonly Choice[]): Choice {
    return pickChoice(this.random, choices);
  }
}
