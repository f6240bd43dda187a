/** Gives up a cluster whose data is lost and builds a new one on the same hosts: an uninstall, then a replay. */

import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { DECLINED, type RunEnd } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import { replayOperation } from '../replay/operations.ts';
import { uninstallOperation } from '../uninstall/index.ts';

/** @param name of a saved cluster */
export async function startEmpty(io: CommandIo, name: string, run: RunContext): Promise<RunEnd> {
  const text = t`${name} will start again without any of its old keys or users. Data that is still on a host is moved aside, not deleted. Your CA, client certificates and snapshots are kept.`;
  if (!(await run.interaction.typeName(name, text))) return DECLINED;
  // An empty uninstall plan is not shown. On blank hosts the uninstall still updates this computer's records, so "nothing
  // to do" would mislead.
  const emit: RunContext['emit'] = (event) => {
    const isEmptyPlan = event.type === 'plan' && event.plan.actions.length + event.plan.findings.length === 0;
    if (!isEmptyPlan) run.emit(event);
  };
  const removal = await uninstallOperation.start(io, name, { confirm: name }, { ...run, emit });
  if (removal.outcome === 'declined') return removal;
  const rebuild = await replayOperation.start(io, name, {}, run);
  if (rebuild.outcome !== 'declined') return rebuild;
  return { outcome: 'removed', summary: [t`${name} is not set up now. Apply its settings to start it empty.`] };
}
