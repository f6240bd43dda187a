/** What the doctor reads on a host, and what it cannot read. Fake hosts answer both of its scripts. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { gatherHost, type HostTarget } from '../../../src/doctor/gather/host.ts';
import type { FactRecord } from '../../../src/hosts/facts-lines.ts';
import { DOCTOR_FILES_SCRIPT } from '../../../src/hosts/scripts/doctor-files.ts';
import { process, type Records, record, unit } from '../../hosts/discovery/report.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

const PEM = readFileSync(new URL('../../compatibility/state-616d8f1/signed/client.pem', import.meta.url));
const SPKI = new X509Certificate(PEM).publicKey.export({ type: 'spki', format: 'der' });

type Seen = [key: string, path: string, ...fields: (string | Buffer)[]][];
interface Host {
  /** What starts etcd; absent: a service with these flags. */
  records?: Records;
  flags?: string[];
  user?: string;
  files?: Seen;
  about?: Partial<HostTarget>;
  /** As the host ends its scripts. */
  end?: string;
  privilege?: 'root' | 'none';
}

const write = (records: readonly FactRecord[]): string =>
  records.map(({ key, fields, data }) => `${[key, ...fields].join('\t')}\n${encode(data)}`).join('');
const encode = (data: Buffer): string => (data.length > 0 ? `${data.toString('base64')}\n` : '');

const writeSeen = (seen: Seen): string =>
  seen
    .map((fields) => {
      const words = fields.filter((each) => typeof each === 'string');
      return `${words.join('\t')}\t\n${encode(Buffer.concat(fields.filter((each) => typeof each !== 'string')))}`;
    })
    .join('');

/** A file that is there. */
const stat = (path: string, about = '600 etcd etcd 100 1700000000 regular file', real = path): Seen[number] => [
  ...(['stat', path, 'file', about, real] as const),
];
const at = (second: number, tag: string, text: string): string =>
  `2026-03-01T10:00:0${second}+0000 pi1 ${tag}[1]: ${text}\n`;
const log = (...rows: string[]): Buffer => gzipSync(rows.join(''));
const KEY_MARKS = (path: string): Seen => [
  ['label', path, 'EC PRIVATE KEY'],
  ['whole', path, 'begin'],
  ['whole', path, 'end'],
];
const ROLES = ['cert', 'key', 'trusted-ca', 'peer-cert', 'peer-key', 'peer-trusted-ca', 'client-crl', 'peer-crl'];
const ALL_FILES = ROLES.map((role) => `--${role}-file=/tls/${role}`);

const HOSTS = {
  'a member whose files are in order': {
    flags: ['--cert-file=/tls/a.pem', '--key-file=/tls/a.key', '--data-dir=/data', '--wal-dir=/wal'],
    files: [
      stat('/tls/a.pem', '644 root root 100 1700000000 regular file', '/srv/a.pem'),
      ['bytes', '/tls/a.pem', PEM],
      stat('/tls/a.key'),
      ...KEY_MARKS('/tls/a.key'),
      ['publickey', '/tls/a.key', SPKI],
      ['stat', '/data', 'folder', '700 etcd etcd 4096 1700000000 directory', '/data'],
      ['room', '/data', '4096 1000 500 20', 'ext4'],
      ['space', '/data', '20480'],
      ['wal', '/wal'],
      ['tried', 'etcd'],
      ['log', 'etcd.service', 'journal', log(at(1, 'etcd', 'publish error: etcdserver: request timed out'))],
      ['log', 'kernel', 'kernel', log(at(2, 'kernel', 'Out of memory: Killed process 7 (etcd)'))],
      ['log', '/var/log/etcd.log', 'file', log('old line\n')],
    ],
  },
  'a member whose files are not': {
    flags: ALL_FILES,
    files: [
      ['hidden', '/tls/cert'],
      ['unreadable', '/tls/key'],
      ['dangling', '/tls/trusted-ca', '../gone.pem'],
      stat('/tls/peer-cert', '? root root 1 1 regular file'),
      ['kind', '/tls/peer-cert', 'pkcs12'],
      stat('/tls/peer-key'),
      ['denied', '/tls/peer-key', '/tls', '700 root:root', 'unlabeled_t'],
      ['label', '/tls/peer-key', 'PRIVATE KEY'],
      ['whole', '/tls/peer-key', 'begin'],
      stat('/tls/peer-trusted-ca'),
      ['denied', '/tls/peer-trusted-ca', '/tls/peer-trusted-ca', '', '?'],
      ['kind', '/tls/peer-trusted-ca', 'folder'],
      stat('/tls/client-crl'),
      ['stat', '/a.etcd', 'folder', '755 root root 4096 1700000000 directory', '/a.etcd'],
      ['room', '/a.etcd', '4096 0 0', ''],
      ['readonly', '/a.etcd'],
      ['alien', '/a.etcd', '/a.etcd/member/snap', 'root'],
      ['log', 'etcd.service', 'journal', Buffer.from('cut')],
    ],
  },
  'keys of every kind': {
    flags: ['--key-file=/tls/one', '--peer-key-file=/tls/two', '--cert-file=/tls/three', '--peer-cert-file=/tls/four'],
    files: [
      stat('/tls/one'),
      ...KEY_MARKS('/tls/one'),
      ['encrypted', '/tls/one', ''],
      ['publickey', '/tls/one'],
      stat('/tls/two'),
      ...KEY_MARKS('/tls/two'),
      ['publickey', '/tls/two'],
      stat('/tls/three'),
      ['kind', '/tls/three', 'key'],
      stat('/tls/four'),
      ['kind', '/tls/four', 'der'],
      ['unreadable', '/a.etcd'],
      ['nouser', 'etcd'],
    ],
  },
  'keys without their marks, without openssl, and none': {
    flags: ['--key-file=/tls/one', '--peer-key-file=/tls/two', '--cert-file=/tls/three', '--peer-cert-file=/tls/four'],
    files: [
      stat('/tls/one'),
      ...KEY_MARKS('/tls/one').filter(([, , mark]) => mark !== 'begin'),
      stat('/tls/two'),
      ...KEY_MARKS('/tls/two'),
      stat('/tls/three'),
      ['kind', '/tls/three', 'empty'],
      stat('/tls/four'),
      ['kind', '/tls/four', 'binary'],
    ],
  },
  'a certificate in place of a key': {
    flags: ['--key-file=/tls/one', '--peer-key-file=/tls/two'],
    files: [
      stat('/tls/one'),
      ['label', '/tls/one', 'CERTIFICATE'],
      stat('/tls/two'),
      ['publickey', '/tls/two'],
      ['tried', 'etcd'],
    ],
  },
  'a member without root’s rights': { privilege: 'none', flags: [], user: 'root' },
  'a masked service': {
    records: [record('unit', ['Id=etcd.service']), record('unit', ['LoadState=masked']), record('unit', [''])],
  },
  'the gateway of etcd': {
    records: [process({ pid: 7, argv: ['gateway', 'start', '--endpoints=10.0.0.1:2379', '--listen-addr=:23790'] })],
    about: { clientUrl: 'http://10.0.0.2:23790' },
  },
  'peer traffic': {
    records: [4000, 5000].map((port) =>
      process({ pid: port, argv: [`--name=b${port}`, `--listen-client-urls=http://10.0.0.1:${port}`] }),
    ),
    about: { clientUrl: 'https://10.0.0.2:3379', peerUrl: 'https://10.0.0.2:3380' },
    files: [['log', 'kernel', 'kernel', log(at(1, 'kernel', 'mmc0: error -110'))]],
  },
  'no etcd': { records: [] },
  'a host of Kubernetes without etcd': { records: [record('runs', ['kubelet'])] },
  'a host that breaks off': { flags: [], end: '' },
} satisfies Record<string, Host>;

async function gather({ records, flags = [], user, files = [], about, end = 'end\t\n', privilege = 'root' }: Host) {
  const asked: string[] = [];
  const started = process({ pid: 7, argv: ['--name=a', ...flags], service: 'etcd', ...(user && { user }) });
  const found = records ?? [started, unit('etcd', '[Service]\nExecStart=/usr/bin/etcd\nUser=etcd\n', { MainPID: 7 })];
  const host = fakeTransport('pi1', (_script, { input, privileged }) => {
    const text = String(input);
    if (text.includes(DOCTOR_FILES_SCRIPT.slice(-200))) {
      asked.push(...text.slice(text.lastIndexOf('say end')).split('\n').slice(2, -2));
      asked.push(privileged === true ? 'as root' : 'as this user');
      return { stdout: `@etcd-wizard-facts\n${writeSeen(files)}${end}`, stderr: 'first\nkilled\n' };
    }
    const id = privilege === 'root' ? 'root uid=0(root)' : 'none uid=1000(pi)';
    const facts = [record('uptime', ['50.0']), record('hostname', ['pi1']), ...found.flat()];
    const clock = '@etcd-wizard-clock 1700000050000000000';
    return { code: 42, stdout: `${clock}\n@etcd-wizard-look ${id}\n@etcd-wizard-facts\n${write(facts)}end\t\n` };
  });
  Object.assign(host, { label: 'pi@pi1', kind: 'ssh', privilege });
  const target = { name: 'a', ...about };
  const { member, lines, gaps } = await gatherHost(host, target, { signal: new AbortController().signal });
  return {
    ...member,
    asked: asked.map((each) => each.replaceAll('\t', ' ').trim()),
    files: Object.fromEntries(Object.values(member.files).map((file) => [file.path, file])),
    lines: lines.map(({ program, message }) => `${program}: ${message}`),
    gaps: gaps.map(({ what }) => what),
  };
}

const including = (...entries: string[]) => expect.arrayContaining(entries);

const EXPECTED: Record<keyof typeof HOSTS, object> = {
  'a member whose files are in order': {
    // Of a key only the public half leaves the host.
    asked: including('user etcd', 'public /tls/a.pem', 'key /tls/a.key', 'data /data', 'data /wal', 'as root'),
    dataDir: { hasWal: true, mode: 0o700, owner: 'etcd', freeBytes: 4_096_000, freeFiles: 20, dbBytes: 20_480 },
    files: {
      '/tls/a.pem': { mode: 0o644, owner: 'root', target: '/srv/a.pem', certificates: [{ subject: 'CN=desk1' }] },
      '/tls/a.key': { key: { encrypted: false, publicKey: SPKI.toString('base64'), algorithm: 'ecdsa-p256' } },
    },
    lines: [expect.stringMatching(/^etcd: publish/), expect.stringMatching(/^kernel: Out of/), 'etcd: old line'],
    gaps: [],
  },
  'a member whose files are not': {
    asked: including('key /tls/key', 'key /tls/peer-key', 'public /tls/trusted-ca', 'public /tls/peer-crl'),
    dataDir: { hasWal: false, readOnly: true, alien: { path: '/a.etcd/member/snap', owner: 'root' } },
    files: {
      '/tls/cert': { unreadable: 'searching its directory requires root access' },
      '/tls/key': { unreadable: 'reading it requires root access' },
      '/tls/trusted-ca': { exists: false, target: '../gone.pem', damage: 'it is a broken link' },
      '/tls/peer-cert': { damage: 'it is a PKCS#12 container (.p12, .pfx); etcd reads PEM' },
      '/tls/peer-key': { denied: '/tls (mode 0700, root:root, unlabeled_t)', damage: 'the END line is missing' },
      '/tls/peer-trusted-ca': { denied: '/tls/peer-trusted-ca (mode unknown)', damage: 'it is a directory' },
      '/tls/client-crl': { damage: 'it is not a regular file' },
      '/tls/peer-crl': { exists: false },
    },
    gaps: ['could not check whether the etcd user can read its files', 'could not decompress the log etcd.service'],
  },
  'keys of every kind': {
    files: {
      '/tls/one': { key: { encrypted: true } },
      '/tls/two': { damage: 'openssl finds no key in it' },
      '/tls/three': { damage: expect.stringMatching(/^it contains a private key/) },
      '/tls/four': { damage: 'it is in binary form (DER); etcd reads PEM' },
    },
    gaps: ['etcd’s data was not checked: /a.etcd is unreadable', 'the etcd user "etcd" does not exist'],
  },
  'keys without their marks, without openssl, and none': {
    files: {
      '/tls/one': { damage: 'the BEGIN marker must start its own line' },
      '/tls/two': { key: { unread: true } },
      '/tls/three': { form: 'empty' },
      '/tls/four': { form: 'binary' },
    },
  },
  'a certificate in place of a key': {
    files: { '/tls/one': { blocks: ['CERTIFICATE'] }, '/tls/two': { form: 'none' } },
  },
  'a member without root’s rights': {
    asked: including('as this user'),
    gaps: ['no root access: keys, data and most of etcd’s files were not checked'],
  },
  'a masked service': { asked: [], notRunning: { manager: 'systemd: etcd.service', said: 'masked' } },
  'the gateway of etcd': { asked: [], proxy: { pid: 7, endpoints: '10.0.0.1:2379' } },
  'peer traffic': {
    others: [{ name: 'b4000' }, { name: 'b5000' }],
    gaps: ['no etcd with this name or address was found on this host, only b4000 (by hand), b5000 (by hand)'],
  },
  'no etcd': { gaps: ['etcd is not running on this host, and no service that starts it was found'] },
  'a host of Kubernetes without etcd': {
    asked: including('journal kubelet.service words:etcd'),
    gaps: ['etcd is not running on this host, and no static pod manifest starts it'],
  },
  'a host that breaks off': { gaps: ['The host inspection ended early: killed'] },
};

it.each(Object.keys(HOSTS) as (keyof typeof HOSTS)[])('inspects a host: %s', async (title) => {
  expect(await gather(HOSTS[title])).toMatchObject(EXPECTED[title]);
});
