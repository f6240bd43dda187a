/** The heading of a report without a finding. */

import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { showsHealth } from '../context/all-clear.ts';
import { describeCutLinks } from '../observations.ts';
import { decideVerdict } from '../verdict.ts';
import { isUnseen, type Verdict } from '../verdict-queries.ts';
import { reportWorkingClient } from './render-client.ts';
import { describeOpenVerdict } from './render-unchecked.ts';
import { countWarnings, reportWarnings } from './render-warnings.ts';
import { command, head, type ReportInput, type ReportSection, text } from './sections.ts';

/** States how much was checked: a clean result from three lines means little. */
export function reportNothingFound(input: ReportInput): ReportSection[] {
  const { evidence, diagnosis } = input;
  const verdict = decideVerdict(input);
  if (diagnosis.client !== undefined) return reportWorkingClient(diagnosis.client, verdict, diagnosis.gaps);
  const isPastedText = evidence.source === 'lines';
  if (isPastedText) return [reportHarmlessLog(input)];
  if (isUnseen(verdict, 'etcd')) return reportNoEtcd(input);
  return [reportCluster(input, verdict), ...reportWarnings(input)];
}

function reportHarmlessLog({ evidence, diagnosis }: ReportInput): ReportSection {
  const count = evidence.lines.reduce((sum, each) => sum + each.count, 0);
  if (count === 0) return head('unknown', t`The log is empty.`);
  const lines = count === 1 ? t`this line` : t`these ${count} lines`;
  const exception = diagnosis.harmless.length > 0 ? t`, apart from harmless messages` : '';
  const isReassuring = showsHealth(evidence) || diagnosis.harmless.length > 0 || diagnosis.past !== undefined;
  // If the user describes a problem beside the log, the report does not claim that there is none.
  if (isReassuring && evidence.userContext === undefined)
    return head('ok', t`No problems found in ${lines}${exception}.`);
  if (showsHealth(evidence))
    return head('unknown', t`No known problems in ${lines}${exception}. The log shows only that etcd appears to work.`);
  return head('unknown', t`No known problems in ${lines}${exception}. Nothing shows that etcd works, either.`);
}

function reportCluster({ evidence, diagnosis: { warnings = [] }, full }: ReportInput, verdict: Verdict): ReportSection {
  const successCount = evidence.dials.filter(({ stage }) => stage === 'ok').length;
  if (verdict.result !== 'works') {
    const sentences = [...describeCutLinks(evidence), describeOpenVerdict(verdict, successCount > 0)];
    return head(verdict.result === 'fails' ? 'bad' : 'unknown', sentences.join(' '));
  }
  if (!full)
    return warnings.length > 0
      ? head('warn', t`The cluster responds, but has ${countWarnings(warnings.length)}.`)
      : head('ok', t`No problems found: the cluster responds, and certificates and names match.`);
  const connections = successCount === 1 ? t`1 connection succeeded` : t`${successCount} connections succeeded`;
  if (warnings.length > 0)
    return head('warn', t`${connections}, but the cluster has ${countWarnings(warnings.length)}.`);
  return head('ok', t`No problems found: ${connections}, and certificates and names match.`);
}

const reportNoEtcd = ({ evidence: { members: hosts }, isQuestionNext }: ReportInput): ReportSection[] => [
  head('unknown', t`No etcd was found on ${formatList(hosts)}: no process, and no service that the doctor knows.`),
  text(
    isQuestionNext
      ? t`If you start etcd there by hand, choose "Another client" and paste its command line.`
      : t`If you start etcd there by hand, paste its command line together with the error.`,
  ),
];

/** Shows a command that should work on a member's host, from which the user can copy the right options. */
export function reportWorkingCommand(input: ReportInput): ReportSection[] {
  const { workingCommand } = input.diagnosis;
  if (workingCommand === undefined) return [];
  const { host } = workingCommand;
  const verdict = decideVerdict(input);
  // etcd has denied a read with these very settings, so they are not recommended.
  if (isUnseen(verdict, 'read')) return [];
  const isServing = verdict.serving.includes(host);
  const lead = isServing ? t`On ${host}, these settings work:` : t`On ${host}, try these settings:`;
  return [text(lead), command(workingCommand.command)];
}
