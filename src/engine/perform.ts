import type { RunContext } from '../plan/interaction.ts';
import type { Action } from '../plan/types.ts';

/** Does an action and reports it. @param work returns why it was not needed @throws its error; the signal's reason */
export async function performAction(
  { id, host, kind, commands }: Action,
  { emit, signal }: Pick<RunContext, 'emit' | 'signal'>,
  work: () => Promise<string | undefined>,
): Promise<void> {
  signal.throwIfAborted();
  const began = performance.now();
  const report = (state: 'started' | 'done' | 'failed' | 'skipped', detail?: string) =>
    emit({
      type: 'action',
      id,
      host,
      kind,
      state,
      ...(detail !== undefined && { detail }),
      ...(state !== 'started' && { elapsedMs: Math.round(performance.now() - began) }),
    });
  report('started');
  for (const line of commands) emit({ type: 'log', host, stream: 'command', line });
  try {
    const needless = await work();
    report(needless === undefined ? 'done' : 'skipped', needless);
  } catch (thrown) {
    report('failed', (thrown as Error).message);
    throw thrown;
  }
}
