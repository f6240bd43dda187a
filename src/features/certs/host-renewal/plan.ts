/** Plans the job by which hosts renew their certificates from Vault. */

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

const at = (file: string): string => posix.join(RENEWAL.folder, file);
/** The body of the login request: the host's secret. */
export const LOGIN_FILE = at('login');
export const VAULT_CA_FILE = at('vault-ca.pem');

const planRemoval = (host: JobHost, why: string): Action[] =>
  planTimerRemoval(RENEWAL, host, {
    id: 'host-renewal-end',
    title: t`turn off automatic certificate renewal on the host`,
    why,
  });

/** Files that differ, and the login if it is missing, was refused or never tried. In a second round: the cluster does not wait for it. */
function planHostRenewal({ input }: ClusterView, view: HostView): Action[] {
  const { name, facts } = view;
  const wanted = input.hostRenewals?.[name];
  if (wanted === undefined) return planRemoval(view, t`The profile does not enable it.`);
  const stale = listStaleFiles(facts, wanted);
  const last = readLastResult(facts.files[RENEWAL.result]?.content);
  const hasFailed = last?.state === 'failed' && last.text.includes('refuses the login');
  // Without a better secret there is only a warning, so that other work can go on.
  const isRefused = hasFailed || (input.hostLogins?.[name] === 'refused' && !input.withoutLogin?.includes(name));
  const needsLogin = facts.files[LOGIN_FILE] === undefined || last === undefined || isRefused;
  if (stale.length === 0 && !needsLogin && !isTimerOff(facts, RENEWAL)) return [];
  return planAction('host-renewal', name, {
    title: t`renew certificates automatically, using the host’s own Vault login`,
    why: isRefused
      ? t`Vault rejected the existing login.`
      : (explainUpdate(stale, last) ??
        t`Enabled in the profile (ca.vault.renewOnHosts). The login can sign only for this host, and only root can read it.`),
    commands: [...(stale.length > 0 ? [`# ${formatList(stale.map(({ path }) => path))}`] : []), ...wanted.start],
    files: wanted.files,
    start: wanted.start,
    round: 2,
  });
}

/** The old certificates are still in use, so this is a warning. */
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
  const select = (state: LoginState) => hosts.map(({ name }) => name).filter((name) => hostLogins[name] === state);
  const [refused, limited, unknown] = [select('refused'), select('limited'), select('unknown')];
  const flags = refused.filter((name) => withoutLogin.includes(name)).map((name) => `--new-credentials ${quote(name)}`);
  const noteUntested = (names: string[], why: string) =>
    note('host-login-untested', names, { what: t`The Vault login on ${formatList(names)} was not tested.`, why });
  return [
    refused.length > 0 &&
      warn('host-login-refused', refused, {
        what: t`Vault no longer accepts the login on ${formatList(refused)}.`,
        why: t`Automatic renewal fails there until a replay installs a working login.`,
        ...(flags.length > 0 && {
          isUnmet: true,
          remedy: [
            t`Pass the current secret with --vault-credentials FILE, or create a new one:`,
            `etcd-wizard vault prepare ${profileArg} ${flags.join(' ')}`,
          ],
        }),
      }),
    // This never changes by itself and needs no action, so the screens do not repeat it.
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
      ...['pairs', 'vault-ca.pem', 'renew.sh'].map(at),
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
