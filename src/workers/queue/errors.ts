/** The queue cannot be used. The message is one line with the cause and the fix. */
export class QueueError extends Error {}

/** The queue's database failed in a way that may pass, such as a restart. */
export class QueueUnavailable extends QueueError {}
