/**
 * Inspects a copy, which is one client's files on one host, and determines which files have to be written. Changes nothing.
 */

import { posix } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { compareVersions } from '../../../etcd/versions.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import type { RemoteFile, Transport } from '../../../hosts/transport.ts';
import type { CertificateInfo, TlsCredentials } from '../../../pki/types.ts';
import type { PreflightFinding } from '../../../plan/finding.ts';
import { chainsTo } from '../../../plan/leaves.ts';
import type { ClientFiles, SettingsFile } from '../../../profile/handoffs.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { planConsumerFiles } from '../consumers.ts';
import { planEtcdctlFiles } from '../etcdctl.ts';
import type { Install } from '../install.ts';
import { BUNDLE, bundleFolders, isOurScript, PROFILE_SCRIPT } from '../render/etcdctl.ts';
import { getInstallPlace } from '../render/places.ts';
import { type Copy, describeCertificate, listEndpoints, listFingerprints, tryInspect } from './copies.ts';
import { hasLogin } from './password.ts';
import type { ProgramHost, ProgramInput } from './program.ts';
import { PROGRAMS } from './programs.ts';

export interface Inspection extends ProgramHost {
  copy: Copy;
  transport: Transport;
  /** The files and folders that have to be written. */
  install: Pick<Install, 'files' | 'folders'>;
  /** A note about the root CA in the file that the program gets, or a warning that it is missing. */
  caFinding: PreflightFinding | undefined;
  /** Files that only this host gets, from the program's `listHostFiles`. */
  hostFiles?: RemoteFile[] | undefined;
  /** The certificate that the host has now, if it is this client's and from this cluster's CA. */
  certificate: CertificateInfo | undefined;
  /** The PEM of `certificate`, if that stays because it is newer than this computer's. */
  keptCertificate: string | undefined;
  /** The host has a CA file, and it gains a CA. */
  hasNewCa: boolean;
  /** The host has the program's settings file, and it changes. */
  hasNewSettings: boolean;
  /** The paths of the files on the host that this cluster has put there. */
  ownFiles: string[];
  /** An installed file names the endpoints. */
  hasSettings: boolean;
  /** The user has removed a copy of `--install`, or put another client's certificate in its place. */
  wasRemovedByUser: boolean;
  /** An earlier release connected the program without its helper scripts, and this run does not add them. */
  lacksHelpers: boolean;
}

interface InspectOptions {
  /** The plan replaces the client's certificate, so its content is not known yet. */
  isReissued?: boolean;
  /** Files that an earlier cluster on the same hosts has left may be replaced. */
  replacesLeftovers?: boolean;
  /** Missing helper scripts are installed even if nothing else changes. */
  needsHelpers?: boolean;
  /** The serial numbers of revoked certificates. */
  revoked?: readonly string[];
  /** For a program that logs in to etcd. */
  password?: string | undefined;
}

/** @throws WizardError if the host fails, or has files that must not be replaced */
export async function inspectCopy(
  run: ClientAccess,
  copy: Copy,
  transport: Transport,
  { isReissued = false, replacesLeftovers = false, needsHelpers = false, revoked = [], password }: InspectOptions = {},
): Promise<Inspection> {
  const { profile, state } = run;
  // A connected copy's host is in the profile, and gets all of its files. Any other copy is from `--install`, and only
  // its existing files are updated.
  const { kind, host, isConnected } = copy;
  const user = kind === 'etcdctl' ? (copy.record?.user ?? getLoginUser(transport)) : undefined;
  const paths = getPaths(profile, copy, user);
  const input = await buildInput(run, copy, paths, password);
  const credentials = await readCredentials(state, copy, isReissued);
  const settings = PROGRAMS[kind].listSettings(input);
  // etcdctl lists no settings file: its settings are in the script that login shells read.
  const settingsPath = settings[0]?.path ?? PROFILE_SCRIPT;
  // Becomes true if the host's files turn out to be from an earlier cluster at the same addresses.
  let isLeftover = false;
  const mayReplace = async () => {
    isLeftover =
      replacesLeftovers && (await namesMember(run, transport, PROGRAMS[kind].settingsPattern ?? settingsPath));
    return isLeftover;
  };
  const [planned, scriptOutput] = await Promise.all([
    compareFiles(run, copy, transport, { user, client: input.client, credentials, settings, mayReplace }),
    runScript(run, copy, transport),
  ]);
  const { facts, folders } = planned;
  const exists = (path: string) => facts.files[path] !== undefined;
  const hadSettings = exists(settingsPath);
  if (kind === 'etcdctl' && hadSettings)
    await assertOwnScript(profile, transport, facts.files[settingsPath]?.content, mayReplace);

  const installedPem = facts.files[paths.cert]?.content;
  const certificate = findOwnCertificate(installedPem, copy, credentials?.caPem);
  const [localCertificate] = tryInspect(credentials?.certPem);
  // The pair is the certificate and its key.
  const keepsInstalledPair =
    !isReissued && exists(paths.key) && isBetterCertificate(certificate, localCertificate, revoked);
  if (credentials && !localCertificate && !isReissued && !keepsInstalledPair)
    throw new WizardError('state', t`This computer has no client certificate for ${copy.client}.`);
  const outdatedFiles = planned.files.filter(
    ({ path }) => !keepsInstalledPair || (path !== paths.cert && path !== paths.key),
  );

  // Missing helper scripts alone are no reason to change a host.
  const missingHelpers = settings.filter(({ isHelper, path }) => isHelper && !exists(path));
  const lacksHelpers = !needsHelpers && missingHelpers.length > 0 && missingHelpers.length === outdatedFiles.length;
  const files = lacksHelpers ? [] : outdatedFiles;

  const wasRemovedByUser = !isConnected && isRemovedByUser(copy, installedPem, hadSettings);
  const existingFiles = wasRemovedByUser ? [] : files.filter(({ path }) => exists(path));
  // A disconnect may leave the settings in place, so the CA file has to be there as well.
  const wasConnected = hadSettings && (copy.client === undefined || exists(paths.ca));
  // The CA comes last, because an interrupted disconnect recognizes the files as this cluster's by it.
  const tlsPaths = copy.client === undefined ? [] : [paths.key, paths.cert, paths.ca];
  return {
    ownFiles: uniq([settingsPath, ...settings.map(({ path }) => path), ...tlsPaths]).filter(exists),
    certificate,
    keptCertificate: keepsInstalledPair ? installedPem : undefined,
    copy,
    host,
    transport,
    facts,
    scriptOutput,
    input,
    user,
    install: isConnected ? { files, folders } : { files: existingFiles },
    isNew: isConnected && (!wasConnected || isLeftover),
    wasRemovedByUser,
    lacksHelpers,
    caFinding: wasRemovedByUser ? undefined : planned.caFinding,
    hasSettings: isConnected || hadSettings,
    hasNewCa: gainsCa(facts.files[paths.ca]?.content, credentials?.caPem),
    hasNewSettings: hadSettings && files.some(({ path }) => path === settingsPath),
  };
}

interface WantedFiles {
  /** The account that uses etcdctl. */
  user: string | undefined;
  client: string;
  credentials: Required<TlsCredentials> | undefined;
  settings: readonly SettingsFile[];
  /** Asked if the files of another etcd are in the way. */
  mayReplace(): Promise<boolean>;
}

/**
 * Reads the copy's files on its host.
 * @returns the host's facts, and the files that differ from the wanted ones
 */
function compareFiles(
  { io, profile }: ClientAccess,
  { kind, host }: Copy,
  transport: Transport,
  { user, client, credentials, settings, mayReplace }: WantedFiles,
): ReturnType<typeof planConsumerFiles> {
  if (kind === 'etcdctl')
    return planEtcdctlFiles(io, transport, { profile, user, sent: credentials && { client, credentials } });
  return planConsumerFiles(io, transport, {
    profile,
    place: getInstallPlace(kind, profile.name),
    client: credentials && { name: client, ...credentials },
    settings,
    services: [kind],
    login: host,
    mayReplace,
  });
}

/**
 * Whether the host's certificate should stay, because another computer has issued it. This computer then has an older one, or
 * none after `profile recover`.
 */
function isBetterCertificate(
  installed: CertificateInfo | undefined,
  local: CertificateInfo | undefined,
  revoked: readonly string[],
): boolean {
  if (installed === undefined || revoked.includes(installed.serial)) return false;
  return installed.notBefore > (local?.notBefore ?? 0);
}

/** A copy is recognized by its client's certificate, or by its settings if it needs no certificate. */
function isRemovedByUser({ client }: Copy, installedPem: string | undefined, hasSettings: boolean): boolean {
  if (client === undefined) return !hasSettings;
  return describeCertificate(installedPem)?.client !== client;
}

function gainsCa(installedPem: string | undefined, wantedPem: string | undefined): boolean {
  const installedCas = listFingerprints(installedPem);
  return installedCas.length > 0 && listFingerprints(wantedPem).some((ca) => !installedCas.includes(ca));
}

/** @returns the installed certificate if it is this client's, has not expired, and comes from the cluster's signing CA */
function findOwnCertificate(
  pem: string | undefined,
  { client }: Copy,
  caPem: string | undefined,
): CertificateInfo | undefined {
  const [leaf, ...chain] = tryInspect(pem);
  // An anonymous client's certificate has the client's name as its organization.
  if (leaf === undefined || (leaf.commonName ?? leaf.organization) !== client || leaf.notAfter < Date.now())
    return undefined;
  // During a rotation, the first CA is the one that signs.
  const [ca] = tryInspect(caPem);
  return ca && chainsTo(leaf, ca, chain) ? leaf : undefined;
}

/** Reads the user from the connection's label, because the profile may leave the user to ~/.ssh/config. */
export const getLoginUser = ({ label }: Transport): string => label.slice(0, label.lastIndexOf('@'));

export function getPaths({ name }: Profile, { kind }: Copy, user = ''): ClientFiles {
  if (kind !== 'etcdctl') return getInstallPlace(kind, name).files;
  // The third folder is the user's own.
  const inUserFolder = (file: string) => posix.join(bundleFolders(name, user)[2], file);
  return { ca: inUserFolder(BUNDLE.ca), cert: inUserFolder(BUNDLE.cert), key: inUserFolder(BUNDLE.key) };
}

async function buildInput(
  run: ClientAccess,
  { kind, client = '' }: Copy,
  files: ClientFiles,
  password: string | undefined,
): Promise<ProgramInput> {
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
  if (hasLogin(profile, kind, client)) input.password = { text: password, path: state.clients.getPasswordPath(client) };
  return input;
}

async function readCredentials(
  state: ClusterState,
  { client, isHostsOwn }: Copy,
  isReissued: boolean,
): Promise<Required<TlsCredentials> | undefined> {
  if (client === undefined || (isHostsOwn && !isReissued)) return undefined;
  const credentials = isReissued ? undefined : await state.clients.read(client);
  // Empty text stands for a certificate that is not known yet. It differs from any installed file.
  return credentials ?? { caPem: (await state.cas.readForClients()) ?? '', certPem: '', keyPem: '' };
}

/**
 * Runs the program's own inspection script.
 * @returns the values that it printed, by key
 */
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

/**
 * Whether a settings file that matches the shell pattern names one of this cluster's endpoints. If the file is another etcd's,
 * that etcd is gone, because this cluster has its address now.
 */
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
  // The script is this cluster's if it names this cluster's folder, which is the second of `bundleFolders`.
  if (text && isOurScript(text) && (text.includes(`${bundleFolders(name, '')[1]}/`) || (await mayReplace()))) return;
  throw new WizardError('preflight', t`${PROFILE_SCRIPT} was not written for this cluster.`, {
    host,
    next: [t`Move it aside if you no longer need it.`],
  });
}
