/** Runs a confirmed repair, and keeps a script that undoes it up to date. */

import { join } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { asWizardError, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { Repair } from '../../doctor/repair/plan/repair.ts';
import { formatUndoScript } from '../../doctor/repair/plan/script.ts';
import { OUTDATED } from '../../doctor/repair/plan/task.ts';
import { RepairRunner, type RunnerOptions } from '../../doctor/repair/run/runner.ts';
import { command, head, quoted, type ReportSection, text } from '../../doctor/report/sections.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Transport } from '../../hosts/transport.ts';
import { writeAtomic } from '../../state/files.ts';
import type { EndpointsInspection, InspectOptions } from './inspect.ts';
import { describeClients } from './repair-notes.ts';

export interface StepEvent {
  /** From 0. */
  index: number;
  count: number;
  /** '' is this computer. */
  host: string;
  text: string;
  state: 'running' | 'done' | 'failed';
}

interface RunContext {
  io: CommandIo;
  options: InspectOptions;
  transports: ReadonlyMap<string, Transport>;
  inspection: EndpointsInspection;
  onStep(event: StepEvent): void;
}

interface RunResult {
  outcome: 'repaired' | 'failed' | 'outdated';
  notes: ReportSection[];
}

/** @throws WizardError `interrupted`, and those of a CA key's passphrase */
export async function runRepair(repair: Repair, context: RunContext): Promise<RunResult> {
  const { io, options, transports, inspection, onStep } = context;
  const { signal, interaction } = options;
  const askPassphrase: RunnerOptions['askPassphrase'] = async (question) =>
    (question.retry ? undefined : options.caPassphrase) ?? interaction.secret({ ...question, kind: 'ca-passphrase' });
  const runner = new RepairRunner(repair, { transports, askPassphrase, signal });
  await runner.unlockKeys();

  const undoPath = join(io.paths.state, `undo-${repair.cluster.stamp}.sh`);
  const undoCommand = `sh ${quote(undoPath)}`;
  let undo: ReportSection[] = [];
  // The last diagnosis takes the place of a check that the user would have to make.
  const steps = repair.steps.filter(({ tasks }) => tasks.length > 0);
  for (const [index, step] of steps.entries()) {
    if (step.undo?.length) {
      const script = formatUndoScript(repair, repair.steps.indexOf(step) + 1, process.cwd()) ?? '';
      await writeAtomic(undoPath, script, 0o700);
      undo = [{ ...command(undoCommand), item: t`To undo the repair:` }];
    }
    const event = { index, count: steps.length, host: cleanLine(step.host), text: step.text };
    onStep({ ...event, state: 'running' });
    const { status, output } = await runner.run(step).catch((thrown: unknown) => {
      if (asWizardError(thrown).code !== 'interrupted') throw thrown;
      const next = [t`Run the repair again to finish it.`, ...(undo.length > 0 ? [t`Or undo it:`, undoCommand] : [])];
      throw new WizardError('interrupted', t`The repair was interrupted.`, { next, cause: thrown });
    });
    onStep({ ...event, state: status === 0 ? 'done' : 'failed' });
    if (status === 0) continue;
    if (status === OUTDATED)
      return {
        outcome: 'outdated',
        notes: [text(t`A file has changed since the diagnosis, so the repair stopped there.`), ...undo],
      };
    const failure = head('bad', t`Step ${index + 1} failed, and the repair stopped there.`);
    return { outcome: 'failed', notes: [failure, ...output.map(quoted), ...undo] };
  }
  return { outcome: 'repaired', notes: [...(await describeClients(repair, inspection, transports, signal)), ...undo] };
}
