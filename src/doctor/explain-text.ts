/** Diagnoses a pasted or piped log of any length. */

import { pipeline, Readable } from 'node:stream';
import { TextDecoder } from 'node:util';
import { createGunzip } from 'node:zlib';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { parseInterruptibly } from '../base/interruption.ts';
import { t } from '../base/language.ts';
import { MAX_COUNT } from '../base/limits.ts';
import { CATALOGUE } from './catalogue.ts';
import { findExpected, findProse } from './context/prose.ts';
import { readUserContext } from './context/read.ts';
import { diagnose } from './diagnose.ts';
import type { ClientEvidence, Evidence, FileEvidence, LogLine, Manager, ManagerKind } from './evidence.ts';
import { fillCommands } from './fix/commands.ts';
import { listPlatforms } from './fix/platform.ts';
import { recognizeClient } from './log/client-program.ts';
import { LogCollector, type LogOrigin } from './log/lines.ts';
import { detectManager } from './log/manager.ts';
import { readPastedMembers } from './log/pasted-settings.ts';
import { dropRecovered } from './log/recovered.ts';
import { findSettings } from './log/settings-block.ts';
import { numberRowsByTime } from './log/sort-order.ts';
import { readClientFiles } from './log/typed-command.ts';
import { fitToConfig, readPastedConfig, toEvidence } from './printed/client-config.ts';
import { addAddresses, addListedMembers, listFailedEndpoints } from './printed/members.ts';
import { readPrinted } from './printed/read.ts';
import { findPlace, splitOutputs } from './printed/split.ts';
import type { Diagnosis } from './types.ts';

/**
 * Diagnoses a stream of log text; only distinct lines are kept in memory.
 * @param chunks may split lines and characters
 * @param origin host and program, if known for the whole text
 */
export async function explainStream(
  chunks: AsyncIterable<string | Buffer> | Iterable<string | Buffer>,
  origin: LogOrigin = {},
): Promise<{ evidence: Evidence; diagnosis: Diagnosis }> {
  const collector = new LogCollector(origin);
  let decoder: TextDecoder | undefined;
  let size = 0;
  for await (const chunk of decompress(chunks)) {
    size += chunk.length;
    if (typeof chunk === 'string') collector.push(chunk);
    else {
      decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? 'utf-8');
      collector.push(decoder.decode(chunk, { stream: true }));
    }
  }
  if (decoder !== undefined) collector.push(decoder.decode());
  return parseInterruptibly(size, () => diagnoseLines(collector, origin));
}

/** Decompresses rotated logs (gzip). A truncated archive yields the part before the cut. */
async function* decompress(
  chunks: AsyncIterable<string | Buffer> | Iterable<string | Buffer>,
): AsyncIterable<string | Buffer> {
  const source = Readable.from(chunks, { objectMode: true });
  const iterator = source.iterator({ destroyOnReturn: false });
  const first: IteratorResult<string | Buffer> = await iterator.next();
  if (first.done === true) return;
  const allChunks = async function* () {
    yield first.value;
    yield* iterator;
  };
  // A gzip stream starts with the bytes 1f 8b.
  if (typeof first.value === 'string' || first.value[0] !== 0x1f || first.value[1] !== 0x8b) return yield* allChunks();
  try {
    yield* pipeline(allChunks, createGunzip(), () => {}) as AsyncIterable<Buffer>;
  } catch (thrown) {
    // zlib's own errors (Z_…) mean a damaged archive, and just end the text.
    if (!(thrown instanceof Error && 'code' in thrown && String(thrown.code).startsWith('Z_'))) throw thrown;
  }
}

export function explainText(text: string, origin: LogOrigin = {}): { evidence: Evidence; diagnosis: Diagnosis } {
  const collector = new LogCollector(origin);
  collector.push(text);
  return diagnoseLines(collector, origin);
}

/** The causes that a pasted error shows. Pasted settings alone show no failure, so text without errors has none. */
export function listReportedCauses(text: string): string[] {
  const { evidence, diagnosis } = explainText(text);
  if (evidence.lines.every(({ isSetting, isProse }) => isSetting || isProse)) return [];
  return diagnosis.findings.filter(({ certainty }) => certainty !== 'possible').map(({ id }) => id);
}

function diagnoseLines(collector: LogCollector, { now = 0 }: LogOrigin): { evidence: Evidence; diagnosis: Diagnosis } {
  const { lines: collectedLines, skipped } = collector.end();
  const lines = dropEndMarks(collectedLines);
  const manager = detectManager(lines);
  const paste = collector.getPaste();
  const outputs = splitOutputs(paste);
  const printed = readPrinted(outputs);
  const { actualLines, userContext } = classifyLines(lines, { paste, outputs });
  const members = addListedMembers(addAddresses(readPastedMembers(paste, manager), printed), printed);
  const program = recognizeClient(actualLines);
  const config = readPastedConfig(paste);
  const evidence: Evidence = {
    source: 'lines',
    ...(config ? toEvidence(config) : program && { program }),
    ...(manager && { manager }),
    // The last line's time stands for the present.
    at: lines.reduce((last, { at = 0 }) => Math.max(last, at), 0) || now,
    members,
    ...(printed.length > 0 && { printed }),
    ...(userContext.length > 0 && { userContext }),
    dials: listFailedEndpoints({ members, printed }),
    lookups: [],
    lines: actualLines,
    gaps: [
      skipped > 0 && t`${skipped} more distinct lines were not checked`,
      collector.hasCutLines && t`only the first ${MAX_COUNT.logLineCharacters} characters of a line were checked`,
    ].flatMap((what) => (what ? { what } : [])),
  };
  const currentEvidence = { ...evidence, lines: [...dropRecovered(numberRowsByTime(actualLines))] };
  const diagnosis = diagnose(currentEvidence, CATALOGUE);
  // "The settings fit" is not worth reporting next to a fault.
  const harmless = diagnosis.harmless.filter(({ id }) => id !== 'settings-fit' || diagnosis.findings.length === 0);
  const findings = diagnosis.findings.map((finding) => (config ? fitToConfig(finding, config) : finding));
  const evidenceWithFiles = { ...currentEvidence, ...readClient(lines, manager) };
  return { evidence, diagnosis: fillCommands({ ...diagnosis, findings, harmless }, evidenceWithFiles) };
}

/**
 * Marks each line with what its row in the paste is: the user's prose, a setting, or the output of a command.
 * @returns the lines without those in which the user only describes what they expected
 */
function classifyLines(
  lines: readonly LogLine[],
  { paste, outputs }: { paste: ReturnType<LogCollector['getPaste']>; outputs: ReturnType<typeof splitOutputs> },
) {
  const isExpected = findExpected(paste);
  const isWrittenByUser = findProse(paste);
  const isProse = isWrittenByUser.map((isWritten, index) => isWritten && isExpected[index] !== true);
  const isSetting = findSettings(paste);
  const userContext = readUserContext(paste, isProse);
  const outputsByRow = new Map(
    outputs.flatMap((output) => output.rows.map((_, index) => [output.end - index, output])),
  );
  const expectedLines = new Set<LogLine>();
  // `paste` is empty for a text that was too long to keep. Rows count from 1, the arrays above from 0.
  for (const line of paste.length === 0 ? [] : lines) {
    const row = line.rows?.at(-1);
    if (row === undefined) continue;
    if (isExpected[row - 1] === true && isWrittenByUser[row - 1] === true) expectedLines.add(line);
    line.row = row;
    if (isProse[row - 1] === true) markAsProse(line);
    if (isSetting[row - 1] === true) Object.assign(line, { isSetting: true, error: '' });
    // Adds what the command above the line shows about its origin. A host that the line names itself is kept.
    Object.assign(line, {
      ...findPlace(line, outputsByRow.get(row)),
      ...(line.host !== undefined && { host: line.host }),
    });
  }
  return { actualLines: lines.filter((line) => !expectedLines.has(line)), userContext };
}

/** The user's prose is not a statement of etcd, even if it quotes one. */
function markAsProse(line: LogLine): void {
  line.isProse = true;
  delete line.isLoggedByEtcd;
}

/** The line "EOF" that ends `cat <<EOF` is not an error. */
function dropEndMarks(lines: readonly LogLine[]): LogLine[] {
  const marks = new Set(lines.flatMap(({ raw }) => /<<-?\s?["'\\]?(\w+)/.exec(raw)?.[1] ?? []));
  return lines.filter(({ raw }) => !marks.has(raw));
}

/** Where K3s and kubeadm keep a client's files on every server: the folder, and the base names of the CA and client. */
const CLIENT_FILES: Partial<Record<ManagerKind, readonly [string, string, string]>> = {
  k3s: ['/var/lib/rancher/k3s/server/tls/etcd', 'server-ca', 'server-client'],
  'static-pod': ['/etc/kubernetes/pki/etcd', 'ca', 'healthcheck-client'],
};

function getUsualFiles({ kind, name = '' }: Manager): ReturnType<typeof readClientFiles> {
  const [k3sOrKubeadmFolder, ca, client] = CLIENT_FILES[kind] ?? [];
  const folder = name.startsWith('rke2') ? k3sOrKubeadmFolder?.replace('k3s', 'rke2') : k3sOrKubeadmFolder;
  if (folder === undefined) return undefined;
  return { ca: `${folder}/${ca}.crt`, certificate: `${folder}/${client}.crt`, key: `${folder}/${client}.key` };
}

/** The paths of the client's files, to fill into suggested commands. The files themselves are not read. */
function readClient(lines: readonly LogLine[], manager?: Manager): { client?: ClientEvidence } {
  // OpenShift and other distributions also have static pods, but not kubeadm's files.
  const isUsual = manager !== undefined && listPlatforms({ source: 'lines', lines: [...lines] }).length === 0;
  const files = readClientFiles(lines) ?? (isUsual ? getUsualFiles(manager) : undefined);
  if (files === undefined) return {};
  const toFile = (path: string): FileEvidence => ({ path, exists: true, certificates: [] });
  const [ca, certificate, key] = [files.ca, files.certificate, files.key].map(toFile);
  return { client: { ca, certificate, key, environment: {} } };
}
