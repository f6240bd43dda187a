/** Finds the client files that a hand-off names, and tests them against the members. */

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { join, resolve } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { listMembers, type Member } from '../../etcd/members.ts';
import { listOpenMetrics } from '../../etcd/metrics.ts';
import { compareVersions } from '../../etcd/versions.ts';
import { type Dial, openTcp, parseAddress, readFirstBytes, TIMEOUTS } from '../../etcd-client/connect.ts';
import type { EndpointError } from '../../etcd-client/failure.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { Link } from '../../health/link.ts';
import { readTarget } from '../../health/target.ts';
import { resolveAddresses } from '../../hosts/resolve.ts';
import { stripBrackets } from '../../pki/hostname.ts';
import type { TlsCredentials } from '../../pki/types.ts';
import { listClientsByRights } from '../../profile/client-access.ts';
import { type ClientFiles, type HandoffKind, OWN_CLIENT } from '../../profile/handoffs.ts';
import type { Profile } from '../../profile/schema.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { SshTunnels } from '../../runner/ssh-tunnels.ts';
import { ClusterState } from '../../state/cluster.ts';
import { adviseOnMissingClient } from '../../state/missing-client.ts';

/** Each kind uses a subset. */
export interface HandoffOptions extends AccessOptions {
  format: string;
  client?: string;
  bundle?: string;
  check: boolean;
  install?: boolean;
  hosts?: string;
  /** Hosts, or all of them. */
  disconnect?: string | true;
  podNetworkCidr?: string | undefined;
  controlPlaneEndpoint?: string | undefined;
  dryRun?: boolean;
  user?: string;
  member?: string;
  ptr?: boolean;
  installHosts?: boolean;
  remove?: boolean;
}

export interface Bundle {
  client: string;
  /** The paths once the files exist. */
  files: ClientFiles;
  /** Absent if the files do not exist. */
  credentials?: Required<TlsCredentials>;
  /** Why they do not exist, as a sentence, and what makes them. */
  why: string;
  next: string[];
}

/**
 * Picks the client: the one named by --client, else the consumer's own, else the first whose files exist.
 * @param profileArg the profile as typed by the user, quoted
 * @throws WizardError `bad-input` for a client that is not in the profile, and for unusable files
 */
export async function findBundle(
  io: CommandIo,
  profile: Profile,
  profileArg: string,
  kind: HandoffKind,
  { client: named, bundle: folder }: HandoffOptions,
): Promise<Bundle> {
  const state = new ClusterState(io.paths.state, profile.name);
  const known = listClientsByRights(profile).map(({ commonName }) => commonName);
  if (named !== undefined && !known.includes(named)) {
    throw new WizardError('bad-input', t`${profile.name} has no client "${named}".`, {
      why: t`Its clients: ${known.join(', ') || t`none`}.`,
      next: [t`Add it under certificates.clients in the profile, run a replay, then run this again.`],
    });
  }
  // File names of `certs export`.
  const filesOf = (client: string): ClientFiles => {
    if (folder === undefined) return state.clients.paths(client);
    const at = (name: string) => join(resolve(folder), name);
    return { ca: at('ca.pem'), cert: at(`${client}.pem`), key: at(`${client}-key.pem`) };
  };
  const own = kind === 'etcdctl' || kind === 'dns' ? undefined : OWN_CLIENT[kind];
  const wanted = named !== undefined ? [named] : own && known.includes(own) ? [own, ...known] : known;
  const found = wanted.find((each) => existsSync(filesOf(each).cert));
  const client = found ?? wanted[0] ?? 'root';
  const files = filesOf(client);
  return {
    client,
    files,
    credentials: found === undefined ? undefined : await readFiles(profile, files),
    why: t`the certificate for client ${client} is not on this computer (${files.cert}).`,
    next:
      folder === undefined
        ? (await adviseOnMissingClient(profile, state, profileArg)).next
        : [`etcd-wizard certs export ${profileArg} --client ${quote(client)} --out ${quote(folder)}`],
  };
}

/** Reads and checks the files as `health --cacert --cert --key` does. @throws WizardError `bad-input` */
async function readFiles(profile: Profile, { ca, cert, key }: ClientFiles): Promise<Required<TlsCredentials>> {
  const endpoints = listMembers(profile).map(({ clientUrl }) => clientUrl);
  const { credentials } = await readTarget({ endpoints: endpoints.join(','), cacert: ca, cert, key }, {});
  const { caPem, certPem, keyPem } = credentials as Required<TlsCredentials>;
  return { caPem: dropKeys(caPem), certPem: dropKeys(certPem), keyPem };
}

/** This machine keeps a client's key and certificate in one file. On hosts, other users may read the certificate's file. */
const dropKeys = (pem: string): string =>
  pem.replaceAll(/-----BEGIN ([A-Z ]*PRIVATE KEY)-----.*?-----END \1-----\s*/gs, '');

export interface CheckResult {
  total: number;
  answered: number;
  problems: { name: string; error: string }[];
  /** Members reached only through their host's SSH connection. */
  viaSsh: string[];
  /** Of the oldest member that answered. */
  version?: string;
  /** Names in the endpoints that this machine cannot resolve: the hosts know them, so that the check goes through SSH. */
  unknownNames?: string[];
}

/** How members are dialled: from this machine or a host, and the fallback without a direct route. */
export interface MemberDialers {
  from?: (url: string) => Dial;
  fallback?: (member: Member) => Dial;
}

/** Dials every member's client port. Failures are part of the result. */
export async function checkMembers(
  profile: Profile,
  credentials: Required<TlsCredentials>,
  { from, fallback }: MemberDialers,
): Promise<CheckResult> {
  const samples = await Promise.all(
    listMembers(profile).map(async (member) => {
      const { name, clientUrl: url } = member;
      const link = new Link({ name, url }, credentials, { dial: from?.(url), fallback: fallback?.(member) });
      return link.sample().finally(() => link.close());
    }),
  );
  return {
    total: samples.length,
    answered: samples.filter(({ error }) => error === undefined).length,
    problems: samples.flatMap(({ endpoint: { name }, error, healthy, complaint }) => {
      if (error !== undefined) return [{ name, error }];
      return healthy ? [] : [{ name, error: complaint ?? t`it responds but is unhealthy` }];
    }),
    viaSsh: samples.flatMap(({ endpoint: { name }, viaSsh }) => (viaSsh ? [name] : [])),
    version: samples.flatMap(({ version }) => version ?? []).sort(compareVersions)[0],
  };
}

/** Reads the metrics that need no certificate. */
export async function checkMetrics(profile: Profile, from?: (url: string) => Dial): Promise<CheckResult> {
  const metrics = listOpenMetrics(profile);
  const problems = await Promise.all(
    metrics.map(async ({ name, target }) => {
      const url = `http://${target}`;
      try {
        const socket = await openTcp(parseAddress(url), TIMEOUTS, from?.(url));
        const request = `GET /metrics HTTP/1.0\r\nHost: ${target}\r\n\r\n`;
        const { received } = await readFirstBytes(socket, request, TIMEOUTS.request);
        return /^HTTP\/1\.\d 200 /.test(received.toString('latin1'))
          ? []
          : [{ name, error: t`no metrics found at ${url}` }];
      } catch (error) {
        return [{ name, error: (error as EndpointError).message }];
      }
    }),
  );
  const { length: total } = metrics;
  return { total, answered: total - problems.flat().length, problems: problems.flat(), viaSsh: [] };
}

/** @param place where it was checked from */
export const formatMetricsCheck = (place: string, { answered, total, problems }: CheckResult): string[] => [
  t`Checked from ${place}: ${answered} of ${total} members serve metrics.`,
  ...problems.map(({ name, error }) => `  ${name}: ${error}`),
];

/** Dials from this machine. Without a route it tunnels through the host's SSH connection, without prompts. */
export async function checkFromController(
  io: CommandIo,
  profile: Profile,
  credentials: Required<TlsCredentials>,
): Promise<CheckResult> {
  const tunnels = new SshTunnels(io, profile);
  const fallback = (member: Member) => tunnels.dialer(member);
  const [checked, unknownNames] = await Promise.all([
    checkMembers(profile, credentials, { fallback }).finally(() => tunnels.close()),
    listUnknownNames(profile),
  ]);
  return { ...checked, ...(unknownNames.length > 0 && { unknownNames }) };
}

async function listUnknownNames(profile: Profile): Promise<string[]> {
  const names = listMembers(profile).map(({ clientUrl }) => stripBrackets(new URL(clientUrl).hostname));
  const found = await Promise.all(
    names.map(async (name) => (isIP(name) === 0 && (await resolveAddresses(name)).length === 0 ? [name] : [])),
  );
  return found.flat();
}
