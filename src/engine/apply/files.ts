/** The `files` action: writes certificates, keys, configuration and unit of one host in one round trip. */

import { dirname } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { sha256 } from '../../base/sha256.ts';
import { putBundle } from '../../hosts/bundle.ts';
import type { FileBundle, RemoteFile } from '../../hosts/transport.ts';
import { writeCrl } from '../../pki/crl-writer.ts';
import type { Anchor } from '../../pki/types.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import type { ActionOf, Content, FileChange } from '../../plan/types.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { ApplyContext } from '../options.ts';
import { getBackupFolder, getTransport } from './context.ts';
import CORRECT_MODES from './correct-modes.sh';
import { hurryStop } from './hurry-stop.ts';
import { buildPostWriteScript } from './post-write.ts';
import { runScript } from './run-script.ts';

type FilesAction = ActionOf<'files'>;

/** etcd transfers its leadership and closes its database. The unit allows a minute for that. */
const STOP_TIMEOUT_MS = 90_000;

/**
 * Whether the content is a CA bundle or a CRL that takes full effect only with the member's next start. Members that
 * etcd-wizard did not set up keep their own CA files, which are written as `text`.
 */
const isTrust = (content: Content): boolean =>
  content.kind === 'trust' ||
  (content.kind === 'revocations' && content.closesConnections === true) ||
  (content.kind === 'text' && content.text.startsWith('-----BEGIN CERTIFICATE-----'));

export const needsCa = ({ files }: FilesAction): boolean =>
  files.some(({ content, change }) => content.kind === 'certificate' && change !== 'mode');

/** Issues missing certificates, writes every file of the host atomically and records the new certificates. */
export async function putFiles(context: ApplyContext, action: FilesAction): Promise<void> {
  const transport = getTransport(context, action.host);
  const issued = needsCa(action) ? await (await context.authority()).issue(action.leaves) : [];
  const { ca } = await context.state.read();
  const revocations = await renderRevocations(context, action);

  const getTrustedPem = (anchor: Anchor): string => {
    const trustedCa = ca[anchor];
    if (trustedCa === undefined) throw new WizardError('bug', t`${context.profile.name} has no CA to write.`);
    return trustedCa.certificatePem;
  };
  const renderContent = (content: Content): RemoteFile['content'] => {
    switch (content.kind) {
      case 'text':
        return Buffer.from(content.text);
      case 'trust':
        return Buffer.from(getTrustedPem(content.anchor));
      case 'revocations':
        return revocations;
      case 'imported-certificate':
        return Buffer.from(content.certificatePem);
      case 'pending-key':
        // The key was created on the host for a CSR, and is copied there.
        return { copyOf: content.from, sha256: content.sha256 };
      case 'certificate':
      case 'key': {
        const leaf = issued.find(({ spec }) => spec.id === content.leaf);
        if (!leaf) throw new WizardError('bug', t`No certificate ${content.leaf} was issued for ${action.host}.`);
        return Buffer.from(content.kind === 'key' ? leaf.keyPem : leaf.certificatePem);
      }
    }
  };
  const layout = getLayout(context.profile, { name: action.host, init: action.init });
  const writtenFiles = action.files.filter((file) => file.change !== 'mode');
  const toRemoteFile = (file: FileChange): RemoteFile => ({
    // The kubelet would start the manifest at once, so it is written outside the kubelet's folder until the member is
    // started.
    path: file.path === layout.confFile ? (layout.stagedConfFile ?? file.path) : file.path,
    content: renderContent(file.content),
    mode: file.mode,
    owner: file.owner,
    group: file.group,
  });
  // Versioned files go into a new folder that becomes active as a whole.
  const isVersioned = (file: FileChange) =>
    action.versioned !== undefined && dirname(file.path) === action.versioned.folder;
  const backupFolder = getBackupFolder(context);
  const bundle: FileBundle = {
    folders: action.folders,
    files: writtenFiles.filter((file) => !isVersioned(file)).map(toRemoteFile),
    versioned:
      action.versioned && writtenFiles.some(isVersioned)
        ? [{ ...action.versioned, version: context.stamp, files: writtenFiles.filter(isVersioned).map(toRemoteFile) }]
        : [],
    remove: [
      ...writtenFiles.flatMap(({ content }) => (content.kind === 'pending-key' ? [content.from] : [])),
      ...(action.expiredKeys ?? []),
    ],
    // An embedded cluster needs no backups, service manager or root.
    backupFolder: context.embedded ? undefined : backupFolder,
    afterScript: context.embedded === undefined ? buildPostWriteScript(layout, action, backupFolder) : undefined,
  };
  context.touched.add(action.host);
  // Certificates from an external CA may differ from their CSR in ways that the user has accepted. They are recorded
  // before they are written, so that an interruption does not lead to a new CSR.
  const imported = listImported(writtenFiles);
  if (Object.keys(imported).length > 0) await context.state.saveIssued(imported);
  // New trusted CAs are recorded first, too: the member reads them only at its next start, which an interruption may
  // prevent. A file that changes for no reason of its own has the same CAs as before, and is only rewritten with its
  // versioned folder.
  const replacesTrust = writtenFiles.some(
    ({ content, change, reason, needsRestart }) => needsRestart || (isTrust(content) && change === 'replace' && reason),
  );
  if (replacesTrust) await context.state.saveUnreadTrust(action.host, true);
  // The member is stopped as late as possible, when everything is signed and ready to be sent.
  if (action.whileStopped) {
    await hurryStop(context, action.host);
    await context.service.stop(transport, { timeoutMs: STOP_TIMEOUT_MS, signal: context.signal });
  }
  const hasWrites = bundle.folders.length + bundle.files.length + bundle.versioned.length > 0;
  if (hasWrites || action.enable) {
    await putBundle(transport, bundle, { privileged: context.embedded === undefined, signal: context.signal });
  }
  await correctModes(context, action);
  // The CSRs of the imported certificates are no longer open.
  await context.state.requests.archive(Object.keys(imported), context);
  // The peer certificate and key stay in memory, to verify the peer port. That key is never stored on this computer.
  for (const { spec, certificatePem: certPem, keyPem } of issued) {
    const caPem = ca[spec.anchor]?.certificatePem;
    if (spec.role === 'peer' && caPem) context.peerCredentials.set(action.host, { caPem, certPem, keyPem });
  }
  // The checksum identifies the key without reading it again.
  const records = issued.map(({ spec, certificatePem, keyPem }) => [
    spec.id,
    { certificatePem, keySha256: sha256(keyPem) },
  ]);
  if (records.length > 0) await context.state.saveIssued(Object.fromEntries(records));
}

async function renderRevocations({ profile }: ApplyContext, { files }: FilesAction): Promise<Buffer> {
  const [list] = files.flatMap(({ content }) => (content.kind === 'revocations' ? content : []));
  if (list === undefined) return Buffer.of();
  return writeCrl(`${profile.name} revoked certificates`, list.revoked);
}

/** Records of certificates from an external CA, with the checksums of the keys that were created for their CSRs. */
function listImported(files: readonly FileChange[]): ControllerState['issued'] {
  const keyChecksums = new Map(
    files.flatMap(({ content }) => (content.kind === 'pending-key' ? [[content.leaf, content.sha256] as const] : [])),
  );
  return Object.fromEntries(
    files.flatMap(({ content }) => {
      if (content.kind !== 'imported-certificate') return [];
      const { leaf, certificatePem } = content;
      return [[leaf, { certificatePem, keySha256: keyChecksums.get(leaf) ?? '', imported: true as const }]];
    }),
  );
}

async function correctModes(context: ApplyContext, action: FilesAction): Promise<void> {
  const wrongFiles = action.files.filter((file) => file.change === 'mode');
  if (wrongFiles.length === 0) return;
  const input = wrongFiles
    .map((file) => `${file.mode.toString(8)}\t${file.owner ?? '-'}\t${file.group ?? '-'}\t${file.path}\n`)
    .join('');
  await runScript(context, action.host, CORRECT_MODES, {
    input: Buffer.from(input),
    step: 'files',
    what: t`permissions and ownership could not be fixed`,
  });
}
