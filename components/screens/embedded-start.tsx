/** Starts the sandbox, a practice cluster on this computer, and shows its progress. */
import type { ReactNode } from 'react';
import { formatCount } from '../../src/base/format.ts';
import { t } from '../../src/base/language.ts';
import type { HealthSource } from '../../src/health/types.ts';
import type { PromptQueue } from '../prompt-queue.ts';
import type { AppServices, PracticeFault } from '../services.ts';
import { RunScreen } from './run-screen.tsx';

export interface EmbeddedStartProps {
  services: Pick<AppServices, 'startEmbedded'>;
  prompts: PromptQueue;
  stop: AbortController;
  members: number;
  fault?: PracticeFault | undefined;
  onReady(source: HealthSource): void;
  onFailed(error: unknown): void;
}

export function EmbeddedStart(props: EmbeddedStartProps): ReactNode {
  const { services, prompts, stop, members, fault, onReady, onFailed } = props;
  // The run screen only shows progress. `onReady` or `onFailed` opens the next screen, so its own result is a dummy.
  return (
    <RunScreen
      title={t`${formatCount(members, 'member')} on this computer`}
      prompts={prompts}
      stop={stop}
      start={async (emit, stopped) => {
        await services.startEmbedded(members, emit, stopped, fault).then(onReady, onFailed);
        return { outcome: 'healthy', summary: [] };
      }}
      onDone={() => {}}
      shouldClose={() => true}
    />
  );
}
