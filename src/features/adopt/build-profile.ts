/** Builds the profile of a running cluster from its members' settings and its own member list. Pure. */

import { isIP } from 'node:net';
import { join, posix } from 'node:path';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { getPort } from '../../etcd/members.ts';
import { isHttp } from '../../etcd/peer-tls.ts';
import { findFlagProblem } from '../../etcd/versions.ts';
import { checkExtraArgs } from '../../profile/extra-args.ts';
import { MEMBER_NAME, parseImageVersion } from '../../profile/names.ts';
import { type ProfileFile, SCHEMA_VERSION } from '../../profile/schema.ts';
import { withoutDefaultCompaction } from '../../runtimes/settings.ts';
import { getEtcdImage } from '../../runtimes/static-pod/manifest.ts';
import { getHost } from './connect.ts';
import { AdoptionError } from './error.ts';
import { CA_HERE, type FoundCa } from './find-ca.ts';
import type { FailedMember, FoundMember, RunningMember } from './running-member.ts';
import { collectServerNames } from './server-names.ts';
import { readVaultSettings, VAULT_CA_HERE } from './vault-settings.ts';

export interface BuiltProfile {
  file: ProfileFile;
  /** Settings that the profile cannot have, a sentence each. */
  dropped: string[];
  /** The CA of Vault's own certificate, which the profile names. */
  vaultCa?: string;
}

const TOKEN = /^[A-Za-z0-9._-]{1,128}$/;

/** Stands for the profile's name until the user has chosen one. */
const UNNAMED = 'etcd';

/** @throws AdoptionError with everything that a profile cannot express */
export function buildProfile(
  members: readonly FoundMember[],
  failed: readonly FailedMember[] = [],
  ca?: Pick<FoundCa, 'settings' | 'keyAlgorithm'>,
): BuiltProfile {
  const all: (FailedMember & Partial<FoundMember>)[] = [...members, ...failed].sort((a, b) =>
    a.listed.name.localeCompare(b.listed.name, 'en', { numeric: true }),
  );
  assertNamesFit(all);
  const peerHosts = all.map(({ listed }) => getHost(listed.peerUrls[0]));
  const byName = peerHosts.filter((each) => isIP(each) === 0);
  const clientPort = pickCommon(members.map(({ running }) => getClientPort(running))) ?? 2379;
  const peerPort = pickCommon(all.map(getPeerPort)) ?? 2380;
  const dataDir = pickCommon(members.map(({ running }) => running.dataDir)) ?? '';
  const walDir = pickCommon(members.map(({ running }) => running.walDir));
  const metricsUrl = pickCommon(members.map(({ running }) => getMetricsUrl(running)));
  const token = members[0]?.running.settings['initial-cluster-token'] ?? 'etcd-cluster';
  const stacked = members.filter(({ running }) => running.isControlPlane);
  const isStacked = stacked.length > 0;
  if (isStacked && stacked.length < members.length)
    throw new AdoptionError([
      t`Only ${formatList(stacked.map(({ listed }) => listed.name))} belongs to a Kubernetes control plane; a profile cannot mix member types.`,
    ]);
  const images = [...new Set(members.map(({ running }) => running.image))];
  // kubeadm upgrades one member after another.
  if (images.length > 1 && !isStacked)
    throw new AdoptionError([
      t`The members run different images: ${formatList(images.map((image) => image ?? t`none`))}.`,
    ]);
  const [image] = images;
  const version = (image === undefined ? undefined : parseImageVersion(image)) ?? members[0]?.running.version ?? '';
  const names = collectServerNames(members, all);
  const vault = readVaultSettings(members.map(({ running }) => running));
  const certificates = {
    ...vault?.certificates,
    // kubeadm makes the CA and all certificates with one kind of key. Certificates that fit stay.
    ...(ca && image !== undefined && { keyAlgorithm: ca.keyAlgorithm }),
    ...(names.extraSans.length > 0 && { extraSans: names.extraSans }),
  };
  const { extraArgs, dropped } = collectExtraArgs(members.map(({ running }) => running));
  const program = image === undefined ? pickProgram(members) : undefined;
  const snapshots = members.map(({ running }) => running.snapshots).find((each) => each !== undefined);
  const notify = members.map(({ running }) => running.notify).find((each) => each !== undefined);
  return {
    file: {
      schemaVersion: SCHEMA_VERSION,
      name: UNNAMED,
      ...(isStacked ? { topology: 'stacked' as const } : image !== undefined && { runtime: 'static-pod' as const }),
      addressing: byName.length > 0 ? 'dns' : 'ip',
      hosts: all.map((member, index) => {
        const { running } = member;
        const own = {
          clientPort: running ? getClientPort(running) : clientPort,
          peerPort: getPeerPort(member),
          metricsUrl: running ? getMetricsUrl(running) : metricsUrl,
          dataDir: running?.dataDir ?? dataDir,
          walDir: running ? running.walDir : walDir,
        };
        return {
          name: member.listed.name,
          address: member.address,
          ...(byName.length > 0 && { dnsNames: [peerHosts[index] ?? ''] }),
          ssh: member.ssh,
          ...(own.clientPort !== clientPort && { clientPort: own.clientPort }),
          ...(own.peerPort !== peerPort && { peerPort: own.peerPort }),
          ...(own.metricsUrl !== metricsUrl && { metricsUrl: own.metricsUrl }),
          ...(own.dataDir !== dataDir && { dataDir: own.dataDir }),
          ...(own.walDir !== walDir && { walDir: own.walDir ?? posix.join(own.dataDir, 'member/wal') }),
        };
      }),
      etcd: {
        install: 'present',
        ...(program !== undefined && { program }),
        // kubeadm decides them in a control plane.
        ...(image !== undefined && !isStacked && { version, ...(image !== getEtcdImage(version) && { image }) }),
        dataDir,
        ...(walDir !== undefined && { walDir }),
        ...(clientPort !== 2379 && { clientPort }),
        ...(peerPort !== 2380 && { peerPort }),
        ...(metricsUrl !== undefined && { metricsUrl }),
        ...(TOKEN.test(token) && { token }),
        ...(members.every(({ running }) => running.clientUrls.every(isHttp)) && { plainHttp: true }),
        ...(Object.keys(extraArgs).length > 0 && { extraArgs }),
      },
      ...(ca && { ca: vault?.ca ?? ca.settings }),
      ...(Object.keys(certificates).length > 0 && { certificates }),
      ...(snapshots && { snapshots }),
      ...(notify && { notify }),
    },
    dropped: [...dropped, ...names.dropped],
    ...(vault?.vaultCa !== undefined && { vaultCa: vault.vaultCa }),
  };
}

/** @throws AdoptionError for member names and peer URLs that a profile cannot express */
function assertNamesFit(all: readonly FailedMember[]): void {
  const problems = all.flatMap(({ listed }) => [
    ...(MEMBER_NAME.test(listed.name)
      ? []
      : [t`The member name "${listed.name}" contains characters other than letters, digits, "-", "_" and ".".`]),
    ...(listed.peerUrls.length === 1
      ? []
      : [t`${listed.name} has ${listed.peerUrls.length} peer URLs; a profile allows only one per member.`]),
  ]);
  const twins = all.filter(({ listed }, index) => all.findIndex((each) => each.listed.name === listed.name) < index);
  if (twins.length > 0)
    problems.push(
      t`Several members are named "${twins[0]?.listed.name}". First give each a unique --name and restart it.`,
    );
  const peerHosts = all.map(({ listed }) => getHost(listed.peerUrls[0]));
  const byName = peerHosts.filter((each) => isIP(each) === 0);
  if (byName.length > 0 && byName.length < peerHosts.length)
    problems.push(
      t`Some members use DNS names (${formatList(byName)}) and others use IP addresses. A profile cannot mix the two.`,
    );
  if (problems.length > 0) throw new AdoptionError(problems);
}

/** @param folder where the CAs' certificates will be stored on this machine */
export const nameProfile = (file: ProfileFile, name: string, folder: string): ProfileFile => ({
  ...file,
  name,
  ...(file.ca?.existing?.certFile === CA_HERE && {
    ca: { ...file.ca, existing: { ...file.ca.existing, certFile: join(folder, CA_HERE) } },
  }),
  ...(file.ca?.vault?.caFile === VAULT_CA_HERE && {
    ca: { ...file.ca, vault: { ...file.ca.vault, caFile: join(folder, VAULT_CA_HERE) } },
  }),
});

const getClientPort = ({ clientUrls }: RunningMember): number => getPort(new URL(clientUrls[0] ?? 'http://x:2379'));
const getPeerPort = ({ listed }: FailedMember): number => getPort(new URL(listed.peerUrls[0] ?? 'http://x:2380'));
const getMetricsUrl = ({ settings }: RunningMember): string | undefined =>
  settings['listen-metrics-urls']?.split(',')[0] || undefined;

/** The value that most members have; of two equally common the first. */
function pickCommon<T>(values: readonly T[]): T | undefined {
  const count = (value: T) => values.filter((each) => each === value).length;
  return [...values].sort((a, b) => count(b) - count(a))[0];
}

/** Absent where every host's first etcd on the path is the one that runs. @throws AdoptionError */
function pickProgram(members: readonly FoundMember[]): string | undefined {
  const programs = [...new Set(members.map(({ running }) => running.program))];
  if (members.every(({ running }) => running.program === running.facts.etcd?.path)) return undefined;
  if (programs.length === 1) return programs[0];
  throw new AdoptionError([
    t`The members run different binaries: ${formatList(programs)}. A profile uses one path for all members, so link them to the same path.`,
  ]);
}

/** Flags that all members have with the same value and a profile may set. The others are set by the wizard, or reported. */
function collectExtraArgs(members: readonly RunningMember[]): Pick<BuiltProfile, 'dropped'> & {
  extraArgs: Record<string, string>;
} {
  const flags = [...new Set(members.flatMap(({ settings }) => Object.keys(settings)))];
  const allowed = flags.filter(
    (flag) =>
      checkExtraArgs({ [flag]: '' }).length === 0 &&
      members.every(({ version }) => version === '' || findFlagProblem(flag, version) === undefined),
  );
  const isCommon = (flag: string) => new Set(members.map(({ settings }) => settings[flag])).size === 1;
  return {
    extraArgs: withoutDefaultCompaction(
      Object.fromEntries(allowed.filter(isCommon).map((flag) => [flag, members[0]?.settings[flag] ?? ''])),
    ),
    dropped: allowed
      .filter((flag) => !isCommon(flag))
      .map((flag) => t`--${flag} is omitted: it differs between members, and a profile has one value for all of them.`),
  };
}
