/**
 * Throws after Ctrl-C. Node delivers a signal only when its event loop polls, which work without I/O never lets it do. The
 * first turn may come before the next poll, so this takes two.
 */
export async function stopIfInterrupted(interrupted: AbortSignal): Promise<void> {
  await new Promise((done) => setImmediate(() => setImmediate(done)));
  interrupted.throwIfAborted();
}
