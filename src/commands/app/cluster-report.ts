/** The app's check of a saved or the embedded cluster, with the fix that `doctor --fix` would choose. */

import type { DoctorReport } from '../../../components/features/doctor/services.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { CATALOGUE } from '../../doctor/catalogue.ts';
import { findLostHosts, findReturned } from '../../doctor/checks/lost-hosts.ts';
import { chooseFix, type FixChoice } from '../../doctor/fix/choose.ts';
import { describeChoice } from '../../doctor/fix/repair.ts';
import { listPages } from '../../doctor/fix/select.ts';
import type { Diagnosis, Finding } from '../../doctor/types.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { openProfile } from '../../profile/store.ts';
import { canAsk } from '../../runner/confirm.ts';
import type { Inspection } from '../doctor/diagnosis.ts';
import { toOperation } from '../doctor/fix-operation.ts';
import { type InspectOptions, inspectProfile } from '../doctor/inspect.ts';
import { describePlannedFix, dropProfileCommands, fillProfileName } from '../doctor/report.ts';
import { dismissGuesses, inspectAfterFix } from '../doctor/settle.ts';
import type { AppCluster } from '../try/start.ts';
import { buildReport, judgeMembers, pickSure } from './doctor-report.ts';

interface ClusterCheck {
  target: { profile: string } | { embedded: string };
  sandbox: AppCluster | undefined;
  /** The report that a fix was for. */
  before: DoctorReport | undefined;
  /** By cluster: the runs that have left their findings. Each check updates it. */
  failedFixes: Map<string, FixChoice[]>;
}

/** @throws WizardError */
export async function checkCluster(io: CommandIo, check: ClusterCheck, options: InspectOptions): Promise<DoctorReport> {
  const { target, before, failedFixes } = check;
  const isSaved = 'profile' in target;
  const name = isSaved ? target.profile : target.embedded;
  const now = await inspect(io, check, options);
  const diagnosis = isSaved ? fillProfileName(now.diagnosis, name) : dropProfileCommands(now.diagnosis);
  const shown = { ...now, diagnosis };
  const { unfinished, running } = diagnosis;
  if (unfinished && (running || unfinished.isBlocking))
    return { ...buildReport(io, name, shown, []), commands: [], inspection: now };

  const last = before?.fix?.choice;
  const earlier = [...(failedFixes.get(name) ?? []), ...(last ? [last] : [])];
  const tried = earlier.filter((each) => hasLeftFinding(each, diagnosis));
  failedFixes.set(name, tried);
  const choice = chooseFix(now, { tried, isSaved, isAttended: canAsk(io) });
  const command = isSaved ? `etcd-wizard doctor ${quote(name)} --fix` : undefined;
  const report: DoctorReport = {
    ...buildReport(io, name, shown, [], choice && { command, planned: describePlannedFix(now, choice) }),
    fix: choice && {
      profile: name,
      operation: toOperation(choice),
      text: describeChoice(choice, now.evidence, CATALOGUE.causes),
      choice,
    },
    opens: isSaved ? listPages(pickSure(now)) : [],
    inspection: now,
  };
  if (!isSaved) return report;
  // The choices for a missing host follow once the other members are repaired, or the repair has not helped.
  const isUntried = choice !== undefined && before?.findings[0]?.id !== report.findings[0]?.id;
  const lost = isUntried ? undefined : findLostHosts(now.evidence);
  return { ...report, members: judgeMembers(now), recovery: lost ?? findReturned(now.evidence) };
}

async function inspect(io: CommandIo, { target, sandbox, before }: ClusterCheck, options: InspectOptions) {
  const run = async (earlier: InspectOptions['before']): Promise<Inspection> => {
    const given = { ...options, before: earlier };
    if ('profile' in target) return inspectProfile(io, await openProfile(io, target.profile), given);
    if (sandbox === undefined) throw new Error(t`the sandbox is no longer running`);
    return sandbox.inspect(io, given);
  };
  const last = before?.inspection;
  if (last === undefined || before?.fix === undefined) return run(last);
  return dismissGuesses(last.diagnosis, await inspectAfterFix(last.diagnosis, last, run, options.signal));
}

const isSame = (one: Finding, other: Finding): boolean => one.id === other.id && `${one.hosts}` === `${other.hosts}`;

/** A fault that was gone and has returned gets the same run again. */
const hasLeftFinding = ({ findings }: FixChoice, now: Diagnosis): boolean =>
  findings.some((one) => now.findings.some((other) => isSame(one, other)));
