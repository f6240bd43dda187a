/** Refuses options of `doctor` that do not fit together, before any host is contacted. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { DoctorOptions } from './options.ts';

export const ENDPOINTS_EXAMPLE =
  'etcd-wizard doctor --endpoints https://10.0.11.1:2379 --cacert ca.pem --cert root.pem --key root-key.pem';

/** @throws WizardError `usage` */
export function assertOptionsFit(profile: string | undefined, options: DoctorOptions): void {
  const hasLogin = options.ssh.length > 0 || Boolean(options.member?.length);
  if (options.instance !== undefined && (!hasLogin || options.watch))
    throw new WizardError('usage', t`--instance works only with --ssh, and without --watch.`);
  if (options.undo !== undefined) {
    assertUndoOptionsFit(profile, options);
    return;
  }
  if (options.fix && options.bundle !== undefined)
    throw new WizardError('usage', t`Use either --fix or --bundle, not both.`, {
      why: t`A bundle records the problems, so create it before fixing them.`,
      next: ['etcd-wizard doctor homelab --bundle homelab.tgz', 'etcd-wizard doctor homelab --fix'],
    });
  if (options.strict && (options.client === undefined || options.fix))
    throw new WizardError('usage', t`--strict works only with --client, and without --fix.`);
  assertRepairOptionsFit(profile, options);
  if (options.client === undefined) assertClusterOptionsFit(profile, options);
  else assertClientOptionsFit(options);
}

function assertClusterOptionsFit(profile: string | undefined, options: DoctorOptions): void {
  const { endpoints, ssh, explain, explainFile, fix, bundle } = options;
  const refuse = (what: string, why: string | undefined, ...next: string[]): never => {
    throw new WizardError('usage', what, { why, next });
  };
  if (explain !== undefined && explainFile !== undefined)
    refuse(
      t`Use either --explain or --explain-file, not both.`,
      undefined,
      'etcd-wizard doctor --explain-file etcd.log',
    );
  const [conflictingFlag] =
    Object.entries({ explain, 'explain-file': explainFile, fix, bundle }).find(([, value]) => value) ?? [];
  if (options.watch && conflictingFlag !== undefined)
    refuse(
      t`Use either --watch or ${`--${conflictingFlag}`}, not both.`,
      undefined,
      'etcd-wizard doctor homelab --watch',
    );
  if (options.watch && profile === undefined && endpoints === undefined && ssh.length === 0)
    refuse(
      t`--watch needs a profile or the members’ hosts.`,
      undefined,
      'etcd-wizard doctor homelab --watch',
      'etcd-wizard doctor --watch --ssh pi@10.0.11.1 --ssh pi@10.0.21.1',
    );
  if (fix && profile === undefined && ssh.length === 0 && endpoints === undefined)
    refuse(
      t`--fix needs a profile or the members’ hosts.`,
      undefined,
      'etcd-wizard doctor homelab --fix',
      'etcd-wizard doctor --ssh pi@10.0.11.1 --fix',
    );
  const hasEndpoints = endpoints !== undefined || ssh.length > 0;
  if ((explain !== undefined || explainFile !== undefined) && (profile !== undefined || hasEndpoints))
    refuse(
      t`--explain reads only the log lines you provide.`,
      t`Without it, the doctor connects to ${profile === undefined ? t`the endpoints` : t`the profile’s hosts`} and reads their logs.`,
      profile === undefined ? ENDPOINTS_EXAMPLE : `etcd-wizard doctor ${quote(profile)}`,
    );
  if (profile !== undefined && hasEndpoints)
    refuse(
      t`Use either a profile or --endpoints and --ssh, not both.`,
      t`A profile already contains its endpoints.`,
      `etcd-wizard doctor ${quote(profile)}`,
    );
}

function assertUndoOptionsFit(profile: string | undefined, options: DoctorOptions): void {
  const { endpoints, cacert, cert, key, client, explain, explainFile, watch, fix, newCa, script, bundle, strict } =
    options;
  const otherOptions = [
    profile,
    endpoints,
    cacert,
    cert,
    key,
    client,
    explain,
    explainFile,
    watch,
    fix,
    newCa,
    options.allMembers,
    script,
    bundle,
    strict,
  ];
  if (otherOptions.some(Boolean) || [options.ssh, options.caKey, options.replace].some((list) => list?.length))
    throw new WizardError('usage', t`--undo needs no other options: it uses the logins and files of the repair.`, {
      next: ['etcd-wizard doctor --undo'],
    });
}

function assertRepairOptionsFit(profile: string | undefined, options: DoctorOptions): void {
  const { caKey = [], replace = [], member = [], restart, newCa, script, ssh, fix, client, watch, bundle } = options;
  const isClientRepair = client !== undefined && fix === true;
  if (!isClientRepair && (member.length > 0 || restart))
    throw new WizardError('usage', t`--${restart ? 'restart' : 'member'} works only with --client and --fix.`);
  // A client's repair accepts the flags below. --script with --client is refused by `assertClientOptionsFit`.
  if (client !== undefined && (fix || script !== undefined)) return;
  const repairFlags = {
    'ca-key': caKey[0],
    'new-ca': newCa,
    'all-members': options.allMembers || undefined,
    replace: replace[0],
    script,
  };
  const [flag] = Object.entries(repairFlags).find(([, value]) => value !== undefined) ?? [];
  if (flag === undefined) return;
  if (client !== undefined) throw new WizardError('usage', t`With --client, --${flag} needs --fix.`);
  const next = ['etcd-wizard doctor --ssh pi@10.0.11.1 --ca-key pi@10.0.11.1:/root/ca-key.pem --fix'];
  if (profile !== undefined || ssh.length === 0 || watch)
    throw new WizardError('usage', t`--${flag} is for repairing a cluster without a profile, and needs --ssh.`, {
      next,
    });
  if (script !== undefined && (fix || bundle !== undefined))
    throw new WizardError('usage', t`Use either --script or ${fix ? '--fix' : '--bundle'}, not both.`);
  if (newCa !== undefined && !fix) throw new WizardError('usage', t`--new-ca works only with --fix.`);
}

function assertClientOptionsFit(options: DoctorOptions): void {
  const { endpoints, cacert, cert, key, explain, explainFile, watch, script, ssh } = options;
  const others = { endpoints, cacert, cert, key, explain, 'explain-file': explainFile, watch, script };
  const [flag] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  // With --fix, further --ssh hosts are logins to members.
  if (flag === undefined && (ssh.length <= 1 || options.fix)) return;
  throw new WizardError(
    'usage',
    flag === undefined ? t`--client accepts only one --ssh host.` : t`Use either --client or --${flag}, not both.`,
    {
      why: t`A client is tested on its own host, with exactly the values in its configuration.`,
      next: ['etcd-wizard doctor --client /etc/patroni/config.yml --ssh pi@db1'],
    },
  );
}
