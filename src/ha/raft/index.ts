/** Raft as a pure state machine. */
export { RaftHost, type Round } from './host.ts';
export { type Entry, type HardState, type Message, NONE, type NodeId } from './messages.ts';
export { type Letter, type NodePorts, RaftNode } from './node.ts';
export { committedIndex, majority, type VoteResult, voteResult } from './quorum.ts';
export { Raft, type Ready, type SoftState } from './raft.ts';
export type { Persisted, RaftConfig, RaftRole, ReadState } from './state.ts';
