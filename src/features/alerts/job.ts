/** The alerts job during a run: it finds the alert service's secret, and installs the job on each host. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { registerSecret } from '../../base/secrets/known.ts';
import { sha256 } from '../../base/sha256.ts';
import { findOnHosts, ROOT, setUpTimer } from '../../engine/apply/host-timers.ts';
import type { ApplyContext, HostJob } from '../../engine/options.ts';
import { NOTIFY } from '../../etcd/host-timers.ts';
import type { ActionOf } from '../../plan/types.ts';
import { isValidSecret, needsSecret } from '../../profile/notify-services.ts';
import { canMoveWithoutToken, isSetUpFor } from './host-secret.ts';
import { ALERTS_PLAN, hasSecretFor, SECRET_FILE } from './plan.ts';

declare module '../../engine/options.ts' {
  interface JobSecrets {
    /** A new password, token or address of the alert service, for all hosts. Absent: they keep theirs. */
    notifySecret?: string;
  }
}

export const alertsJob: HostJob = {
  ...ALERTS_PLAN,
  async loadSecrets(profile, state, providedSecrets) {
    // After an interrupted `notify`, some hosts may still have the old secret, so all get this computer's copy.
    const isInterrupted = (await state.operations.read()).some(({ kind }) => kind === 'alerts');
    const notifySecret =
      providedSecrets.notifySecret ?? (isInterrupted ? await state.notifySecret.read(profile) : undefined);
    return { notifySecret };
  },
  async readInput({ profile, state, notifySecret }, facts) {
    // A secret on the hosts takes precedence over this computer's copy, because another computer may have changed it.
    const isOnHosts = facts.some((each) => profile.notify && hasSecretFor(profile.notify, each));
    const secret = notifySecret ?? (isOnHosts ? undefined : await state.notifySecret.read(profile));
    return {
      ...(profile.notify && {
        alertFiles: await (await import('./host-files.ts')).renderAlertFiles(profile, profile.notify, facts),
      }),
      // The plan gets only the hash, to compare it with the hosts' files.
      ...(secret !== undefined && { notifySecret: sha256(secret) }),
    };
  },
  record: ({ profile, state, notifySecret }) => state.notifySecret.update(profile, notifySecret),
  steps: { 'host-notify': setUpAlerts },
};

/** Installs the timer on a host and sends a test message, which shows that the service accepts alerts from there. */
export async function setUpAlerts(context: ApplyContext, action: ActionOf<'host-notify'>): Promise<void> {
  const content = Buffer.from(context.notifySecret ?? (await findNotifySecret(context, action.host)));
  await setUpTimer(context, NOTIFY, action, {
    secrets: [{ path: SECRET_FILE, content, mode: 0o600, ...ROOT }],
    // With the argument `first`, the script sends the test message.
    script: 'watch.sh first',
    step: t`set up alerts`,
    what: t`alerts could not be set up`,
    next: t`The cluster is up. Fix the cause and try again, or turn alerts off.`,
  });
}

/**
 * Takes the secret from a host that uses the same server, else from this computer's copy.
 * @throws WizardError if no secret fits the service
 */
async function findNotifySecret(context: ApplyContext, host: string): Promise<string> {
  const { profile, signal } = context;
  const { notify } = profile;
  if (notify === undefined || needsSecret(notify) === 'no') return '';
  // Becomes true if the service works without a token and a host has none either.
  let isTokenOptional = false;
  const secretOnHosts = await findOnHosts(context, host, async (transport) => {
    const read = async (path: string) => {
      const { code, stdout } = await transport.exec('cat -- "$1" 2>/dev/null', {
        args: [path],
        privileged: true,
        signal,
        label: t`read the password or token from another host`,
      });
      // An editor may have added the line break.
      return code === 0 ? stdout.toString().replace(/\n$/, '') : undefined;
    };
    // The settings are read first, because this run may replace both files in the meantime.
    const settings = await read(NOTIFY.settings);
    const secret = await read(SECRET_FILE);
    if (secret === undefined) return undefined;
    registerSecret(secret);
    isTokenOptional ||= canMoveWithoutToken(notify, sha256(secret));
    return isSetUpFor(notify, settings) && isValidSecret(notify, secret) ? secret : undefined;
  });
  const secret =
    secretOnHosts ?? (await context.state.notifySecret.read(profile)) ?? (isTokenOptional ? '' : undefined);
  if (secret !== undefined && isValidSecret(notify, secret)) return secret;
  throw new WizardError('state', t`No host has a valid password or token for ${notify.to}.`, {
    next: [t`To provide it:`, `etcd-wizard notify ${profile.name}`],
  });
}
