/**
 * Installs a client's files on hosts outside of a run, for `handoff KIND --install` and `handoff program --host`.
 * `planConsumerFiles` also compares the files of connected programs in every run (connect/inspect.ts).
 */

import { dirname } from 'node:path/posix';
import { uniq } from 'es-toolkit/array/uniq';
import { upperFirst } from 'es-toolkit/string/upperFirst';
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import type { HostFacts } from '../../base/facts.ts';
import { t } from '../../base/language.ts';
import { sha256 } from '../../base/sha256.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { dialFrom } from '../../health/link.ts';
import type { ConnectHost } from '../../hosts/connect.ts';
import { formatOnHost, type HostLogin, toRootCommands } from '../../hosts/service-commands.ts';
import type { Transport } from '../../hosts/transport.ts';
import { parseCertificates } from '../../pki/certificate.ts';
import { orderChain } from '../../pki/chain-order.ts';
import type { TlsCredentials } from '../../pki/types.ts';
import type { PreflightFinding } from '../../plan/finding.ts';
import { listConsumerHosts } from '../../profile/consumers.ts';
import type { ConsumerKind, Rendered, SettingsFile } from '../../profile/handoffs.ts';
import type { Profile } from '../../profile/schema.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { ClusterState } from '../../state/cluster.ts';
import { type Bundle, checkMembers, checkMetrics, formatMetricsCheck } from './check.ts';
import { listFingerprints } from './connect/copies.ts';
import { gatherFileFacts, type Install, type InstallPrompts, installOnHosts, isInstalled } from './install.ts';
import { findOtherLogin } from './login.ts';
import { buildProgramCa, fetchMissingRoot, formatProgramCa, type ProgramCa } from './program-ca.ts';
import { getInstallPlace, type InstallPlace, listConnectSteps } from './render/places.ts';

export interface InstallResult {
  /** The addresses of the hosts whose files were written. */
  changed: string[] | 'declined';
  /** Every host reaches every member. Also true if the user declined. */
  ok: boolean;
}

interface ConsumerFiles {
  profile: Profile;
  /** The paths, owner and modes of the program's files. */
  place: InstallPlace;
  /** The program keeps its own certificate and key. */
  isCaOnly?: boolean;
}

/** The hosts of a consumer in the profile, and where its files go. @throws WizardError `bad-input` if there are none */
export function locateConsumer(
  profile: Profile,
  profileArg: string,
  kind: ConsumerKind,
): { hosts: ConnectHost[]; place: InstallPlace } {
  const hosts = listConsumerHosts(profile, kind);
  if (hosts.length > 0) return { hosts, place: getInstallPlace(kind, profile.name) };
  throw new WizardError('bad-input', t`The profile lists no ${kind} hosts.`, {
    why: t`--install copies files to the hosts listed under consumers.`,
    next: listConnectSteps(profile, profileArg, kind).map((line) => line.trim()),
  });
}

/**
 * Copies the files after confirmation, then dials every member from each host with them.
 * @param request `bundle` is absent if the program needs no certificate; `kind` names the program in the log of copies
 * @returns the result, and the members that did not answer the check from some host
 */
export async function installFiles(
  io: CommandIo,
  request: ConsumerFiles & {
    kind: string;
    hosts: readonly ConnectHost[];
    bundle: Bundle | undefined;
    settings: Rendered['file'];
    /** The client's password for etcd, if the settings have one. */
    password?: string | undefined;
    /** The `--host` of `handoff program`, which installs the same files again. */
    programHost?: string | undefined;
  },
  access: AccessOptions,
  prompts?: InstallPrompts,
): Promise<InstallResult & { failedMembers: string[] }> {
  const { profile, kind, hosts, bundle, settings, password } = request;
  const credentials = bundle?.credentials;
  if (bundle && credentials === undefined) {
    throw new WizardError('state', t`There is nothing to copy.`, {
      why: upperFirst(bundle.why),
      next: bundle.next,
    });
  }
  const client = credentials && { name: bundle.client, ...credentials };
  if (client && request.place.needsRoot)
    await fetchMissingRoot(profile, new ClusterState(io.paths.state, profile.name), io.signal);
  // If the etcd user has another password now, it is changed after the copy.
  const login = client && password ? await findOtherLogin(io, profile, client.name, password) : undefined;
  const failedMembers: string[] = [];
  const { changed, problems } = await installOnHosts(io, profile, {
    hosts,
    prompts,
    access,
    question: login ? t`Copy these files and change the password of etcd user ${login.user}?` : t`Copy these files?`,
    areMembers: false,
    plan: (transport) => planConsumerFiles(io, transport, { ...request, client, settings: settings ? [settings] : [] }),
    async verify(transport) {
      const fromHost = (url: string) => dialFrom(transport, url);
      const checked = await (credentials
        ? checkMembers(profile, credentials, { fromHost })
        : checkMetrics(profile, fromHost));
      const { total, answered, problems } = checked;
      failedMembers.push(...problems.map(({ name }) => name));
      const lines = credentials
        ? [
            t`Checked from ${transport.host}: ${answered} of ${total} endpoints respond using these files.`,
            ...problems.map(({ name, error }) => `  ${name}: ${error}`),
          ]
        : formatMetricsCheck(transport.host, checked);
      for (const line of lines) io.err(cleanLine(line));
      // These become the `problems` of the installation: the hosts that do not reach every member.
      return total === answered ? [] : [transport.host];
    },
  });
  if (changed === 'declined') io.err(t`Nothing was changed.`);
  else if (credentials && !request.isCaOnly) {
    const { clientLog, clients } = new ClusterState(io.paths.state, profile.name);
    if (password) await clients.replacePassword(bundle.client, password);
    await login?.change();
    for (const { address } of hosts)
      await clientLog.add(credentials.certPem, t`${kind} on ${address}`, request.programHost);
  }
  return { changed, ok: problems.length === 0, failedMembers };
}

interface WantedFiles extends ConsumerFiles {
  client: (Required<TlsCredentials> & { name: string }) | undefined;
  settings: readonly SettingsFile[];
  /** Services whose state the facts should include. */
  services?: string[];
  /** The host's SSH login, for printed commands. */
  login?: HostLogin;
  /** Asked if the CA file on the host is another etcd's. True lets it be replaced. */
  mayReplace?(): Promise<boolean>;
}

/**
 * Compares a program's CA, certificate, key and settings on one host with the wanted ones.
 * @returns the files and folders to write, and a description of the changes
 * @throws WizardError `preflight` without the program's account, or if another etcd's CA is in the way
 */
export async function planConsumerFiles(
  io: CommandIo,
  transport: Transport,
  { profile, place, isCaOnly, client, settings, services = [], login, mayReplace }: WantedFiles,
): Promise<Install & { facts: HostFacts; caFinding?: PreflightFinding | undefined }> {
  const state = new ClusterState(io.paths.state, profile.name);
  const { files, modes, owner, group, account } = place;
  const root = { owner: 'root', group: 'root' };
  const publicSettings = settings.filter(({ isSecret }) => !isSecret);
  const folders = client ? [...place.folders] : [];
  for (const path of uniq(publicSettings.map((each) => dirname(each.path))))
    if (folders.every((each) => each.path !== path)) folders.push({ path, mode: 0o755, ...root });
  if (client && account !== undefined) await assertAccount(io, transport, account);
  const ca: ProgramCa =
    client && place.needsRoot ? await buildProgramCa(state, client.caPem) : { pem: client?.caPem ?? '' };
  const wantedFiles = [
    // The CA file is the first of the list.
    ...(client ? listFiles(place, { ...client, caPem: ca.pem }).slice(0, isCaOnly ? 1 : undefined) : []),
    ...settings.map(({ path, content, isSecret, mode = 0o644 }) => ({
      path,
      content: Buffer.from(content),
      ...(isSecret ? { mode: modes.key, owner, group } : { mode, ...root }),
    })),
  ];
  // Some programs have the certificate in the key's file, which must be inspected only as a secret.
  const paths = [files.ca, files.cert, ...[...folders, ...publicSettings].map(({ path }) => path)];
  const facts = await gatherFileFacts(io, transport, {
    files: paths.filter((path) => path !== files.key),
    secrets: [files.key, ...settings.filter(({ isSecret }) => isSecret).map(({ path }) => path)],
    services,
  });
  const installedCa = facts.files[files.ca]?.content;
  // The file may be another etcd's: a control plane with its own etcd keeps that CA at the same path.
  if (
    client &&
    installedCa !== undefined &&
    !(await isOwnCa(state, client.caPem, installedCa)) &&
    !(await mayReplace?.())
  ) {
    const commands = toRootCommands(facts, [
      `openssl x509 -in ${files.ca} -noout -subject -dates`,
      `mv -i ${files.ca} ${files.ca}.old`,
    ]);
    throw new WizardError('preflight', t`${files.ca} belongs to a different CA.`, {
      host: transport.host,
      why: t`Another application on that host uses it for a different etcd, which would become unreachable.`,
      next: [
        t`Check its subject, and move it aside if it is not needed:`,
        ...commands.map((command) => (login ? formatOnHost(login, [command], facts) : command)),
      ],
    });
  }
  const changedFiles = wantedFiles.filter((file) => !isInstalled(facts, file, sha256(file.content)));
  const changes = changedFiles.flatMap(({ path, mode }) => {
    const text = publicSettings.find((each) => each.path === path)?.content.trimEnd();
    // Only public settings are shown with their content.
    if (text === undefined) return t`${path} (client ${client?.name}, ${mode.toString(8)} ${owner}:${group})`;
    return [`${path}:`, ...text.split('\n').map((line) => `+ ${line}`)];
  });
  const writesCa = changedFiles.some(({ path }) => path === files.ca);
  return {
    facts,
    changes: writesCa ? [...changes, ...formatProgramCa(ca)] : changes,
    caFinding: writesCa ? ca.finding : undefined,
    // Existing folders keep their owner and mode.
    folders: folders.filter(({ path }) => facts.files[path] === undefined),
    files: changedFiles,
  };
}

/** The CA file, then the certificate and the key, which share one file for some programs. */
function listFiles({ files, modes, owner, group }: InstallPlace, { caPem, certPem, keyPem }: Required<TlsCredentials>) {
  const file = (path: string, text: string, mode: number) => ({ path, content: Buffer.from(text), mode, owner, group });
  const pair =
    files.cert === files.key
      ? [file(files.key, `${certPem}${keyPem}`, modes.key)]
      : [file(files.cert, certPem, modes.certificate), file(files.key, keyPem, modes.key)];
  return [file(files.ca, caPem, modes.certificate), ...pair];
}

/** Fingerprints or key IDs of the CAs that this computer's records name: as installed for a client, as replaced, or as an issuer. */
async function listRecordedCas({ cas, clientLog, installedClients }: ClusterState): Promise<string[]> {
  const installed = (await installedClients.read()).flatMap((record) => record.cas ?? []);
  const replaced = [...(await cas.former()), (await cas.rotation())?.cas.client?.from.certificatePem];
  const issuers = (await clientLog.read()).flatMap(({ issuerKeyId }) => issuerKeyId ?? []);
  return [...installed, ...replaced.flatMap((pem) => listFingerprints(pem)), ...issuers];
}

/**
 * Whether a CA file has only CAs of this cluster, present or past, and their parents.
 *
 * A client's CA file is replaced only if this computer's records name its CAs, because another etcd's CA in it would be lost.
 */
async function isOwnCa(state: ClusterState, caPem: string, installedPem: string): Promise<boolean> {
  const ownIds = [...listFingerprints(caPem), ...(await listRecordedCas(state))];
  try {
    const installedCas = parseCertificates(installedPem);
    const ownCas = installedCas.filter(
      ({ info }) => ownIds.includes(info.fingerprint) || ownIds.includes(info.subjectKeyId ?? ''),
    );
    const chains = ownCas.flatMap((ca) => [ca, ...orderChain(ca, installedCas, Date.now()).chain]);
    return installedCas.every(({ info }) => chains.some((each) => each.info.fingerprint === info.fingerprint));
  } catch {
    return false;
  }
}

async function assertAccount(io: CommandIo, transport: Transport, account: string): Promise<void> {
  const { code } = await transport.exec('id -- "$1" >/dev/null 2>&1', {
    args: [account],
    signal: io.signal,
    label: t`look up the account`,
  });
  if (code === 0) return;
  throw new WizardError('preflight', t`The account ${account} does not exist.`, {
    host: transport.host,
    why: t`The client reads its certificate files as that user.`,
    next: [t`Install it first, or copy the files manually for the user that it runs as.`],
  });
}
