/** Makes the real servers do what their twins have done. */
import type { Instance } from '../../replication/instance.ts';
import { priorityOf } from '../../replication/standby-names.ts';
import type { Sandbox } from '../real/sandbox.ts';
import { sharedSettingsOf } from '../real/settings.ts';
import { until } from '../real/until.ts';
import { Member } from './member.ts';
import { Positions } from './positions.ts';

export const DATABASE = 'app';

/** Work on a real server for which the simulated clock must stop. */
type Step = () => Promise<void>;

export interface MemberEvents {
  /** Real WAL has been added to a twin. */
  onWal(): void;
  /** A real server could not follow its twin in the background. */
  onFailure(error: Error): void;
}

/** Reads a real server before a failover changes it. The clock stands still meanwhile. */
export interface FailoverObserver {
  /** Called before a primary is stopped, and perhaps rebuilt, in a cluster that can fork. */
  stopping(member: Member): Promise<void>;
  promoted?(member: Member, from: Member): Promise<void>;
}

export class Members {
  readonly all: readonly Member[];
  readonly observers: FailoverObserver[] = [];
  private readonly positions = new Positions();
  private readonly events: MemberEvents;
  /** The member that became a primary last. On a shared volume, it has the data. */
  private writer: Member;

  constructor(twins: readonly Instance[], sandbox: Sandbox, events: MemberEvents) {
    this.events = events;
    this.all = twins.map((twin) => new Member(twin, sandbox, this.positions, events.onWal));
    this.writer = this.all.find(({ twin }) => twin.server.state === 'primary') as Member;
  }

  /** Creates and starts the real servers, before the simulation has begun. */
  async create(): Promise<void> {
    const { writer, all } = this;
    const standbys = all.filter(({ twin }) => twin.server.state === 'hot standby');
    const isNew = !(await writer.real.takeKeptData());
    if (isNew) await writer.real.create(sharedSettingsOf(all.map(({ twin }) => twin)));
    await Promise.all(standbys.map(({ real }) => real.cloneFrom(writer.real)));

    this.startStandbys();
    await this.makePrimary(writer);
    if (isNew) await writer.real.ask(`CREATE DATABASE ${DATABASE}`);
    this.positions.first = await writer.real.position();
    await Promise.all(all.map(({ starting }) => starting));
    for (const standby of standbys.filter(({ source }) => source)) await this.catchUp(standby);
  }

  /** Stops the real servers, and keeps the first cluster's data for all later ones. */
  async handOver(): Promise<void> {
    const { all, writer } = this;
    await Promise.all(all.map(({ starting }) => starting));
    for (const member of all) {
      member.role = 'down';
      member.closeLinks();
    }
    await Promise.all(all.map((each) => each.real.stop(each === writer ? 'fast' : 'immediate')));
    await writer.real.keepData();
    await Promise.all(all.map(({ real }) => real.removeData()));
  }

  /** Returns the work that the twins' changes require; null if the clock need not stop. */
  reconcile(): Promise<void> | null {
    if (this.all.some((member) => this.stepOf(member) !== null)) return this.runSteps();
    this.startStandbys();
    return null;
  }

  pump(): void {
    for (const member of this.all) member.pump();
  }

  /** Brings the twins up to date with the real primaries. Throws if a real server has died. */
  async poll(): Promise<void> {
    for (const member of this.all) {
      if (member.real.hasDied) throw new Error(`the real server of ${member.name} has died`);
      if (member.role === 'primary') await member.poll();
    }
  }

  /** The real standbys that lack WAL of their twins, while commits or sessions depend on them. */
  get late(): Member[] {
    return this.all.filter((member) => {
      const { twin, source, sessions } = member;
      if (twin.server.state !== 'hot standby') return false;
      const names = source?.twin.syncRep.names;
      const isNeeded = sessions > 0 || (names && priorityOf(names, twin.applicationName) > 0);
      return isNeeded && (member.isStarting || member.delivered < member.due);
    });
  }

  private async runSteps(): Promise<void> {
    // A standby that is being built may need the server that is about to stop, or be promoted.
    await Promise.all(this.all.map(({ starting }) => starting));
    const stoppedFirst = this.all.toSorted((a, b) => Number(isUp(a.twin)) - Number(isUp(b.twin)));
    for (const member of stoppedFirst)
      for (let step = this.stepOf(member); step; step = this.stepOf(member)) await step();
    this.startStandbys();
  }

  private stepOf(member: Member): Step | null {
    const { twin, real, role } = member;
    const { state } = twin.server;
    if (!isUp(twin)) return role !== 'down' || member.isStarting ? () => this.stop(member) : null;
    if (state === 'shutting down') return member.isShuttingDown ? null : () => this.wind(member);
    if (state === 'primary' && role !== 'primary')
      return member.isFenced ? null : () => this.makePrimary(member);
    if (role === 'down') return null;
    if (role === 'standby' && this.mustRebuild(member)) return () => this.stop(member);
    if (real.hasSettings(member.settings)) return null;
    return async () => {
      await real.reload(member.settings);
      member.mirror(await real.position());
    };
  }

  /** Begins a fast shutdown. The twin then sends all the real WAL to its standbys. */
  private async wind(member: Member): Promise<void> {
    member.isShuttingDown = true;
    if (member.role === 'down') return;
    await member.real.endSessions();
    member.mirror(await member.real.position());
  }

  private async stop(member: Member): Promise<void> {
    const { twin, real, role } = member;
    if (role === 'primary' && !isUp(twin)) this.positions.cutAfter(twin.server);
    const followers = this.all.filter(({ source, role }) => source === member && role !== 'down');
    for (const follower of followers) {
      await until(`${member.name} did not send its WAL to ${follower.name}`, () => {
        follower.pump();
        const { link, delivered, due } = follower;
        const isOpen = link !== null && !link.isClosed;
        if (isOpen) return link.isDrained && (delivered >= due || link.heldBytes > 0);
        return delivered >= (follower.twin.receiver?.connected ? Math.max(member.due, due) : due);
      });
    }

    if (role === 'primary' && twin.volume === null && this.all.length > 1)
      for (const observer of this.observers) await observer.stopping(member);

    member.role = 'down';
    for (const { link } of followers) link?.closeSource();
    if (role === 'standby' && !isUp(twin)) await this.catchUp(member);
    member.closeLinks();
    await real.stop(twin.server.state === 'shut down' ? 'fast' : 'immediate');
    member.isShuttingDown = false;
  }

  private async makePrimary(member: Member): Promise<void> {
    const { twin, real } = member;
    const former = this.writer;
    if (member.role === 'standby' && twin.volume === null) {
      await this.catchUp(member);
      await this.noteFork(member);
      member.closeLinks();
      await real.promote();
      for (const observer of this.observers) await observer.promoted?.(member, former);
    } else {
      // Only a volume gives a new primary other files than its own.
      const isReplaced = twin.volume !== null || member.generation !== twin.data.generation;
      if (isReplaced && former !== member) {
        for (const each of [member, former]) if (each.role !== 'down') await this.stop(each);
        await real.takeDataOf(former.real);
      }
      await real.start('primary', member.settings);
    }

    member.follow(null);
    member.role = 'primary';
    member.generation = twin.data.generation;
    member.mayHaveDiverged = member.hasBeenPrimary = true;
    this.writer = member;
  }

  /** Records which real standbys are beyond the point at which a promotion forks the real WAL. */
  private async noteFork(successor: Member): Promise<void> {
    const position = await successor.real.position();
    for (const other of this.all)
      if (other !== successor && other.delivered > position) other.mayHaveDiverged = true;
  }

  private catchUp(member: Member): Promise<void> {
    return until(`${member.name} did not receive the WAL that its twin has`, async () => {
      member.pump();
      return (await member.real.position()) >= member.due;
    });
  }

  /** Starts real standbys in the background, since the others can work meanwhile. */
  private startStandbys(): void {
    for (const member of this.all) {
      const { twin } = member;
      if (twin.server.state !== 'hot standby') continue;
      member.follow(this.all.find((each) => each.twin === twin.upstream) ?? null);
      if (member.role !== 'down' || member.isStarting) continue;
      // A twin on a shared volume can start while no real primary is there to be copied.
      if (!member.real.hasData && this.writer.role !== 'primary') continue;

      member.starting = this.startStandby(member)
        .catch(this.events.onFailure)
        .finally(() => {
          member.starting = null;
        });
    }
  }

  private async startStandby(member: Member): Promise<void> {
    const { twin, real } = member;
    const { generation } = twin.data;
    if (this.mustRebuild(member) || !real.hasData) {
      await real.rebuildFrom(this.writer.real, twin.volume === null);
      member.mayHaveDiverged = false;
    }
    member.generation = generation;
    member.delivered = 0;
    await real.start('standby', member.settings);
    member.delivered = Math.max(member.delivered, await real.position());
    if (!real.hasSettings(member.settings)) await real.reload(member.settings);
    member.role = 'standby';
  }

  /** Whether a standby twin can follow the primary, while the real files may not. */
  private mustRebuild(member: Member): boolean {
    const { twin, generation, mayHaveDiverged } = member;
    const { writer } = this;
    if (twin.volume !== null || twin.upstream === null || writer.role !== 'primary') return false;
    if (writer === member || twin.divergedFrom(writer.twin)) return false;
    return mayHaveDiverged || generation !== twin.data.generation;
  }
}

function isUp({ server }: Instance): boolean {
  return server.isRunning && server.state !== 'starting';
}
