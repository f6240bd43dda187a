/** Rows of measured.test.ts: files, and what is not effective yet. */
import type { FileEvidence, FileRole, MemberEvidence } from '../../../../src/doctor/evidence.ts';
import { measureFiles } from '../../../../src/doctor/rules/file.ts';
import {
  detectOtherCertificate,
  detectOtherEtcd,
  detectOutdatedSettings,
  detectOutdatedUnit,
  detectOverriddenFlags,
} from '../../../../src/doctor/rules/in-force.ts';
import type { Break } from '../break.ts';
import { DAY, NOW } from '../cluster.ts';
import { answers, type Fields, fails, type Group, has, sets, stopped } from './changes.ts';

const file =
  (role: FileRole, more: Fields<FileEvidence>): Break =>
  ({ pi2 }) =>
    void Object.assign(pi2.files[role] ?? {}, more);
const runs =
  (version: string): Break =>
  ({ pi2 }) => {
    for (const part of [pi2.process, pi2.sample]) Object.assign(part ?? {}, { version });
  };
const unparsedKey = file('server-key', { key: { encrypted: false }, damage: 'it is cut off' });
const otherKey = (modifiedAt: number, algorithm = 'ed25519'): Break =>
  file('server-key', { key: { encrypted: false, algorithm, publicKey: 'other' }, modifiedAt });
const oddCa = file('client-ca', { malformed: ['x509: negative serial number'] });

export const FILES: Group[] = [
  {
    rule: measureFiles,
    rows: [
      ['a folder in the place of a file', file('peer-ca', { damage: 'it is a folder' })],
      ['a path with quotation marks', file('peer-ca', { exists: false, path: '"/ca.pem"' })],
      ['not: a file that our SSH user cannot read', file('peer-ca', { unreadable: 'denied', form: 'empty' })],
      ['not: a file of unknown content', file('peer-ca', { form: undefined })],
      ['PEM without a block', file('peer-cert', { blocks: undefined })],
      ['not: a key that the host cannot look into', file('peer-key', { key: { encrypted: false, unread: true } })],
      ['not: an unparsed key whose certificate is presented', unparsedKey],
      ['an unparsed key whose port presents nothing', unparsedKey, fails({ stage: 'tls' })],
      ['a label of OpenSSL', file('peer-cert', { blocks: ['TRUSTED CERTIFICATE'] })],
      ['not: that label beside a certificate', file('peer-cert', { blocks: ['TRUSTED CERTIFICATE', 'CERTIFICATE'] })],
      ['a key as the certificate', file('peer-cert', { blocks: ['PRIVATE KEY'] })],
      ['a key in the CA file', file('peer-ca', { blocks: ['TRUSTED CERTIFICATE', 'PRIVATE KEY'] })],
      ['not: an odd CA with which etcd has started', oddCa],
      ['an odd CA that is newer than the start', oddCa, file('client-ca', { modifiedAt: NOW })],
      ['an odd CA among members of two releases', oddCa, runs('3.4.30')],
      ['a key written less than a minute later', otherKey(NOW - 10 * DAY + 59_999)],
      ['a key written a minute later', otherKey(NOW - 10 * DAY + 60_000)],
      ['a key of a type that Go does not compare', otherKey(NOW, 'dsa')],
    ],
  },
];

const closed = fails({ stage: 'tls' }, { certificate: 'none', port: 'client' });
const changedOnDisk = sets('cert-file', '/old.pem', { onDisk: { value: '/new.pem', from: '/etc/default/etcd:3' } });
const changedFile = has({ configFile: { path: '/etc/etcd.yml', from: 'command line', modifiedAt: NOW } });
const unhealthy: Break = ({ pi2 }) => void Object.assign(pi2.sample ?? {}, { healthy: false });

const other = (more: Fields<NonNullable<MemberEvidence['others']>[number]> = {}): Break => {
  const usual = {
    manager: 'by hand',
    pid: 9,
    name: 'old',
    dataDir: '',
    clientUrls: 'https://0.0.0.0:2379',
    peerUrls: '',
  };
  return has({ others: [Object.assign(usual, more)] });
};
const isGone = has({ process: undefined });

const holdsOther =
  (...roles: FileRole[]): Break =>
  ({ pi1, pi2 }) => {
    for (const role of roles) Object.assign(pi2.files, { [role]: pi1.files[role] });
  };
const otherPair = holdsOther('server-cert', 'server-key');

const overridden = (value: string, kind: 'flag' | 'config-file' = 'flag'): Break =>
  sets('cert-file', '/a.pem', {
    kind: 'config-file',
    from: '/etc/etcd.yml:3',
    hidden: [{ value, kind, from: 'command line' }],
  });
const configured = sets('config-file', '/etc/etcd.yml');

export const IN_FORCE: Group[] = [
  {
    rule: detectOutdatedSettings,
    rows: [
      ['not: a changed setting of a healthy member', changedOnDisk],
      ['a changed setting of a port that fails', changedOnDisk, closed],
      ['a changed setting of a port that refuses the client', changedOnDisk, answers({ stage: 'after-handshake' })],
      ['a changed setting of an unhealthy member', changedOnDisk, unhealthy],
      ['not: a changed setting while another member fails', changedOnDisk, fails({ stage: 'tls' }, { to: 'pi3' })],
      ['not: a changed file of a healthy member', changedFile],
      ['a changed file', changedFile, closed],
      ['a changed setting says more than its file', changedFile, changedOnDisk, closed],
    ],
  },
  { rule: detectOutdatedUnit, rows: [['a changed unit without a process', has({ needsReload: true }), isGone]] },
  {
    rule: detectOtherEtcd,
    rows: [
      ['another etcd answers', other(), isGone],
      ['not: the member runs beside it', other()],
      ['not: the other one does not run', other({ pid: undefined }), isGone],
      ['not: the port is closed', other(), stopped],
      ['not: the name does not resolve', other(), isGone, fails({ stage: 'dns' })],
      [
        'not: only peers reach it',
        other({ clientUrls: '', peerUrls: 'https://0.0.0.0:2380' }),
        isGone,
        fails({ stage: 'tcp' }, { from: 'controller' }),
      ],
    ],
  },
  {
    rule: detectOtherCertificate,
    rows: [
      ['a refused certificate that is not the file’s', otherPair, answers({ stage: 'tls' })],
      ['the same with an unknown key', otherPair, file('server-key', { key: undefined }), answers({ stage: 'tls' })],
      ['not: an accepted certificate that is not the file’s', otherPair],
      ['not: a file that does not match its key', holdsOther('server-cert'), answers({ stage: 'tls' })],
    ],
  },
  {
    rule: detectOverriddenFlags,
    rows: [
      ['a flag that the file overrides', configured, overridden('/b.pem'), closed],
      ['not: a flag with the value of the file', configured, overridden('/a.pem'), closed],
      ['not: a key that the file has twice', configured, overridden('/b.pem', 'config-file'), closed],
    ],
  },
];
