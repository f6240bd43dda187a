/** Builds a member's settings in the order in which they are written. */
import { isIP } from 'node:net';
import { getUnsupportedArch } from '../etcd/arch.ts';
import { getDefaultCompaction } from '../etcd/default-compaction.ts';
import { buildKubeadmSettings, keepCorruptionCheck } from '../etcd/kubeadm-settings.ts';
import { formatUrlHost, listMembers, type Member } from '../etcd/members.ts';
import type { EnvironmentVariable, Setting } from '../etcd/setting.ts';
import { ALLOWED_NAME_FLAGS } from '../etcd/setting.ts';
import { compareVersions } from '../etcd/versions.ts';
import { isLoopback } from '../pki/ip.ts';
import type { Anchor } from '../pki/types.ts';
import { METRICS_URL } from '../profile/names.ts';
import type { Profile, ProfileHost } from '../profile/schema.ts';
import { getRuntime } from './index.ts';
import type { Layout } from './layout.ts';

export type PeerScheme = 'http' | 'https';

/** By port: the name that a client's certificate must have. */
export type AllowedNames = Profile['ca']['allowedNames'];

/**
 * Every setting of a member, each once. All go into one place, because etcd exits when a setting is both in the
 * environment and on the command line.
 *
 * `initial-cluster-state` keeps its value from the member's first start. That is safe, because etcd reads the
 * `initial-*` settings only while it has no write-ahead log. A member that has lost its log would start empty under its
 * old identity, but a preflight check and the service's start check stop that.
 */
export function buildMemberSettings(
  profile: Profile,
  host: ProfileHost,
  {
    version,
    token,
    layout,
    allowedNames = profile.ca.allowedNames,
    peerScheme = 'https',
    joins = false,
    revocations = [],
    peers,
  }: {
    version: string;
    token: string;
    layout: Layout;
    allowedNames?: AllowedNames;
    /** Scheme of its peer listener: `http` only until its peers can dial with TLS (etcd/peer-tls). */
    peerScheme?: PeerScheme;
    /** Ports that refuse revoked certificates. */
    revocations?: readonly Anchor[];
    /** The member is added to a running cluster, and gets the membership from the other members. */
    joins?: boolean;
    /** The initial cluster, if members are not at the profile's URLs. */
    peers?: readonly Pick<Member, 'name' | 'peerUrl'>[];
  },
): Setting[] {
  const members = listMembers(profile);
  const member = members.find(({ name }) => name === host.name);
  if (member === undefined) throw new RangeError(`${host.name} is not a host of ${profile.name}`);
  // etcd binds to addresses only ("expected IP in URL for binding"). If the address appears late after boot, etcd exits and
  // the service manager restarts it until the address exists.
  const address = formatUrlHost(host.address);
  const { followsKubeadm } = getRuntime(layout);
  const loopbackAddresses = isLoopback(host.address) ? [] : [isIP(host.address) === 6 ? '[::1]' : '127.0.0.1'];
  const addresses = followsKubeadm ? [...loopbackAddresses, address] : [address, ...loopbackAddresses];
  // https comes last: a static pod's manifest takes the last URL for kubeadm's annotation.
  const schemes = profile.etcd.plainHttp ? ['http', 'https'] : ['https'];
  const clientUrls = schemes.flatMap((scheme) => addresses.map((each) => `${scheme}://${each}:${member.clientPort}`));
  return [
    ['name', host.name],
    ['data-dir', layout.dataDir],
    ...(layout.walDir === undefined ? [] : ([['wal-dir', layout.walDir]] as const)),
    ['listen-client-urls', clientUrls.join(',')],
    [
      'advertise-client-urls',
      // Clients that read the member list need a URL with the scheme that they use.
      schemes.map((scheme) => member.clientUrl.replace(/^https/, scheme)).join(','),
    ],
    ['listen-peer-urls', `${peerScheme}://${address}:${member.peerPort}`],
    ['initial-advertise-peer-urls', member.peerUrl.replace(/^https/, peerScheme)],
    ['listen-metrics-urls', getMetricsUrl(profile, host, followsKubeadm)],
    ['initial-cluster', (peers ?? members).map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',')],
    ['initial-cluster-state', joins ? 'existing' : 'new'],
    ['initial-cluster-token', token],
    ['cert-file', layout.certificates.server.cert],
    ['key-file', layout.certificates.server.key],
    ['trusted-ca-file', layout.trust.client],
    ['client-cert-auth', 'true'],
    ['peer-cert-file', layout.certificates.peer.cert],
    ['peer-key-file', layout.certificates.peer.key],
    ['peer-trusted-ca-file', layout.trust.peer],
    ['peer-client-cert-auth', 'true'],
    ...revocations.map((port): Setting => [`${port}-crl-file`, layout.revocations]),
    ...(['client', 'peer'] as const).flatMap((port): Setting[] => {
      const name = allowedNames[port];
      return name === undefined ? [] : [[ALLOWED_NAME_FLAGS[port], name]];
    }),
    ...getDefaultCompaction(profile),
    // Placed near the extraArgs, where a profile that was read back from the members has this setting.
    ...getLoggerSettings(profile, version),
    ...(followsKubeadm ? buildKubeadmSettings(version, profile.etcd.extraArgs) : []),
    ...Object.entries(followsKubeadm ? keepCorruptionCheck(profile.etcd.extraArgs) : profile.etcd.extraArgs)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([flag, value]): Setting => [flag, String(value)]),
  ];
}

/** Like kubeadm, static pods use the loopback address of the same family as their own address. */
function getMetricsUrl({ etcd }: Profile, { address, metricsUrl }: ProfileHost, followsKubeadm: boolean): string {
  const url = (metricsUrl ?? etcd.metricsUrl).replace(/\/$/, '');
  return followsKubeadm && isIP(address) === 6 && url === METRICS_URL ? 'http://[::1]:2381' : url;
}

/** 3.4 logs by capnslog by default, which omits why handshakes fail. zap is the default since 3.5. */
function getLoggerSettings(profile: Profile, version: string): Setting[] {
  const needsZap =
    compareVersions(version, '3.4.0') >= 0 &&
    compareVersions(version, '3.5.0') < 0 &&
    profile.etcd.extraArgs.logger === undefined;
  return needsZap ? [['logger', 'zap']] : [];
}

/** Environment variables that etcd needs besides its settings. */
export function buildEnvironment(goArch: string, version: string): EnvironmentVariable[] {
  const value = getUnsupportedArch(goArch, version);
  if (value === undefined) return [];
  const comment = 'This etcd refuses to start on this architecture without it.';
  return [{ name: 'ETCD_UNSUPPORTED_ARCH', value, comment }];
}
