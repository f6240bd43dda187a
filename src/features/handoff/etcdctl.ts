/** `handoff etcdctl --install`: writes /etc/profile.d/etcdctl.sh on the members, and with --user client files for that user. */

import { posix } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { EXIT, WizardError } from '../../base/errors.ts';
import type { HostFacts } from '../../base/facts.ts';
import { fillScript } from '../../base/fill-script.ts';
import { t } from '../../base/language.ts';
import { sha256 } from '../../base/sha256.ts';
import { formatRetry } from '../../base/suggested-command.ts';
import { listMembers } from '../../etcd/members.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { FileBundle, RemoteFile, Transport } from '../../hosts/transport.ts';
import { LOGIN_NAME } from '../../profile/names.ts';
import type { Profile } from '../../profile/schema.ts';
import { reportDeclined } from '../../runner/confirm.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { Layout } from '../../runtimes/layout.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { Bundle, HandoffOptions } from './check.ts';
import { listEndpoints, recordInstall } from './connect/copies.ts';
import { gatherFileFacts, type Install, installOnHosts, isInstalled } from './install.ts';
import { BUNDLE, bundleFolders, isOurScript, PROFILE_SCRIPT, renderProfileScript } from './render/etcdctl.ts';
import { shareInstall } from './share-install.ts';
import testTemplate from './test-etcdctl.sh';

/** $1 is a login name. Prints its group, and fails for an unknown account. */
const GROUP_SCRIPT = 'id -gn -- "$1" 2>/dev/null';
/**
 * $1 is a login name, or empty for root. Exits with 4 if etcdctl is not installed. Exits with 71 and prints its path if an
 * account other than root can replace it.
 */
const TEST_SCRIPT = fillScript(testTemplate, { PROFILE_SCRIPT });
const EXIT_NOT_INSTALLED = 4;
const EXIT_REPLACEABLE = 71;

interface Account {
  name: string;
  group: string;
}

/** @returns 0, also if the user declined; 1 if etcdctl fails afterwards */
export async function installEtcdctl(
  io: CommandIo,
  profile: Profile,
  profileArg: string,
  bundle: Bundle,
  { user, client, ...access }: HandoffOptions,
): Promise<number> {
  if (user !== undefined && (!LOGIN_NAME.test(user) || user === 'root')) {
    throw new WizardError('usage', t`"${cleanLine(user)}" is not a valid value for --user.`, {
      why:
        user === 'root'
          ? t`root reads the host’s own certificates and needs no bundle.`
          : t`It is not a valid username.`,
      next: [
        formatRetry(`etcd-wizard handoff etcdctl ${profileArg} --install`, {
          '--user': 'pi',
          '--client': client,
          '--bundle': access.bundle,
        }),
      ],
    });
  }
  if (client !== undefined && bundle.credentials === undefined)
    throw new WizardError('state', t`Client ${client} cannot be copied.`, {
      why: t`It is not available: ${bundle.why}`,
      next: bundle.next,
    });
  // Without --client each host uses its own client, whose key never leaves the host.
  const sent = client === undefined ? undefined : bundle;
  const { changed, problems } = await installOnHosts(io, profile, {
    hosts: profile.hosts,
    access,
    question: t`Write these files?`,
    areMembers: true,
    plan: (transport, backup) => planEtcdctlFiles(io, transport, { profile, backup, user, sent }),
    verify: (transport) => testEtcdctl(io, transport, user),
  });
  if (changed === 'declined') return reportDeclined(io);
  const save = async (state: ClusterState) => {
    const issued = await state.issued();
    for (const host of changed) {
      const pem = sent?.credentials?.certPem ?? issued[`${host}/client`]?.certificatePem;
      if (pem === undefined) continue;
      await state.clientLog.add(pem, t`${user} on ${host}`);
      await recordInstall(state, { kind: 'etcdctl', host, user, endpoints: listEndpoints(profile) }, pem);
    }
  };
  const isShared = user === undefined || (await shareInstall(io, profile, profileArg, access, save));
  if (io.flags.json) io.out(formatJsonLine({ changed, problems: problems.map(cleanLine) }));
  return problems.length === 0 && isShared ? EXIT.ok : EXIT.failed;
}

type SentClient = Pick<Bundle, 'client' | 'credentials'>;

interface WantedFiles {
  profile: Profile;
  /** The folder for replaced files, to name it in the changes. */
  backup?: string;
  user: string | undefined;
  /** The client whose files this computer sends. Without one, the host's own client certificate is copied. */
  sent: SentClient | undefined;
}

/**
 * Compares the login script on one member, and with `user` that user's client files, with the wanted ones.
 * @returns the files and folders to write, and a description of the changes
 */
export async function planEtcdctlFiles(
  io: CommandIo,
  transport: Transport,
  { profile, backup, user, sent }: WantedFiles,
): Promise<Install & { facts: HostFacts }> {
  const layout = getLayout(profile, { name: transport.host });
  const account = user === undefined ? undefined : await findAccount(io, transport, user);
  const hostFiles = { ca: layout.trust.client, ...layout.certificates.client };
  // Nested folders, outermost first. The last one holds the user's files.
  const folders = account ? bundleFolders(profile.name, account.name) : [];
  const inUserFolder = (name: string): string => posix.join(folders.at(-1) ?? '/', name);
  const facts = await gatherFileFacts(io, transport, {
    files: [
      PROFILE_SCRIPT,
      hostFiles.ca,
      hostFiles.cert,
      ...folders,
      inUserFolder(BUNDLE.ca),
      inUserFolder(BUNDLE.cert),
    ],
    secrets: [hostFiles.key, ...(account ? [inUserFolder(BUNDLE.key)] : [])],
    etcdctl: true,
  });
  const endpoints = listMembers(profile).map(({ clientUrl }) => clientUrl);
  const script = renderProfileScript(profile.name, { endpoints, version: facts.etcdctl?.version }, hostFiles);
  const install: Install & Pick<FileBundle, 'folders'> & { facts: HostFacts } = {
    facts,
    changes: [],
    folders: [],
    files: [],
  };
  const root = { owner: 'root', group: 'root' };
  const file = { path: PROFILE_SCRIPT, content: Buffer.from(script), mode: 0o644, ...root };
  if (!isInstalled(facts, file, sha256(file.content))) {
    const installedScript = facts.files[PROFILE_SCRIPT];
    const isForeignScript = installedScript !== undefined && !isOurScript(installedScript.content ?? '');
    install.changes.push(
      `${PROFILE_SCRIPT}${isForeignScript ? t`: replaces a file not written by etcd-wizard; backup in ${backup}` : ''}`,
    );
    install.files.push(file);
  }
  if (account === undefined) return install;
  const files = listBundleFiles(
    sent,
    { host: transport.host, cluster: profile.name },
    layout,
    facts,
    account,
    inUserFolder,
  );
  const wantedFolders = folders.map((path) => ({ path, mode: 0o755, ...root }));
  // Of the folders, only the innermost one is closed to other users.
  Object.assign(wantedFolders.at(-1) ?? {}, { mode: 0o750, group: account.group });
  const hasFolders = wantedFolders.every(({ path, mode }) => ((facts.files[path]?.mode ?? 0) & 0o777) === mode);
  if (hasFolders && files.every(({ file: each, sha256 }) => isInstalled(facts, each, sha256))) return install;
  install.changes.push(
    t`${folders.at(-1)}/: ${sent ? t`the client ${sent.client}` : t`a copy of the host’s own client certificate`}, readable only by ${account.name}`,
  );
  install.folders = wantedFolders;
  install.files.push(...files.map((each) => each.file));
  return install;
}

/** The user's three files: those of the client that this computer sends, or else copies of the host's own. */
function listBundleFiles(
  sent: SentClient | undefined,
  { host, cluster }: { host: string; cluster: string },
  layout: Layout,
  facts: HostFacts,
  account: Account,
  inUserFolder: (name: string) => string,
): { file: RemoteFile; sha256: string }[] {
  const ownership = { owner: account.name, group: account.group, mode: 0o600 };
  const toFile = (name: string, pem: string) => ({
    file: { path: inUserFolder(name), content: Buffer.from(pem), ...ownership },
    sha256: sha256(pem),
  });
  if (sent?.credentials) {
    const { caPem, certPem, keyPem } = sent.credentials;
    return [toFile(BUNDLE.ca, caPem), toFile(BUNDLE.cert, certPem), toFile(BUNDLE.key, keyPem)];
  }
  const pair = layout.certificates.client;
  const [ca, cert, key] = [layout.trust.client, pair.cert, pair.key].map((path) => facts.files[path]);
  if (ca?.content === undefined || cert?.content === undefined || key?.sha256 === undefined) {
    throw new WizardError('state', t`The host’s own client certificate is missing.`, {
      host,
      why: t`Looked for ${layout.trust.client}, ${pair.cert} and ${pair.key}.`,
      next: [t`Bring the cluster up first:`, `etcd-wizard replay ${cluster}`],
    });
  }
  // In the wizard's own layout, certificate files are links into the folder ".current". The link's target is copied.
  const resolveLink = (path: string): string =>
    layout.versionedFolder ? posix.join(posix.dirname(path), '.current', posix.basename(path)) : path;
  return [
    toFile(BUNDLE.ca, ca.content),
    toFile(BUNDLE.cert, cert.content),
    {
      file: {
        path: inUserFolder(BUNDLE.key),
        content: { copyOf: resolveLink(pair.key), sha256: key.sha256 },
        ...ownership,
      },
      sha256: key.sha256,
    },
  ];
}

async function findAccount(io: CommandIo, transport: Transport, name: string): Promise<Account> {
  const { code, stdout } = await transport.exec(GROUP_SCRIPT, {
    args: [name],
    signal: io.signal,
    label: t`look up the user`,
  });
  const group = stdout.toString().trim();
  if (code === 0 && group !== '') return { name, group };
  throw new WizardError('bad-input', t`User ${name} does not exist on ${transport.host}.`, {
    host: transport.host,
    next: [t`Set --user to an account that exists on every member.`],
  });
}

/** Runs etcdctl as that user with the environment of a login shell. @returns the error, if any */
async function testEtcdctl(io: CommandIo, transport: Transport, user?: string): Promise<string[]> {
  const account = user ?? 'root';
  const options = {
    args: [user ?? ''],
    privileged: true,
    signal: io.signal,
    timeoutMs: 30_000,
    label: t`test etcdctl`,
  };
  const { code, stdout } = await transport.exec(TEST_SCRIPT, options);
  if (code === EXIT_NOT_INSTALLED) {
    io.err(t`${transport.host}: not checked, etcdctl is not installed (on Debian: apt install etcd-client).`);
    return [];
  }
  if (code === EXIT_REPLACEABLE) {
    const path = cleanLine(stdout.toString().trim());
    io.err(t`${transport.host}: not checked, because an account other than root can replace ${path}.`);
    return [];
  }
  if (code === 0) {
    io.err(t`${transport.host}: checked, "etcdctl endpoint health" works as ${account}.`);
    return [];
  }
  const lastLines = stdout.toString().trim().split('\n').slice(-8);
  io.err(t`${transport.host}: "etcdctl endpoint health" fails as ${account}:`);
  for (const line of lastLines) io.err(cleanLine(`  ${line}`));
  return [`${transport.host}: ${lastLines.join(' ')}`];
}
