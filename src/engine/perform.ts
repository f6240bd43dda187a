/** Reports an action to the front end while it runs, for actions that `apply/run.ts` does not apply. */
import type { RunContext } from '../plan/interaction.ts';
import type { Action } from '../plan/types.ts';

/**
 * @param work returns why the action was not needed, or undefined if it was done
 * @throws the error of `work`, or the reason of the aborted signal
 */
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
    const skipReason = await work();
    report(skipReason === undefined ? 'done' : 'skipped', skipReason);
  } catch (thrown) {
    report('failed', (thrown as Error).message);
    throw thrown;
  }
}
