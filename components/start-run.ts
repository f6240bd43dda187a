/** Chooses the service that a run screen calls. */
import type { RunOptions } from './places.ts';
import type { PromptQueue } from './prompt-queue.ts';
import type { RunScreenProps } from './screens/run-screen.tsx';
import type { AppServices, RunResult } from './services.ts';

export const startRun =
  (
    services: AppServices,
    { interaction }: PromptQueue,
    name: string,
    { draft, pane, ...options }: RunOptions,
  ): RunScreenProps['start'] =>
  async (emit, signal) => {
    const { downloadProblem } = draft?.answers ?? {};
    const { operation = { kind: 'replay', ...(downloadProblem && { downloadProblem }) } } = options;
    const run = { interaction, emit, signal };
    if (pane !== undefined) return services.fixEmbedded(operation, run);
    const result = await services.operate(name, operation, run);
    return draft?.answers.certificates === 'renewed' ? withTimer(services, name, result) : result;
  };

/** Sets up the renewal timer on this computer after a successful first run. */
async function withTimer(services: AppServices, name: string, result: RunResult): Promise<RunResult> {
  if (result.outcome !== 'healthy') return result;
  return { ...result, summary: [...result.summary, '', ...(await services.setUpTimer(name))] };
}
