import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { listFacts } from '../../printed/later.ts';
import { type Cause, type Check, DOWN } from '../types.ts';

const RECAP_OF_FAILED = /^(?<host>[\w.-]{1,253}) +: ok=\d+ .*\b(?:unreachable=[1-9]|failed=[1-9])/;
const FAILED = /^(?:fatal|failed): \[(?<host>[\w.-]{1,253})/;

/** Ansible's summary lists a failed host whose error is not in the text, so that error came first. */
const detectEarlierFailure: Check = ({ lines, printed = [] }) => {
  const find = (pattern: RegExp): string[] => lines.flatMap(({ raw }) => pattern.exec(raw)?.groups?.host ?? []);
  const started = listFacts(printed, 'failedStarts').flatMap(({ fact }) => fact.map(({ host }) => host));
  const shown = [...find(FAILED), ...started];
  const hidden = find(RECAP_OF_FAILED).filter((host) => !shown.includes(host));
  if (hidden.length === 0 || shown.length === 0) return [];
  return {
    hosts: hidden,
    text: t`The summary says that ${formatList(hidden)} failed, too, and its error is not in this text.`,
    values: { host: formatList(hidden) },
  };
};

export const earlierStepFailed: Cause = {
  id: 'earlier-step-failed',
  family: 'start',
  title: t`The playbook failed earlier on another host, and the errors here follow from that`,
  explanation: t`Ansible goes on with the hosts that are left. What the failed one should have made for them, such as the CA and the certificates, is then missing.`,
  checks: [detectEarlierFailure],
  leadsTo: DOWN,
  isLastResort: true,
  instructions: t`Look further up in the output for the first "fatal: [{host}]", solve that, and run the whole playbook again.`,
};
