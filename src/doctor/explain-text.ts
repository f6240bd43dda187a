/** Diagnoses a pasted or piped log of any length. */

import { pipeline, Readable } from 'node:stream';
import { TextDecoder } from 'node:util';
import { createGunzip } from 'node:zlib';
import { detectEncoding } from '../base/decode-text.ts';
import { t } from '../base/language.ts';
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
  known: LogOrigin = {},
): Promise<{ evidence: Evidence; diagnosis: Diagnosis }> {
  const collector = new LogCollector(known);
  let decoder: TextDecoder | undefined;
  for await (const chunk of decompress(chunks)) {
    if (typeof chunk === 'string') collector.push(chunk);
    else {
      decoder ??= new TextDecoder(detectEncoding(chunk));
      collector.push(decoder.decode(chunk, { stream: true }));
    }
  }
  if (decoder !== undefined) collector.push(decoder.decode());
  return diagnoseLines(collector, known);
}

/** Decompresses rotated logs (gzip). A truncated archive yields the part before the cut. */
async function* decompress(
  chunks: AsyncIterable<string | Buffer> | Iterable<string | Buffer>,
): AsyncIterable<string | Buffer> {
  const source = Readable.from(chunks, { objectMode: true });
  const iterator = source.iterator({ destroyOnReturn: false });
  const first: IteratorResult<string | Buffer> = await iterator.next();
  if (first.done === true) return;
  const all = async function* () {
    yield first.value;
    yield* iterator;
  };
  if (typeof first.value === 'string' || first.value[0] !== 0x1f || first.value[1] !== 0x8b) return yield* all();
  try {
    yield* pipeline(all, createGunzip(), () => {}) as AsyncIterable<Buffer>;
  } catch (thrown) {
    if (!(thrown instanceof Error && 'code' in thrown && String(thrown.code).startsWith('Z_'))) throw thrown;
  }
}

export function explainText(text: string, known: LogOrigin = {}): { evidence: Evidence; diagnosis: Diagnosis } {
  const collector = new LogCollector(known);
  collector.push(text);
  return diagnoseLines(collector, known);
}

function diagnoseLines(collector: LogCollector, { now = 0 }: LogOrigin): { evidence: Evidence; diagnosis: Diagnosis } {
  const { lines: all, skipped } = collector.end();
  const lines = dropEndMarks(all);
  const manager = detectManager(lines);
  const paste = collector.getPaste();
  const outputs = splitOutputs(paste);
  const printed = readPrinted(outputs);
  const isExpected = findExpected(paste);
  const prose = findProse(paste);
  const isProse = prose.map((isWritten, index) => isWritten && isExpected[index] !== true);
  const isSetting = findSettings(paste);
  const userContext = readUserContext(paste, isProse);
  const expected = new Set<LogLine>();
  for (const line of paste.length === 0 ? [] : lines) {
    const row = collector.getRows(line).at(-1);
    if (row === undefined) continue;
    if (isExpected[row - 1] === true && prose[row - 1] === true) expected.add(line);
    line.row = row;
    if (isProse[row - 1] === true) markAsProse(line);
    if (isSetting[row - 1] === true) Object.assign(line, { isSetting: true, error: '' });
    Object.assign(line, { ...findPlace(line, row, outputs), ...(line.host !== undefined && { host: line.host }) });
  }
  const happened = lines.filter((line) => !expected.has(line));
  const members = addListedMembers(addAddresses(readPastedMembers(paste, manager), printed), printed);
  const program = recognizeClient(happened);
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
    lines: happened,
    gaps: skipped === 0 ? [] : [{ what: t`${skipped} more distinct lines were not checked` }],
  };
  const current = { ...evidence, lines: [...dropRecovered(happened, collector.getRows)] };
  const found = diagnose(current, CATALOGUE);
  const harmless = found.harmless.filter(({ id }) => id !== 'settings-fit' || found.findings.length === 0);
  const findings = found.findings.map((finding) => (config ? fitToConfig(finding, config) : finding));
  const withFiles = { ...current, ...readClient(lines, manager) };
  return { evidence, diagnosis: fillCommands({ ...found, findings, harmless }, withFiles) };
}

/** The user's prose is not a statement of etcd, even if it quotes one. */
function markAsProse(line: LogLine): void {
  line.isProse = true;
  delete line.isOwn;
}

/** The line "EOF" that ends `cat <<EOF` is not an error. */
function dropEndMarks(lines: readonly LogLine[]): LogLine[] {
  const marks = lines.flatMap(({ raw }) => /<<-?\s?["'\\]?(\w+)/.exec(raw)?.[1] ?? []);
  return lines.filter(({ raw }) => !marks.includes(raw));
}

/** Where K3s and kubeadm keep the files of a client, on every server: folder, CA, client. */
const CLIENT_FILES: Partial<Record<ManagerKind, readonly [string, string, string]>> = {
  k3s: ['/var/lib/rancher/k3s/server/tls/etcd', 'server-ca', 'server-client'],
  'static-pod': ['/etc/kubernetes/pki/etcd', 'ca', 'healthcheck-client'],
};

function getUsualFiles({ kind, name = '' }: Manager): ReturnType<typeof readClientFiles> {
  const [usual, ca, client] = CLIENT_FILES[kind] ?? [];
  const folder = name.startsWith('rke2') ? usual?.replace('k3s', 'rke2') : usual;
  if (folder === undefined) return undefined;
  return { ca: `${folder}/${ca}.crt`, certificate: `${folder}/${client}.crt`, key: `${folder}/${client}.key` };
}

/** The client's files by their names alone, for commands. */
function readClient(lines: readonly LogLine[], manager?: Manager): { client?: ClientEvidence } {
  // OpenShift and other distributions also have static pods, but not kubeadm's files.
  const isUsual = manager !== undefined && listPlatforms({ source: 'lines', lines: [...lines] }).length === 0;
  const files = readClientFiles(lines) ?? (isUsual ? getUsualFiles(manager) : undefined);
  if (files === undefined) return {};
  const toFile = (path: string): FileEvidence => ({ path, exists: true, certificates: [] });
  const [ca, certificate, key] = [files.ca, files.certificate, files.key].map(toFile);
  return { client: { ca, certificate, key, environment: {} } };
}
