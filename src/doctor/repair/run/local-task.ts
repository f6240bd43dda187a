/**
 * Runs a repair's task on this computer. Its operations are done in Node, so openssl and etcdctl need not be installed.
 */

import type { KeyObject } from 'node:crypto';
import { constants } from 'node:fs';
import { copyFile, mkdir, realpath, rename, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { pause } from '../../../base/parallel.ts';
import { readRegularFile, readUtf8 } from '../../../base/regular-file.ts';
import type { MemberState } from '../../../etcd/member-state.ts';
import type { Link } from '../../../health/link.ts';
import { readMemberState } from '../../../health/member-state.ts';
import { withLinks } from '../../../health/wait.ts';
import { createLocalTransport } from '../../../hosts/local.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { createKeyPair, exportPrivateKey } from '../../../pki/keys.ts';
import { readPrivateKey } from '../../../pki/private-key.ts';
import { writeAtomic } from '../../../state/files.ts';
import { applyEdits } from '../../client/apply-edits.ts';
import type { ClientEvidence } from '../../evidence.ts';
import { readLocalClientFiles } from '../../gather/client.ts';
import { CLIENT } from '../../queries.ts';
import type { CaKeyFile } from '../plan/certificates.ts';
import { type FileUndo, type Operation, OUTDATED, type Task } from '../plan/task.ts';
import type { TaskResult } from './host-task.ts';
import { createRequest, renewCa, signRequest } from './signing.ts';
import { findCertificateProblem } from './verify.ts';

export interface LocalTaskOptions {
  /** The work files so far, by name: intermediate results such as signing requests. The task's results are added. */
  files: Map<string, Buffer>;
  openKey(key: CaKeyFile): Promise<KeyObject>;
  client: ClientEvidence | undefined;
  /** By member name. */
  transports: ReadonlyMap<string, Transport>;
  /** The cluster's time, in epoch milliseconds. */
  now: number;
  signal: AbortSignal;
}

const POLL_INTERVAL_MS = 1000;

export async function runLocalTask({ operations = [] }: Task, options: LocalTaskOptions): Promise<TaskResult> {
  for (const operation of operations) {
    const failure = await perform(operation, options);
    if (failure !== undefined) return failure;
  }
  return { status: 0, output: [] };
}

/** @returns undefined if it has succeeded */
async function perform(operation: Operation, options: LocalTaskOptions): Promise<TaskResult | undefined> {
  const { files, openKey, now } = options;
  const read = (file: string): string => files.get(file)?.toString() ?? '';
  const write = (file: string, text: string): undefined => void files.set(file, Buffer.from(text));
  switch (operation.kind) {
    case 'text':
      return write(operation.file, operation.text);
    case 'join':
      return write(operation.file, operation.parts.map(read).join(''));
    case 'request': {
      const { file, issuance, keyFile } = operation;
      const key = readPrivateKey(keyFile ? read(keyFile) : await readUtf8(issuance.keyPath, MAX_BYTES.pem));
      return write(file, await createRequest(issuance, key));
    }
    case 'key':
      return write(operation.file, exportPrivateKey((await createKeyPair('rsa-2048')).privateKey));
    case 'create':
      await mkdir(dirname(operation.path), { recursive: true });
      await writeFile(operation.path, read(operation.file), { flag: 'wx', mode: operation.mode });
      return undefined;
    case 'edit':
      return editFile(operation);
    case 'shell':
      return runScript(operation.script, options.signal);
    case 'sign': {
      const { file, request, issuance, key } = operation;
      return write(file, await signRequest(read(request), issuance, await openKey(key), now));
    }
    case 'renew-ca':
      return write(operation.file, await renewCa(operation.ca, await openKey(operation.key), now));
    case 'verify': {
      const { file, anchor, chain, issuance } = operation;
      const signed = { leaf: read(file), intermediates: chain.map(read).join(''), roots: read(anchor), now };
      const problem = findCertificateProblem(signed, issuance);
      return problem === undefined ? undefined : { status: 1, output: [cleanLine(problem)] };
    }
    case 'replace':
      return replaceFile(operation, read(operation.file));
    case 'restore':
      return restoreFile(operation);
    case 'wait':
      return withLink(operation, options, (link) => waitUntilHealthy(link, operation.seconds, options.signal));
    case 'update-member':
      return withLink(operation, options, async (link) => {
        await link.sample();
        await link.client.updateMember(operation.id, operation.peerUrls);
        return undefined;
      });
  }
}

async function replaceFile(
  { path, backup, modifiedAt }: Extract<Operation, { kind: 'replace' }>,
  content: string,
): Promise<TaskResult | undefined> {
  const { mtimeMs, mode } = await stat(path);
  if (mtimeMs !== modifiedAt) return { status: OUTDATED, output: [t`${path} has changed since the diagnosis.`] };
  await copyFile(path, backup, constants.COPYFILE_EXCL);
  await writeAtomic(await realpath(path), content, mode & 0o777);
  return undefined;
}

async function editFile({
  path,
  backup,
  rounds,
}: Extract<Operation, { kind: 'edit' }>): Promise<TaskResult | undefined> {
  const { bytes } = await readRegularFile(path, MAX_BYTES.settings);
  let text: string | undefined = bytes.toString();
  if (!Buffer.from(text).equals(bytes))
    return { status: 1, output: [t`${path} is not in UTF-8, so it was not edited.`] };
  // Each round edits the result of the one before, so the first round has the line count of the diagnosed file.
  const hasSameLineCount = text.replace(/\n$/, '').split('\n').length === rounds[0]?.lineCount;
  for (const { edits } of rounds) text = text && applyEdits(text, edits);
  if (!hasSameLineCount || text === undefined)
    return { status: OUTDATED, output: [t`${path} has changed since the diagnosis.`] };
  await copyFile(path, backup, constants.COPYFILE_EXCL);
  // Writing into the file keeps its owner, and a container's mount of it.
  await writeFile(path, text);
  return undefined;
}

async function runScript(script: string, signal: AbortSignal): Promise<TaskResult | undefined> {
  const { code, stderr } = await createLocalTransport(CLIENT).exec(script, { signal, label: t`run a repair step` });
  return code === 0 ? undefined : { status: 1, output: [cleanLine(stderr.toString().trim())] };
}

async function restoreFile({ path, backup, isNew }: FileUndo): Promise<undefined> {
  // A file that the repair created has no earlier content, so it is moved aside.
  if (isNew) return rename(path, backup).then(() => undefined);
  const { mode } = await stat(path);
  await copyFile(path, `${backup}.undone`);
  await writeAtomic(await realpath(path), (await readRegularFile(backup, MAX_BYTES.settings)).bytes, mode & 0o777);
  return undefined;
}

/**
 * Reads a member's state with this computer's client files. It tries https and also http (`plain`), since a repair may
 * turn TLS on.
 * @returns undefined without an answer
 */
export function readStateFromHere(
  { member, url }: { member: string; url: string },
  options: Pick<LocalTaskOptions, 'client' | 'transports'>,
): Promise<MemberState | undefined> {
  return withLink({ member, url: url.replace(/^http:/, 'https:'), plain: true }, options, async (link) => {
    // The link keeps the sample, which `readMemberState` needs.
    await link.sample();
    return readMemberState(link);
  });
}

/** Connects to a member and runs `work`. The client files are read each time, since an earlier step may have replaced them. */
async function withLink<T>(
  { member, url, plain }: { member: string; url: string; plain?: boolean },
  { client, transports }: Pick<LocalTaskOptions, 'client' | 'transports'>,
  work: (link: Link) => Promise<T>,
): Promise<T | undefined> {
  const paths = { cacert: client?.ca?.path, cert: client?.certificate?.path, key: client?.key?.path };
  // The environment is empty, so that no ETCDCTL_ variable stands in for a missing path.
  const { caPem = '', certPem, keyPem } = (await readLocalClientFiles(paths, {})).credentials;
  const credentials = { caPem, ...(certPem !== undefined && keyPem !== undefined && { certPem, keyPem }) };
  const target = { members: [{ name: member, clientUrl: url }], credentials, transports, plain };
  return withLinks(target, async ([link]) => link && work(link));
}

async function waitUntilHealthy(link: Link, seconds: number, signal: AbortSignal): Promise<TaskResult | undefined> {
  const end = Date.now() + seconds * 1000;
  while (!(await link.sample()).healthy) {
    if (Date.now() > end) return { status: 1, output: [t`${link.endpoint.name} did not become healthy.`] };
    await pause(POLL_INTERVAL_MS, signal);
    signal.throwIfAborted();
  }
  return undefined;
}
