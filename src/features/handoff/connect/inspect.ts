/** Compares a copy on its host with what it should be. Changes nothing. */

import { posix } from 'node:path';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { unique } from '../../../base/unique.ts';
import { compareVersions } from '../../../etcd/versions.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import type { RemoteFile, Transport } from '../../../hosts/transport.ts';
import type { CertificateInfo, TlsCredentials } from '../../../pki/types.ts';
import type { PreflightFinding } from '../../../plan/finding.ts';
import { chainsTo } from '../../../plan/leaves.ts';
import type { ClientFiles } from '../../../profile/handoffs.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { planConsumerFiles } from '../consumers.ts';
import { planEtcdctlFiles } from '../etcdctl.ts';
import type { Install } from '../install.ts';
import { BUNDLE, bundleFolders, isOurScript, PROFILE_SCRIPT } from '../render/etcdctl.ts';
import { getInstallPlace } from '../render/places.ts';
import { type Copy, describeCertificate, listEndpoints, listFingerprints, tryInspect } from './copies.ts';
import type { ProgramHost, ProgramInput } from './program.ts';
import { PROGRAMS } from './programs.ts';

export interface Inspection extends ProgramHost {
  copy: Copy;
  transport: Transport;
  install: Pick<Install, 'files' | 'folders'>;
  /** What the program trusts with the CA file that it gets. */
  caFinding: PreflightFinding | undefined;
  /** From the program's `listHostFiles`. */
  hostFiles?: RemoteFile[] | undefined;
  /** The certificate that the host has now, if it is this client's and from this cluster's CA. */
  certificate: CertificateInfo | undefined;
  hasNewCa: boolean;
  hasNewSettings: boolean;
  /** Its files on the host that this cluster has put there. */
  ownFiles: string[];
  /** An installed file names the endpoints. */
  hasSettings: boolean;
  /** The user has removed a copy of `--install`, or put another client's certificate in its place. */
  isGone: boolean;
  /** An earlier release connected it, and this run leaves it without the scripts that printed commands use. */
  lacksHelpers: boolean;
}

/**
 * @param isReissued the plan replaces its certificate, so the content is not known yet
 * @param replacesLeftovers those of an earlier cluster on the same hosts
 * @param needsHelpers also if nothing else changes
 * @param revoked serial numbers
 * @throws WizardError if the host fails, or has files that must not be replaced
 */
export async function inspectCopy(
  run: ClientAccess,
  copy: Copy,
  transport: Transport,
  { isReissued = false, replacesLeftovers = false, needsHelpers = false, revoked = [] as readonly string[] } = {},
): Promise<Inspection> {
  const { io, profile, state } = run;
  const { kind, host, isConnected } = copy;
  const user = kind === 'etcdctl' ? (copy.record?.user ?? getLoginUser(transport)) : undefined;
  const paths = getPaths(profile, copy, user);
  const input = await buildInput(run, copy, paths);
  const credentials = await readCredentials(state, copy, isReissued);
  const settings = PROGRAMS[kind].listSettings(input);
  const main = settings[0]?.path ?? PROFILE_SCRIPT;
  let isLeftover = false;
  const mayReplace = async () => {
    isLeftover = replacesLeftovers && (await namesMember(run, transport, PROGRAMS[kind].settingsPattern ?? main));
    return isLeftover;
  };
  const planning: ReturnType<typeof planConsumerFiles> =
    kind === 'etcdctl'
      ? planEtcdctlFiles(io, transport, { profile, user, sent: credentials && { client: input.client, credentials } })
      : planConsumerFiles(io, transport, {
          profile,
          place: getInstallPlace(kind, profile.name),
          client: credentials && { name: input.client, ...credentials },
          settings,
          services: [kind],
          login: host,
          mayReplace,
        });
  const [planned, found] = await Promise.all([planning, runScript(run, copy, transport)]);
  const { facts, files: differing, folders } = planned;
  const hadSettings = facts.files[main] !== undefined;
  if (kind === 'etcdctl' && hadSettings)
    await assertOwnScript(profile, transport, facts.files[main]?.content, mayReplace);
  const present = describeCertificate(facts.files[paths.cert]?.content);
  const certificate = findOwnCertificate(facts.files[paths.cert]?.content, copy, credentials?.caPem);
  const [ours] = tryInspect(credentials?.certPem);
  // Another computer has issued it. This one has an older certificate, or none after `profile recover`.
  const isNewer =
    certificate && facts.files[paths.key] && !isReissued && certificate.notBefore > (ours?.notBefore ?? 0);
  const keepsPair = isNewer && !revoked.includes(certificate.serial);
  if (credentials && !ours && !isReissued && !keepsPair)
    throw new WizardError('state', t`This computer has no client certificate for ${copy.client}.`);
  const outdated = differing.filter(({ path }) => !keepsPair || (path !== paths.cert && path !== paths.key));
  const helpers = settings.filter(({ isHelper, path }) => isHelper && facts.files[path] === undefined);
  const lacksHelpers = !needsHelpers && helpers.length > 0 && helpers.length === outdated.length;
  const files = lacksHelpers ? [] : outdated;
  const isGone = !isConnected && (copy.client === undefined ? !hadSettings : present?.client !== copy.client);
  const existing = isGone ? [] : files.filter(({ path }) => facts.files[path] !== undefined);
  const trusted = listFingerprints(facts.files[paths.ca]?.content);
  // A disconnect may leave the settings in place.
  const hasCa = copy.client === undefined || facts.files[paths.ca] !== undefined;
  // The CA goes last: by it, an interrupted disconnect still knows whose files these are.
  const certificates = copy.client === undefined ? [] : [paths.key, paths.cert, paths.ca];
  const ownFiles = unique([main, ...settings.map(({ path }) => path), ...certificates]);
  return {
    ownFiles: ownFiles.filter((path) => facts.files[path] !== undefined),
    certificate,
    copy,
    host,
    transport,
    facts,
    found,
    input,
    user,
    install: isConnected ? { files, folders } : { files: existing },
    isNew: isConnected && (!hadSettings || !hasCa || isLeftover),
    isGone,
    lacksHelpers,
    caFinding: isGone ? undefined : planned.caFinding,
    hasSettings: isConnected || hadSettings,
    hasNewCa: trusted.length > 0 && listFingerprints(credentials?.caPem).some((each) => !trusted.includes(each)),
    hasNewSettings: hadSettings && files.some(({ path }) => path === main),
  };
}

function findOwnCertificate(
  pem: string | undefined,
  { client }: Copy,
  caPem: string | undefined,
): CertificateInfo | undefined {
  const [leaf, ...chain] = tryInspect(pem);
  if (leaf === undefined || (leaf.commonName ?? leaf.organization) !== client || leaf.notAfter < Date.now())
    return undefined;
  // During a rotation, the first CA is the one that signs.
  const [ca] = tryInspect(caPem);
  return ca && chainsTo(leaf, ca, chain) ? leaf : undefined;
}

/** The profile may leave the user to ~/.ssh/config. */
const getLoginUser = ({ label }: Transport): string => label.slice(0, label.lastIndexOf('@'));

function getPaths({ name }: Profile, { kind }: Copy, user = ''): ClientFiles {
  if (kind !== 'etcdctl') return getInstallPlace(kind, name).files;
  const at = (file: string) => posix.join(bundleFolders(name, user)[2], file);
  return { ca: at(BUNDLE.ca), cert: at(BUNDLE.cert), key: at(BUNDLE.key) };
}

async function buildInput(run: ClientAccess, { kind, client = '' }: Copy, files: ClientFiles): Promise<ProgramInput> {
  const { profile, state } = run;
  const { resolved } = await state.read();
  const input: ProgramInput = {
    profile,
    profileArg: quote(run.profileName),
    endpoints: listEndpoints(profile),
    client,
    files,
    version: Object.values(resolved?.versions ?? {}).sort(compareVersions)[0],
    packageOnlyHosts: resolved?.packageOnlyHosts,
    isInstalled: true,
  };
  if (kind === 'patroni' && profile.certificates.clients.some((each) => each.commonName === client && each.anonymous))
    input.password = { text: await state.clients.readPassword(client), path: state.clients.getPasswordPath(client) };
  return input;
}

async function readCredentials(
  state: ClusterState,
  { client, isHostsOwn }: Copy,
  isReissued: boolean,
): Promise<Required<TlsCredentials> | undefined> {
  if (client === undefined || (isHostsOwn && !isReissued)) return undefined;
  const credentials = isReissued ? undefined : await state.clients.read(client);
  // Empty text differs from any installed file.
  return credentials ?? { caPem: (await state.cas.readForClients()) ?? '', certPem: '', keyPem: '' };
}

async function runScript({ io, profile }: ClientAccess, { kind, host }: Copy, transport: Transport) {
  const found = new Map<string, string[]>();
  const { script, listArguments } = PROGRAMS[kind];
  if (script === undefined) return found;
  const args = listArguments?.(profile, host) ?? listEndpoints(profile).map((url) => new URL(url).host);
  const label = t`inspect the client`;
  const options = { args, privileged: true, signal: io.signal, timeoutMs: 30_000, label };
  const { code, stdout, stderr } = await transport.exec(script, options);
  // An empty report would pass for a host without data.
  if (code !== 0) throw new WizardError('preflight', t`Could not inspect ${transport.host}.`, { why: `${stderr}` });
  for (const line of stdout.toString().split('\n')) {
    const [key = '', value] = line.split('\t');
    if (value !== undefined) found.set(key, [...(found.get(key) ?? []), value]);
  }
  return found;
}

/** This cluster now has an address of the etcd that those settings were for, so that etcd is gone. */
async function namesMember({ io, profile }: ClientAccess, transport: Transport, pattern: string): Promise<boolean> {
  const endpoints = profile.hosts.flatMap(({ address, dnsNames, clientPort = profile.etcd.clientPort }) =>
    [address.includes(':') ? `[${address}]` : address, ...dnsNames].map((host) => `${host}:${clientPort}`),
  );
  const options = {
    args: [endpoints.join('\n'), pattern],
    privileged: true,
    signal: io.signal,
    label: t`inspect the client`,
  };
  return (await transport.exec('grep -lwF -e "$1" $2', options)).stdout.length > 0;
}

async function assertOwnScript(
  { name }: Profile,
  { host }: Transport,
  text: string | undefined,
  mayReplace: () => Promise<boolean>,
): Promise<void> {
  if (text && isOurScript(text) && (text.includes(`${bundleFolders(name, '')[1]}/`) || (await mayReplace()))) return;
  throw new WizardError('preflight', t`${PROFILE_SCRIPT} was not written for this cluster.`, {
    host,
    next: [t`Move it aside if you no longer need it.`],
  });
}
