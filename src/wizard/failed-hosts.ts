/** The wizard's question when connection tests have failed: retry those hosts, remove them, or continue. */
import { formatCount, formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { getProbeKey } from './hosts.ts';
import type { Choice, HostAnswer, WizardAction } from './types.ts';

export interface FailedHost {
  host: HostAnswer;
  isUnreachable?: boolean;
}

export const listFailedHosts = (
  hosts: readonly HostAnswer[],
  getProbe: (host: HostAnswer) => { state: string; isUnreachable?: boolean } | undefined,
): FailedHost[] =>
  hosts.flatMap((host) => {
    const probe = getProbe(host);
    return probe?.state === 'failed' ? [{ host, isUnreachable: probe.isUnreachable }] : [];
  });

/** The first choice is the default. */
export function askAboutFailed(failed: readonly FailedHost[]): { title: string; choices: Choice[] } {
  const names =
    failed.length > 3 ? formatCount(failed.length, 'host') : formatList(failed.map(({ host }) => host.name));
  const [singularTitle, pluralTitle] = failed.every(({ isUnreachable }) => isUnreachable)
    ? [
        t`${names} is not responding: retry, remove it, or continue?`,
        t`${names} are not responding: retry, remove them, or continue?`,
      ]
    : [
        t`Could not check ${names}: retry, remove it, or continue?`,
        t`Could not check ${names}: retry, remove them, or continue?`,
      ];
  return {
    title: failed.length === 1 ? singularTitle : pluralTitle,
    choices: [
      { value: 'retry', label: t`retry`, detail: t`Connect again.` },
      { value: 'remove', label: t`remove`, detail: t`Take ${names} off the list.` },
      { value: 'continue', label: t`continue`, detail: t`Fix it later; the plan checks again.` },
    ],
  };
}

/** Returns the actions that remove the failed hosts, from the last to the first, so that the indexes stay valid. */
export const removeFailed = (hosts: readonly HostAnswer[], failed: readonly FailedHost[]): WizardAction[] =>
  hosts
    .flatMap((each, index): WizardAction[] =>
      failed.some(({ host }) => getProbeKey(host) === getProbeKey(each)) ? [{ type: 'removeHost', index }] : [],
    )
    .reverse();
