/** Last-resort cause: the pasted Ansible errors follow from an earlier failure on another host. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { listFacts } from '../../printed/later.ts';
import { type Cause, type Check, DOWNTIME_EFFECTS } from '../types.ts';

/** A row of Ansible's PLAY RECAP for a host that failed or was unreachable. */
const RECAP_OF_FAILED = /^(?<host>[\w.-]{1,253}) +: ok=\d+ .*\b(?:unreachable=[1-9]|failed=[1-9])/;
const TASK_FAILED = /^(?:fatal|failed): \[(?<host>[\w.-]{1,253})/;

/** Ansible's summary lists a failed host whose error is not in the text, so that error came first. */
const detectEarlierFailure: Check = ({ lines, printed = [] }) => {
  const listHosts = (pattern: RegExp): string[] => lines.flatMap(({ raw }) => pattern.exec(raw)?.groups?.host ?? []);
  const hostsWithFailedStart = listFacts(printed, 'failedStarts').flatMap(({ fact }) => fact.map(({ host }) => host));
  const hostsWithError = [...listHosts(TASK_FAILED), ...hostsWithFailedStart];
  const hostsWithoutError = listHosts(RECAP_OF_FAILED).filter((host) => !hostsWithError.includes(host));
  if (hostsWithoutError.length === 0 || hostsWithError.length === 0) return [];
  return {
    hosts: hostsWithoutError,
    text: t`The summary shows that ${formatList(hostsWithoutError)} also failed, but that error is not in this text.`,
    values: { host: formatList(hostsWithoutError) },
  };
};

export const earlierStepFailed: Cause = {
  id: 'earlier-step-failed',
  family: 'start',
  title: t`These errors result from an earlier playbook failure on another host`,
  explanation: t`Ansible continues with the remaining hosts. Anything the failed host should have created for them, such as the CA and certificates, is then missing.`,
  checks: [detectEarlierFailure],
  leadsTo: DOWNTIME_EFFECTS,
  isLastResort: true,
  instructions: t`Find the first "fatal: [{host}]" earlier in the output, fix that error and rerun the whole playbook.`,
};
