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
  if (diagnosis.client !== undefined) return reportWorkingClient(diagnosis.client, verdict);
  if (evidence.source === 'lines') {
    const count = evidence.lines.reduce((sum, each) => sum + each.count, 0);
    const rest = diagnosis.harmless.length > 0 ? t`, apart from harmless messages` : '';
    if (count === 0) return [head('unknown', t`The log is empty.`)];
    const read = count === 1 ? t`this line` : t`these ${count} lines`;
    const isWell =
      evidence.userContext === undefined &&
      (showsHealth(evidence) || diagnosis.harmless.length > 0 || diagnosis.past !== undefined);
    return [
      isWell
        ? head('ok', t`No problems found in ${read}${rest}.`)
        : head(
            'unknown',
            showsHealth(evidence)
              ? t`No known problems in ${read}${rest}. The log shows only that etcd appears to work.`
              : t`No known problems in ${read}${rest}. Nothing shows that etcd works, either.`,
          ),
    ];
  }
  if (isUnseen(verdict, 'etcd')) return reportNoEtcd(input);
  return [reportCluster(input, verdict), ...reportWarnings(input)];
}

function reportCluster({ evidence, diagnosis: { warnings = [] } }: ReportInput, verdict: Verdict): ReportSection {
  const well = evidence.dials.filter(({ stage }) => stage === 'ok').length;
  if (verdict.result !== 'works') {
    const sentences = [...describeCutLinks(evidence), describeOpenVerdict(verdict, well > 0)];
    return head(verdict.result === 'fails' ? 'bad' : 'unknown', sentences.join(' '));
  }
  const connections = well === 1 ? t`1 connection succeeded` : t`${well} connections succeeded`;
  if (warnings.length > 0)
    return head('warn', t`${connections}, but the cluster has ${countWarnings(warnings.length)}.`);
  return head('ok', t`No problems found: ${connections}, and certificates and names match.`);
}

const reportNoEtcd = ({ evidence: { members: hosts }, isQuestionNext }: ReportInput): ReportSection[] => [
  head('unknown', t`No etcd was found on ${formatList(hosts)}: no process, and no service that the doctor knows.`),
  text(
    isQuestionNext
      ? t`If you start etcd there by hand, choose "Another program" and paste its command line.`
      : t`If you start etcd there by hand, paste its command line together with the error.`,
  ),
];

export function reportWorkingCommand(input: ReportInput): ReportSection[] {
  const { workingCommand } = input.diagnosis;
  if (workingCommand === undefined) return [];
  const { host } = workingCommand;
  const verdict = decideVerdict(input);
  // etcd has just denied these settings.
  if (isUnseen(verdict, 'read')) return [];
  const isServing = verdict.serving.includes(host);
  const lead = isServing ? t`On ${host}, these settings work:` : t`On ${host}, try these settings:`;
  return [text(lead), command(workingCommand.command)];
}
