/** Runs `tasks` in order, at most `count` at a time. */
export async function inParallel(
  count: number,
  tasks: readonly (() => Promise<unknown>)[],
): Promise<void> {
  const queue = tasks.values();
  const worker = async () => {
    for (const task of queue) await task();
  };
  await Promise.all(Array.from({ length: count }, worker));
}
