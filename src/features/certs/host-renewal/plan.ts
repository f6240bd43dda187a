/** Plans the job by which hosts renew their certificates from Vault. */

import { posix } from 'node:path';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import type { HostTimerFiles } from '../../../etcd/host-timers.ts';
import { RENEWAL } from '../../../etcd/host-timers.ts';
import { planAction } from '../../../plan/action.ts';
import { warn } from '../../../plan/finding.ts';
import type { JobHost, JobPlan } from '../../../plan/host-jobs.ts';
import { isTimerOff, listStaleFiles, planTimerRemoval } from '../../../plan/host-timers.ts';
import type { Check } from '../../../plan/preflight/check.ts';
import { findRenewalFailure } from '../../../plan/renewal-failure.ts';
import { explainUpdate, readLastResult } from '../../../plan/timer-result.ts';
import type { Action } from '../../../plan/types.ts';
import { type ClusterView, type HostView, inspectFile } from '../../../plan/view.ts';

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
  }
}

const at = (file: string): string => posix.join(RENEWAL.folder, file);
/** The body of the login request: the host's secret. */
export const LOGIN_FILE = at('login');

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
  const isRefused = last?.state === 'failed' && last.text.includes('refuses the login');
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

export const RENEWAL_PLAN: JobPlan = {
  timer: RENEWAL,
  fields: ['ca', 'certificates'],
  changesMember: true,
  isEnabled: ({ ca }) => ca.vault?.renewOnHosts === true,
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
  check: checkHostRenewals,
  plan: planHostRenewal,
  planRemoval,
};
