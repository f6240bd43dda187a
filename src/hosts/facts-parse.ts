/**
 * Turns the output of the facts script into HostFacts. Skips unreadable lines. Pure.
 * A record is a line of tab-separated words, written here as `key FIELD…`; the fields count from 0. The scripts in
 * `scripts/` print most of them with `say`.
 */

import { isUtf8 } from 'node:buffer';
import type { DataDirFact, FactQuestions, FileFact, HostFacts, Privilege, ServiceFact } from '../base/facts.ts';
import { isInitName } from '../base/facts.ts';
import { parseBootId } from './boot-id.ts';
import { parseLaunch } from './facts-launch.ts';
import type { FactRecord } from './facts-lines.ts';
import {
  listLines,
  parseAddresses,
  parseEtcdProcesses,
  parseFirewall,
  parseListeners,
  parseMountPoints,
  parseMounts,
  parseOpenssl,
  parsePackage,
} from './facts-system.ts';

/** Larger public files are reported without content: 256 KiB. */
const MAX_CONTENT = 256 * 1024;

export interface ParseContext {
  host: string;
  /** What the script was asked for, such as the files to read and the names to resolve. */
  questions: FactQuestions;
  user: string;
  uid: number;
  privilege: Privilege;
  isThisComputer?: true | undefined;
  clock: { skewMs: number; errorMs: number };
  /** The host's clock during the report, epoch milliseconds. */
  hostNow: number;
}

const SELINUX_MODES: Record<string, HostFacts['selinux']> = { 0: 'permissive', 1: 'enforcing' };

/** A field of the first record with this key; undefined if it is missing or empty. */
const readField = (records: readonly FactRecord[], key: string, index = 0): string | undefined =>
  records.find((record) => record.key === key)?.fields[index] || undefined;

export function parseFacts(records: readonly FactRecord[], context: ParseContext): HostFacts {
  const field = (key: string, index = 0) => readField(records, key, index);
  const init = field('init');
  const selinux = field('selinux');
  const uptime = field('uptime');
  const { names, routes, reverse } = context.questions;
  const blockedRoutes = readFirstAnswers(records, 'blocked', routes);
  const etcd = readProgram(records, 'etcd', /^etcd Version: (\S+)/);
  const etcdctl = readProgram(records, 'etcdctl', /^etcdctl version: (\S+)/);
  const kubelet = field('kubelet');
  const files = parseFiles(records, context.questions);
  return {
    host: context.host,
    user: context.user,
    uid: context.uid,
    privilege: context.privilege,
    ...(context.isThisComputer && { isThisComputer: true }),
    hostname: field('hostname') ?? '',
    machineId: field('machineid'),
    os: parseOs(records),
    kernelArch: field('arch') ?? '',
    kernel: field('kernel'),
    bootedAt: uptime ? Math.round(context.hostNow - Number(uptime) * 1000) : undefined,
    bootId: parseBootId(field('bootid')),
    ...(field('needsreboot') === 'yes' && { needsReboot: true }),
    userlandBits: field('bits') === '32' ? 32 : 64,
    // The records are `package MANAGER ARCHITECTURE` and `installed NAME STATE VERSION ARCHITECTURE`. The package of
    // dpkg itself has the system's architecture.
    packageArch: field('package', 1) ?? findRecord(records, 'installed', 'dpkg')?.fields[3],
    init: isInitName(init) ? init : 'other',
    clock: { ...context.clock, ...parseTimeService(records) },
    addresses: parseAddresses(records),
    resolves: groupAnswers(records, 'address', names),
    cloudInit: readCloudInit(records, context.questions),
    ...(Object.keys(blockedRoutes).length > 0 && { blockedRoutes }),
    sources: routes && readFirstAnswers(records, 'source', routes),
    reverse: reverse && groupAnswers(records, 'reverse', reverse),
    // A program that does not run (another architecture, a broken download) cannot be used by a unit either.
    etcd: etcd?.version ? { path: etcd.path, version: etcd.version } : undefined,
    etcdBroken: etcd && !etcd.version ? { path: etcd.path, output: etcd.output } : undefined,
    etcdctl: etcdctl?.version ? { path: etcdctl.path, version: etcdctl.version } : undefined,
    etcdutl: field('etcdutl') ? true : undefined,
    ...(field('lacks') !== undefined && { missingPrograms: listLines(records, 'lacks') }),
    kubelet: kubelet ? { path: kubelet } : undefined,
    package: parsePackage(records),
    openssl: parseOpenssl(records),
    etcdProcesses: parseEtcdProcesses(records, context.hostNow, files),
    listeners: parseListeners(records),
    mounts: parseMounts(records),
    mountPoints: parseMountPoints(records),
    ...(field('formerwal') !== undefined && { formerWals: listLines(records, 'formerwal') }),
    files,
    dataDirs: parseDataDirs(records, context.questions),
    services: parseServices(records, context.questions),
    // The doctor's evidence leaves this computer in support bundles, so with `discover` the files that start etcd are
    // left out.
    ...(context.questions.launch && !context.questions.discover && { launch: parseLaunch(records, etcd?.version) }),
    etcdUser: field('etcduser') === 'yes',
    cores: Number(field('cores') ?? 0),
    memoryBytes: Number(field('memory') ?? 0) * 1024,
    memoryCgroup: field('memorycgroup') === 'off' ? false : undefined,
    ...parseFirewall(records),
    selinux: selinux ? SELINUX_MODES[selinux] : undefined,
    // When a run last released the host's lock.
    lastRelease: field('released'),
    replacedKeys: context.questions.replaced && listLines(records, 'replaced'),
  };
}

function parseOs(records: readonly FactRecord[]): HostFacts['os'] {
  const release = Object.fromEntries(
    records
      .filter(({ key }) => key === 'os')
      .map(({ fields: [name = '', ...value] }) => [name, unquote(value.join('\t'))]),
  );
  return { id: release.ID ?? '', versionId: release.VERSION_ID ?? '', name: release.PRETTY_NAME ?? '' };
}

/**
 * The part of the clock's facts that time-service.sh reports, as `timekeeper SERVICE STATE UNIT`. The state says
 * whether the clock is synchronized: "yes", "no", or "earlier" if a service has set it and then stopped.
 */
function parseTimeService(records: readonly FactRecord[]): Omit<HostFacts['clock'], 'skewMs' | 'errorMs'> {
  const syncState = readField(records, 'timekeeper', 1);
  const isSyncStateKnown = syncState === 'yes' || syncState === 'no';
  const unit = readField(records, 'timekeeper', 2) ?? '';
  return {
    synchronised: isSyncStateKnown ? syncState === 'yes' : undefined,
    ...(syncState === 'earlier' && { isSetAtBoot: true }),
    service: readField(records, 'timekeeper'),
    unit: /^[\w.@-]+$/.test(unit) ? unit : undefined,
  };
}

/** The first answer to each question. Questions without an answer are left out. */
function readFirstAnswers(
  records: readonly FactRecord[],
  key: string,
  questions?: readonly string[],
): Record<string, string> {
  const answers = Object.entries(groupAnswers(records, key, questions));
  return Object.fromEntries(answers.flatMap(([question, [first]]) => (first ? [[question, first]] : [])));
}

/** The template from which cloud-init rewrites /etc/hosts, and what DNS alone says about the names. */
function readCloudInit(records: readonly FactRecord[], questions: FactQuestions): HostFacts['cloudInit'] {
  const path = records.find(({ key }) => key === 'hoststemplate')?.fields[0] ?? '';
  // The wizard later writes to this path as root, so the host must not be able to name any other file.
  if (!/^\/etc\/cloud\/templates\/hosts\.[a-z]+\.tmpl$/.test(path)) return undefined;
  const template = parseFiles(records, { ...questions, files: [path], secrets: [], paths: [] })[path];
  return template && { template, inDns: groupAnswers(records, 'indns', questions.names) };
}

/**
 * Collects the records `KEY QUESTION ANSWER`, such as a name and one of its addresses. Each question gets its distinct
 * answers, in order.
 */
function groupAnswers(
  records: readonly FactRecord[],
  wantedKey: string,
  questions: readonly string[] = [],
): Record<string, string[]> {
  const answers: Record<string, string[]> = Object.fromEntries(questions.map((question) => [question, []]));
  for (const {
    key,
    fields: [question = '', answer],
  } of records) {
    if (key === wantedKey && answer && Object.hasOwn(answers, question) && !answers[question]?.includes(answer))
      answers[question]?.push(answer);
  }
  return answers;
}

/** Removes the simple shell quoting that os-release allows. */
function unquote(value: string): string {
  const [, mark, inner] = /^(["'])(.*)\1$/.exec(value) ?? [];
  return mark === undefined ? value : (inner ?? '').replace(/\\(["$`\\])/g, '$1');
}

/** `output`: the first line that it prints about its version. */
function readProgram(records: readonly FactRecord[], key: string, pattern: RegExp) {
  const path = records.find((record) => record.key === key)?.fields[0];
  const lines = listLines(records, `${key}version`);
  const version = lines.map((line) => pattern.exec(line)?.[1]).find(Boolean);
  return path ? { path, version, output: lines[0] ?? '' } : undefined;
}

const FILE_KINDS: Record<string, FileFact['kind']> = {
  'regular file': 'file',
  'regular empty file': 'file',
  directory: 'folder',
};

/** The first record about a path. */
const findRecord = (records: readonly FactRecord[], key: string, path: string): FactRecord | undefined =>
  records.find((record) => record.key === key && record.fields[0] === path);

/** Reads `stat PATH MODE OWNER GROUP SIZE KIND CTIME`, with an octal mode and a time in epoch seconds. */
export function readStat(records: readonly FactRecord[], path: string) {
  const [, mode, owner = '', group = '', size, kind = '', changed] = findRecord(records, 'stat', path)?.fields ?? [];
  return mode === undefined
    ? undefined
    : {
        mode: Number.parseInt(mode, 8) & 0o7777,
        owner,
        group,
        size: Number(size),
        kind: FILE_KINDS[kind] ?? 'other',
        changedAt: Number(changed) * 1000 || undefined,
      };
}

export const parseChecksums = (records: readonly FactRecord[]): Map<string, string> =>
  new Map(
    listLines(records, 'sum').flatMap((line) => {
      const [, sum = '', path = ''] = /^([0-9a-f]{64}) [ *](.*)$/.exec(line) ?? [];
      return sum ? [[path, sum] as const] : [];
    }),
  );

function parseFiles(records: readonly FactRecord[], { files, secrets, paths = [] }: FactQuestions): HostFacts['files'] {
  const sums = parseChecksums(records);
  const facts: HostFacts['files'] = {};
  for (const path of [...files, ...secrets, ...paths]) {
    const find = (key: string) => findRecord(records, key, path);
    const stat = readStat(records, path);
    const link = find('link');
    // `link PATH TARGET`. A target that contains a tab or a line break follows as the record's data instead.
    const target = link?.fields[1] || link?.data.toString();
    const unreadable = find('denied') ? true : undefined;
    if (!stat && !target && !unreadable) continue;
    const content = files.includes(path) && !secrets.includes(path) ? find('content')?.data : undefined;
    const publicKey = find('publickey')?.data;
    facts[path] = {
      path,
      // A link to an existing file has the kind of that file, and a `target`. A dangling one has the kind `link`.
      ...(stat ?? { mode: 0, owner: '', group: '', size: 0, kind: target ? 'link' : 'other' }),
      target,
      sha256: sums.get(path),
      ...(content && content.length <= MAX_CONTENT && { content: content.toString() }),
      ...(content && content.length <= MAX_CONTENT && !isUtf8(content) && { base64: content.toString('base64') }),
      ...(publicKey?.length && { publicKey: publicKey.toString('base64') }),
      unreadable,
    };
  }
  return facts;
}

const parseDataDirs = (records: readonly FactRecord[], { dataDirs }: FactQuestions): HostFacts['dataDirs'] =>
  Object.fromEntries(
    dataDirs.map((path): [string, DataDirFact] => {
      const { mode, owner, group } = readStat(records, path) ?? {};
      // `datadir PATH IS_EMPTY HAS_WAL`
      const [, empty, wal] = findRecord(records, 'datadir', path)?.fields ?? [];
      const unreadable = findRecord(records, 'denied', path) ? true : undefined;
      const state = { exists: mode !== undefined, hasWal: wal === 'yes', empty: empty === 'yes', unreadable };
      const otherDatabases = records.filter(({ key, fields }) => key === 'otherdatabase' && fields[0] === path);
      // The IDs of etcd processes that have a database other than this directory's open.
      const notUsedBy = otherDatabases.map(({ fields }) => Number(fields[1]));
      return [path, { path, ...state, mode, owner, group, ...(notUsedBy.length > 0 && { notUsedBy }) }];
    }),
  );

/**
 * Properties of each unit, in the requested order: `systemctl show` separates them by an empty line. UnitFileState is
 * not systemd's own: it comes from the record `atboot UNIT`, by which the script reports what it found on the disk.
 */
export const parseUnitProperties = (records: readonly FactRecord[]): Record<string, string>[] =>
  listLines(records, 'unit')
    .join('\n')
    .split('\n\n')
    .map((block) => {
      const unit: Record<string, string> = Object.fromEntries(
        block.split('\n').map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
      );
      return { ...unit, ...(findRecord(records, 'atboot', unit.Id ?? '') && { UnitFileState: 'enabled' }) };
    });

const OPENRC_STATES: Record<string, string> = {
  started: 'active',
  starting: 'activating',
  stopping: 'deactivating',
  stopped: 'inactive',
  crashed: 'failed',
};

function parseServices(records: readonly FactRecord[], { services }: FactQuestions): HostFacts['services'] {
  const units = parseUnitProperties(records);
  return Object.fromEntries(
    services.map((name, index): [string, ServiceFact] => {
      const unit = units[index] ?? {};
      const { LoadState, ActiveState, UnitFileState, FragmentPath, DropInPaths, NeedDaemonReload } = unit;
      if (LoadState !== undefined)
        return [
          name,
          {
            name,
            exists: LoadState !== 'not-found',
            active: ActiveState ?? 'inactive',
            enabled: UnitFileState === 'enabled',
            masked: LoadState === 'masked',
            fragment: [FragmentPath, DropInPaths].filter(Boolean).join(' ') || undefined,
            needsReload: NeedDaemonReload === 'yes',
          },
        ];
      // systemd does not know the service, so OpenRC's record is used: `rc NAME STATE IS_ENABLED PID`.
      const [, state, enabled] = findRecord(records, 'rc', name)?.fields ?? [];
      return [
        name,
        {
          name,
          exists: state !== undefined,
          active: OPENRC_STATES[state ?? 'stopped'] ?? state ?? 'inactive',
          enabled: enabled === 'yes',
          masked: false,
          fragment: state === undefined ? undefined : `/etc/init.d/${name}`,
        },
      ];
    }),
  );
}
