/** Says which parts of the start check cannot run on a host. */
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { getEtcdPackages } from '../../etcd/packages.ts';
import { compareVersions } from '../../etcd/versions.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { type Findings, note, warn } from '../finding.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';

/** From this version on, etcdctl reports how a connection has ended. Before, start-check.sh asks openssl. */
const FIRST_VERSION_WITHOUT_OPENSSL = '3.5.10';

function findMissingProgram({ facts, archive, needsPackage, version }: HostView): string | undefined {
  const isNeeded = (program: string) =>
    program === 'etcdctl'
      ? archive === undefined && !needsPackage
      : version !== undefined && compareVersions(version, FIRST_VERSION_WITHOUT_OPENSSL) < 0;
  return facts.missingPrograms?.find(isNeeded);
}

function warnOfMissingProgram(program: 'etcdctl' | 'openssl', hosts: readonly HostView[]): Findings {
  const affected = hosts.filter((view) => findMissingProgram(view) === program);
  const [first] = affected;
  if (first === undefined) return [];
  const manager = getEtcdPackages(first.facts.package.manager);
  const packages = program === 'openssl' ? [program] : manager?.packages.filter((name) => /client|ctl/.test(name));
  return warn('start-check-incomplete', affected, {
    what: t`The start check on ${formatList(affected)} cannot ask the other members: ${program} is missing.`,
    why: t`After a rescue without it, a host that returns could form a second cluster.`,
    remedy: [
      t`Install ${program} on the host.`,
      ...(manager && packages?.length ? toRootCommands(first.facts, [`${manager.install} ${packages.join(' ')}`]) : []),
    ],
  });
}

export const checkStartCheck: Check = ({ hosts }) => {
  const controlPlane = hosts.filter(({ isControlPlane }) => isControlPlane);
  // A single member has no others to ask.
  const asking = hosts.length > 1 ? hosts.filter(({ isControlPlane }) => !isControlPlane) : [];
  const pods = asking.filter(({ runtime }) => runtime.runsImage);
  const services = asking.filter(({ runtime }) => !runtime.runsImage);
  return [
    controlPlane.length > 0 &&
      note('start-check-absent', controlPlane, {
        what: t`kubeadm’s manifests have no start check.`,
        why: t`A member would start without its data, or after a rescue without it.`,
      }),
    pods.length > 0 &&
      note('start-check-limited', pods, {
        what: t`A static pod checks for its data, but cannot ask the other members before it starts.`,
        why: t`After a rescue without it, a host that returns could form a second cluster.`,
      }),
    warnOfMissingProgram('etcdctl', services),
    warnOfMissingProgram('openssl', services),
  ];
};
