/** Logs in to the wizard's hosts. Their prompts are answered in one go, after the user has completed the list. */
import { useEffect, useState } from 'react';
import { listFailedHosts, removeFailed } from '../../../src/wizard/failed-hosts.ts';
import { formatOtherUser } from '../../../src/wizard/hosts.ts';
import type { HostAnswer, WizardAction } from '../../../src/wizard/types.ts';
import type { PromptQueue } from '../../prompt-queue.ts';
import type { AppServices } from '../../services.ts';
import { useProbes } from './probes.ts';

export type Logins = ReturnType<typeof useLogins>;

export function useLogins(
  services: AppServices,
  prompts: PromptQueue,
  hosts: readonly HostAnswer[],
  dispatch: (action: WizardAction) => void,
) {
  const probes = useProbes(services, prompts, hosts, (host, probe) =>
    dispatch({ type: 'seenHost', host, ca: undefined, ...probe }),
  );
  /** The list is complete, and some hosts are still connecting. */
  const [isWaiting, setWaiting] = useState(false);
  /** If only some hosts failed and the user lets a password be tried on all, the failed ones are retried once. */
  const [hasRetried, setRetried] = useState(false);
  // A probe is a host's connection test. It starts a moment after the host was added, so none yet counts as running.
  const isConnecting = hosts.some((each) => (probes.get(each)?.state ?? 'running') === 'running');
  const failed = listFailedHosts(hosts, probes.get);
  /** The list is complete, and the user decides about the hosts that failed. */
  const [isDeciding, setDeciding] = useState(false);
  const proceed = () => (failed.length > 0 ? setDeciding(true) : dispatch({ type: 'next' }));
  const retry = () => {
    for (const { host } of failed) probes.restart(host);
    setWaiting(true);
  };

  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when the last probe has ended
  useEffect(() => {
    if (isConnecting) return;
    // The user gives this consent while typing a password. It lasts until the end of this round of logins.
    const maySharePassword = prompts.consent?.isForAll;
    const haveSomeFailed = failed.length > 0 && failed.length < hosts.length;
    if (isWaiting && !hasRetried && maySharePassword && haveSomeFailed) {
      setRetried(true);
      retry();
      return;
    }
    setRetried(false);
    if (isWaiting) proceed();
    setWaiting(false);
    prompts.consent = undefined;
  }, [isWaiting, isConnecting, hasRetried]);

  return {
    hosts,
    probes,
    failed,
    isDeciding,
    isConnecting,
    isWaiting,
    notice: prompts.keyNotice,
    /** Continues with the next question, at once or when all hosts have accepted the login. */
    finish: () => (isConnecting ? setWaiting(true) : proceed()),
    /** Returns to the list. */
    cancel(): void {
      setWaiting(false);
      setDeciding(false);
    },
    /** @param choice what to do about the failed hosts: 'retry', 'remove', or anything else to continue with them */
    decide(choice: string | undefined): void {
      setDeciding(false);
      if (choice === 'retry') retry();
      else if (choice === 'remove') removeFailed(hosts, failed).forEach(dispatch);
      else dispatch({ type: 'next' });
    },
    /** Sets the SSH user of all hosts whose connection test has not succeeded. */
    changeUser(user: string): void {
      for (const [index, host] of hosts.entries()) {
        if (probes.get(host)?.state === 'ok') continue;
        dispatch({ type: 'editHost', index, field: 'ssh', text: formatOtherUser(host, user) });
      }
    },
  };
}
