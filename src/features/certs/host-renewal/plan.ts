/**
 * Plans the job by which hosts renew their own certificates from Vault, and warns of failed renewals and rejected logins. Pure.
 */

import { posix } from 'node:path';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import type { HostTimerFiles } from '../../../etcd/host-timers.ts';
import { RENEWAL } from '../../../etcd/host-timers.ts';
import { planAction } from '../../../plan/action.ts';
import { note, warn } from '../../../plan/finding.ts';
import type { JobHost, JobPlan } from '../../../plan/host-jobs.ts';
import { isTimerOff, listStaleFiles, planTimerRemoval } from '../../../plan/host-timers.ts';
import type { LoginState } from '../../../plan/input.ts';
import type { Check } from '../../../plan/preflight/check.ts';
import { findRenewalFailure } from '../../../plan/renewal-failure.ts';
import { explainUpdate, readLastResult } from '../../../plan/timer-result.ts';
import type { Action } from '../../../plan/types.ts';
import { type ClusterView, type HostView, inspectFile } from '../../../plan/view.ts';
import { renewsOnHosts } from '../../../profile/authority.ts';

declare module '../../../plan/types.ts' {
  interface FeatureActions {
    /** The host's login is added when the files are written. */
    'host-renewal': HostTimerFiles;
  }
}

declare module '../../../plan/input.ts' {
  interface JobInput {
    /** The job's files by member name; absent if the hosts do not renew their certificates. */
    hostRenewals?: Record<string, HostTimerFiles>;
    /** Whether Vault accepts the login that a host has, by member name. */
    hostLogins?: Record<string, LoginState> | undefined;
  }
}

const inJobFolder = (file: string): string => posix.join(RENEWAL.folder, file);
/** The body of the login request: the host's secret. */
export const LOGIN_FILE = inJobFolder('login');
export const VAULT_CA_FILE = inJobFolder('vault-ca.pem');

const planRemoval = (host: JobHost, why: string): Action[] =>
  planTimerRemoval(RENEWAL, host, {
    id: 'host-renewal-end',
    title: t`turn off automatic certificate renewal on the host`,
    why,
  });

/**
 * Sets up the job if its files differ, its timer is off, or its login is missing, rejected or untested. A plan's actions run in
 * rounds; this one is in a later round, so that the members' start does not wait for it.
 */
function planHostRenewal({ input }: ClusterView, view: HostView): Action[] {
  const { name, facts } = view;
  const wantedFiles = input.hostRenewals?.[name];
  if (wantedFiles === undefined) return planRemoval(view, t`The profile does not enable it.`);
  const staleFiles = listStaleFiles(facts, wantedFiles);
  const lastResult = readLastResult(facts.files[RENEWAL.result]?.content);
  // The job's script on the host writes these words if Vault rejects its login.
  const hostReportsRefusal = lastResult?.state === 'failed' && lastResult.text.includes('refuses the login');
  // A login that failed this computer's test is replaced only if there is a new secret for the host. Otherwise it is only a
  // warning, so that other work can go on.
  const hasNewSecret = !input.withoutLogin?.includes(name);
  const isRefused = hostReportsRefusal || (input.hostLogins?.[name] === 'refused' && hasNewSecret);
  const isReplaced = isRefused || input.exposedLogins?.includes(name);
  const needsLogin = facts.files[LOGIN_FILE] === undefined || lastResult === undefined || isReplaced;
  if (staleFiles.length === 0 && !needsLogin && !isTimerOff(facts, RENEWAL)) return [];
  return planAction('host-renewal', name, {
    title: t`renew certificates automatically, using the host’s own Vault login`,
    why: isRefused
      ? t`Vault rejected the existing login.`
      : (explainUpdate(staleFiles, lastResult) ??
        t`Enabled in the profile (ca.vault.renewOnHosts). The login can sign only for this host, and only root can read it.`),
    commands: [
      ...(staleFiles.length > 0 ? [`# ${formatList(staleFiles.map(({ path }) => path))}`] : []),
      ...wantedFiles.start,
    ],
    files: wantedFiles.files,
    start: wantedFiles.start,
    round: 2,
  });
}

/** A failed renewal is only a warning, because the old certificates are still in use. */
const checkHostRenewals: Check = ({ input, hosts, profileArg }) =>
  hosts.flatMap(({ name, facts, layout }) => {
    const certificates = Object.values(layout.certificates).flatMap(
      ({ cert }) => inspectFile(input, facts.files[cert]) ?? [],
    );
    const why = findRenewalFailure(certificates, input.now, facts.files);
    if (why === undefined) return [];
    return warn('host-renewal-failed', [name], {
      what: t`Automatic certificate renewal failed on ${name}.`,
      why,
      remedy: [t`The host retries every hour. To renew from this computer:`, `etcd-wizard certs renew ${profileArg}`],
    });
  });

const checkHostLogins: Check = ({ input: { hostLogins = {}, withoutLogin = [] }, hosts, profileArg }) => {
  const listHostsWith = (state: LoginState) =>
    hosts.map(({ name }) => name).filter((name) => hostLogins[name] === state);
  const [refused, limited, unknown] = [listHostsWith('refused'), listHostsWith('limited'), listHostsWith('unknown')];
  const flags = refused.filter((name) => withoutLogin.includes(name)).map((name) => `--new-credentials ${quote(name)}`);
  const noteUntested = (names: string[], why: string) =>
    note('host-login-untested', names, { what: t`The Vault login on ${formatList(names)} was not tested.`, why });
  return [
    refused.length > 0 &&
      warn('host-login-refused', refused, {
        what: t`Vault no longer accepts the login on ${formatList(refused)}.`,
        why: t`Automatic renewal fails there until a replay installs a working login.`,
        ...(flags.length > 0 && {
          // Even after this run, the profile is not fully in effect.
          isUnmet: true,
          remedy: [
            t`Pass the current secret with --vault-credentials FILE, or create a new one:`,
            `etcd-wizard vault prepare ${profileArg} ${flags.join(' ')}`,
          ],
        }),
      }),
    // A test could use up a limited secret ID. That needs no action, so the screens do not repeat the note.
    limited.length > 0 && { ...noteUntested(limited, t`Its secret ID may have a use limit.`), isAccepted: true },
    unknown.length > 0 &&
      noteUntested(
        unknown,
        t`Vault is unreachable or sealed, or the login is locked, unreadable or bound to the host’s address.`,
      ),
  ];
};

export const RENEWAL_PLAN: JobPlan = {
  timer: RENEWAL,
  fields: ['ca', 'certificates'],
  changesMember: true,
  isEnabled: renewsOnHosts,
  listFiles: () => ({
    files: [
      RENEWAL.settings,
      ...['pairs', 'vault-ca.pem', 'renew.sh'].map(inJobFolder),
      RENEWAL.result,
      ...Object.values(RENEWAL.starters),
    ],
    secrets: [LOGIN_FILE],
  }),
  listTools: () => ['openssl'],
  check: (cluster) => [checkHostRenewals(cluster), checkHostLogins(cluster)],
  plan: planHostRenewal,
  planRemoval,
};
