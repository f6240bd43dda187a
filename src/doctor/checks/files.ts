/** Certificate and key files, checked as Go's tls.X509KeyPair and etcd's NewCertPool read them. */

import { uniq } from 'es-toolkit/array/uniq';
import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { compareVersions } from '../../etcd/versions.ts';
import { ifContainer, type Observation, type Remedy, type Verdict } from '../causes/types.ts';
import type { Evidence, FileEvidence, FileRole, MemberEvidence } from '../evidence.ts';
import { CLIENT, findMember, formatFile, formatSide, formatTime, memoize } from '../queries.ts';
import { getEtcdVersion } from './settings.ts';

type Kind = 'certificate' | 'key' | 'ca' | 'crl';

interface HostFile {
  /** Member, or '' for this computer. */
  host: string;
  kind: Kind;
  file: FileEvidence;
}

const KINDS: Record<FileRole, Kind> = {
  'server-cert': 'certificate',
  'server-key': 'key',
  'client-ca': 'ca',
  'peer-cert': 'certificate',
  'peer-key': 'key',
  'peer-ca': 'ca',
  'client-crl': 'crl',
  'peer-crl': 'crl',
  'client-cert-of-server': 'certificate',
};

const listFiles = ({ client, members }: Evidence): HostFile[] => [
  ...(['ca', 'certificate', 'key'] as const).flatMap((kind) => {
    const file = client?.[kind];
    return file === undefined ? [] : { host: CLIENT, kind, file };
  }),
  ...members.flatMap((member) =>
    (Object.entries(listLoadedFiles(member)) as [FileRole, FileEvidence][]).map(([role, file]) => ({
      host: member.name,
      kind: KINDS[role],
      file,
    })),
  ),
];

/** The certificate and key pairs that auto-tls has generated. Incomplete pairs are left out: etcd regenerates them. */
const listAutoTlsPairs = ({ autoTlsFiles = {} }: MemberEvidence) =>
  PAIRS.flatMap(([, certificateRole, keyRole]) => {
    const [certificate, key] = [autoTlsFiles[certificateRole], autoTlsFiles[keyRole]];
    return certificate?.exists && key?.exists ? { certificateRole, keyRole, certificate, key } : [];
  });

function listLoadedFiles(member: MemberEvidence): MemberEvidence['files'] {
  const files = { ...member.files };
  for (const { certificateRole, keyRole, certificate, key } of listAutoTlsPairs(member))
    Object.assign(files, { [certificateRole]: certificate, [keyRole]: key });
  return files;
}

/** The files of each auto-tls pair that etcd cannot load. */
export const listBrokenAutoTlsFiles = (member: MemberEvidence): FileEvidence[] =>
  listAutoTlsPairs(member).flatMap(({ certificate, key }) => {
    const host = member.name;
    const problem =
      findProblem({ host, kind: 'certificate', file: certificate }) ??
      findProblem({ host, kind: 'key', file: key }) ??
      comparePair(certificate, key);
    return problem === undefined ? [] : [certificate, key];
  });

/** `not-examined`: the doctor could not read the file, parse its key, or test the access of etcd's user. */
export function getFileState(member: MemberEvidence, role: FileRole): 'good' | 'bad' | 'not-examined' {
  const file = listLoadedFiles(member)[role];
  if (file === undefined) return 'not-examined';
  if (findProblem({ host: member.name, kind: KINDS[role], file }) !== undefined) return 'bad';
  const user = member.container?.user ?? member.notRunning?.user ?? 'root';
  const isAccessKnown = user === 'root' || member.resources?.reader !== undefined;
  return file.form === undefined || file.key?.unread || !isAccessKnown ? 'not-examined' : 'good';
}

const QUOTATION_MARK = /["'“”‘’„]/;
/** For a path with quotation marks in it. The file usually exists, so the default advice to copy it would mislead. */
const REMOVE_QUOTES: Remedy = {
  instructions: [
    t`Remove the quotation marks around the path in etcd’s settings, and start etcd again.`,
    ifContainer(
      t`A container keeps its old settings until it is recreated. First make sure that etcd’s data is in a volume.`,
    ),
  ],
  commands: [],
};

/** Compose and --env-file pass quotes on to etcd. */
function unquotePaths(member: MemberEvidence | undefined): Pick<Verdict, 'settings'> {
  const entries = (member?.container?.tool ? member.settings : []).flatMap(({ flag, value }) => {
    const path = /^(["'])([^"']+)\1$/.exec(value)?.[2];
    return path !== undefined && /(?:cert|key|ca)-file$/.test(flag) ? [[flag, path]] : [];
  });
  return entries.length === 0 ? {} : { settings: Object.fromEntries(entries) };
}

/** Checks every file and key pair. All of these verdicts count as proved, because the content shows them. */
export const checkFiles = memoize((evidence: Evidence): Verdict[] => {
  const toVerdict = (id: Verdict['id'], host: string, file: FileEvidence, text: string): Verdict => ({
    id,
    hosts: [host],
    text: `${formatFile(file, host)} ${text}.`,
    values: { file: file.path, host: formatSide(host) },
    // A replay does not replace a directory with a file.
    ...(file.damage === FOLDER_DAMAGE && { isManual: true }),
    ...(id === 'file-missing' &&
      host !== CLIENT &&
      QUOTATION_MARK.test(file.path) && { ...REMOVE_QUOTES, ...unquotePaths(findMember(evidence, host)) }),
  });
  return [
    ...listFiles(evidence).flatMap((hostFile) => {
      const [id, text] = findProblem(hostFile) ?? [];
      const isHarmless =
        (PARSER_DEPENDENT_PROBLEMS.includes(id) && isPresented(evidence, hostFile)) ||
        (id === 'certificate-malformed' && isReadByEtcd(evidence, hostFile.host, hostFile.file.path));
      return id === undefined || text === undefined || isHarmless
        ? []
        : toVerdict(id, hostFile.host, hostFile.file, text);
    }),
    ...evidence.members.flatMap((member) => {
      const version = getEtcdVersion(member);
      // Before 3.6 etcd accepts PEM and DER of any version, since then only DER of version 2 (x509.ParseRevocationList).
      if (version === undefined || compareVersions(version, '3.6.0') < 0) return [];
      return [member.files['client-crl'], member.files['peer-crl']].flatMap((file) => {
        if (file?.crl === undefined || (file.form === 'der' && file.crl.version === 2)) return [];
        const actualFormat = file.form === 'der' ? t`is version ${file.crl.version ?? 1}` : t`is PEM`;
        return toVerdict(
          'crl-not-readable',
          member.name,
          file,
          t`${actualFormat}; etcd ${version} reads only version 2 in DER format`,
        );
      });
    }),
    ...listPairs(evidence).flatMap(({ host, certificate, key }) => {
      const [id, text] = comparePair(certificate, key) ?? [];
      return id === undefined || text === undefined ? [] : toVerdict(id, host, certificate, text);
    }),
  ];
});

/**
 * Whether etcd has accepted a file that the doctor considers malformed. Go releases differ in what they parse (1.23
 * refuses negative serial numbers, depending on etcd's go.mod). If etcd has been running since after the file was
 * written, its release accepted the file, and so do the other members if all run the same version.
 */
export function isReadByEtcd(evidence: Evidence, host: string, path: string | undefined): boolean {
  const versions = uniq(evidence.members.flatMap((each) => (each.process ? (getEtcdVersion(each) ?? []) : [])));
  const { files = {}, process, notRunning } = findMember(evidence, host) ?? {};
  const file = Object.values(files).find((each) => each.path === path);
  const { startedAt = 0 } = process ?? {};
  if (file === undefined || versions.length !== 1 || notRunning !== undefined) return false;
  // The file counts only if the doctor can parse all of it. One that no parser reads was replaced after the start,
  // whatever its date is (cp -p, rsync). A certificate that only Go rejects is in both `certificates` and `malformed`.
  const { certificates, malformed = [], modifiedAt = startedAt } = file;
  return modifiedAt < startedAt && malformed.length > 0 && certificates.length >= malformed.length;
}

/**
 * Problems on which Go and the doctor's parser may disagree, so they do not count for a file that `isPresented`. An
 * encrypted key is also `key-not-parsable`, but always counts.
 */
const PARSER_DEPENDENT_PROBLEMS: readonly Observation['id'][] = ['certificate-malformed', 'key-not-parsable'];

const PAIRS = [
  ['client', 'server-cert', 'server-key'],
  ['peer', 'peer-cert', 'peer-key'],
] as const;

/**
 * Whether the file belongs to a certificate and key that a port actually presents. etcd rereads both for each handshake
 * (transport.TLSInfo, GetCertificate), so Go accepts them, whatever other parsers say: unlike OpenSSL, it ignores the
 * public half of a key file.
 */
const isPresented = ({ members, dials }: Evidence, { host, file }: HostFile): boolean =>
  members.some(({ name, files }) =>
    PAIRS.some(([port, certificate, key]) => {
      const own = files[certificate]?.certificates[0]?.fingerprint;
      return (
        name === host &&
        own !== undefined &&
        file.key?.encrypted !== true &&
        [files[certificate], files[key]].includes(file) &&
        dials.some((dial) => dial.to === name && dial.port === port && dial.chain[0]?.fingerprint === own)
      );
    }),
  );

/** The `damage` that the gathering code records for a path that is a folder. */
const FOLDER_DAMAGE = t`it is a directory`;

type Problem = readonly [id: Verdict['id'], text: string] | undefined;

function findProblem({ host, kind, file }: HostFile): Problem {
  const isCrl = kind === 'crl';
  if (!file.exists)
    return [
      // A list that no mount provides needs the mount, like any other file.
      isCrl && file.inside?.mounted !== false ? 'crl-not-readable' : 'file-missing',
      file.target === undefined ? t`does not exist${describePath(file.path)}` : t`is a broken link (${file.target})`,
    ];
  if (file.denied !== undefined)
    return [isCrl ? 'crl-not-readable' : 'file-unreadable', t`cannot be read by the service user: ${file.denied}`];
  if (file.damage === FOLDER_DAMAGE) return [isCrl ? 'crl-not-readable' : 'file-is-directory', t`is a folder`];
  // On this computer, the client cannot read the file either. On a member, only the SSH user was denied, not etcd.
  if (file.unreadable !== undefined && host === CLIENT)
    return ['file-unreadable', t`cannot be read: ${file.unreadable.replace(/\.$/, '')}`];
  if (file.unreadable !== undefined || file.form === undefined) return undefined;
  if (isCrl) return findCrlProblem(file);
  const isPem = file.form === 'pem' && (file.blocks ?? []).length > 0;
  if (kind === 'key') return isPem ? findKeyProblem(file) : ['key-not-pem', formatForm(file)];
  if (isPem) return findCertificateProblem(file, kind);
  return kind === 'ca'
    ? ['ca-file-empty', t`${formatForm(file)}, so no certificates are trusted`]
    : ['certificate-not-pem', formatForm(file)];
}

function findCrlProblem(file: FileEvidence): Problem {
  // A list that is too large for the doctor to read is no problem for etcd.
  if (file.crl !== undefined || file.form === 'oversized') return undefined;
  // DER is the right format here, so its usual explanation ("etcd reads PEM") does not apply.
  if (file.form === 'der') return ['crl-not-readable', t`is corrupt or is not a revocation list`];
  return ['crl-not-readable', t`contains no revocation list${formatDamage(file)}`];
}

/** Points out quotes or a comment in a path: a shell removes them, but an environment file may keep them. */
function describePath(path: string): string {
  if (QUOTATION_MARK.test(path)) return t`: the path includes the quotation marks`;
  return / #/.test(path) ? t`: the path includes the text after "#", which is not treated as a comment` : '';
}

const FORMS: Record<NonNullable<FileEvidence['form']>, string> = {
  pem: t`has no PEM block that Go can read`,
  der: t`is binary (DER), not PEM`,
  pkcs12: t`is a PKCS#12 container, not PEM`,
  empty: t`is empty`,
  none: t`is text without a PEM block`,
  binary: t`is binary, not PEM`,
  oversized: t`is larger than ${formatBytes(MAX_BYTES.pem)}, too large for a certificate or key`,
};
const formatDamage = ({ damage }: FileEvidence): string => (damage === undefined ? '' : `: ${damage}`);
const formatForm = (file: FileEvidence): string => `${FORMS[file.form ?? 'none']}${formatDamage(file)}`;
const formatBlocks = ({ blocks = [] }: FileEvidence): string => blocks.map((label) => `"${label}"`).join(', ');

/** Key types for which Go has a TLS signature. */
const GO_KEYS = /^(?:rsa-\d|ecdsa-p(?:256|384|521)|ed25519)/;

/** An unknown algorithm counts as supported. */
export const isUnsupportedKey = (file: FileEvidence | undefined): boolean =>
  !GO_KEYS.test(file?.key?.algorithm ?? 'ed25519');

function findKeyProblem(file: FileEvidence): Problem {
  const { key } = file;
  if (key === undefined) return ['wrong-file-content', t`is configured as the key but contains ${formatBlocks(file)}`];
  if (key.encrypted) return ['key-not-parsable', t`is encrypted with a passphrase`];
  if (key.unread) return undefined;
  if (key.publicKey === undefined)
    return ['key-not-parsable', t`contains ${formatBlocks(file)}, which cannot be parsed${formatDamage(file)}`];
  if (!isUnsupportedKey(file)) return undefined;
  return ['key-kind-unsupported', t`contains a key of unsupported type ${key.algorithm}`];
}

/** PEM labels that only OpenSSL reads as a certificate: that of `openssl x509 -trustout`, and a historical one. */
const OTHER_LABELS = /^(?:TRUSTED|X509) CERTIFICATE$/;

function findCertificateProblem(file: FileEvidence, kind: 'certificate' | 'ca'): Problem {
  const { blocks = [], certificates, malformed = [] } = file;
  const isOther = (label: string): boolean => OTHER_LABELS.test(label);
  // NewCertPool takes every block for a certificate, X509KeyPair skips the others.
  const hasExpectedBlocks =
    kind === 'ca' ? blocks.every((label) => label === 'CERTIFICATE' || isOther(label)) : blocks.includes('CERTIFICATE');
  if (!hasExpectedBlocks && kind === 'certificate' && blocks.some(isOther))
    return [
      'certificate-not-pem',
      t`contains ${formatBlocks(file)}, a label that only OpenSSL reads; Go requires "CERTIFICATE"`,
    ];
  if (!hasExpectedBlocks)
    return [
      'wrong-file-content',
      t`is configured as the ${kind === 'ca' ? t`CA file` : t`certificate`} but contains ${formatBlocks(file)}`,
    ];
  const [error = 'x509: malformed certificate'] = malformed;
  if (malformed.length === 0 && certificates.length > 0) return undefined;
  return ['certificate-malformed', t`contains a certificate that Go cannot parse (${error})${formatDamage(file)}`];
}

const listPairs = ({ client, members }: Evidence): { host: string; certificate: FileEvidence; key: FileEvidence }[] =>
  [
    { host: CLIENT, certificate: client?.certificate, key: client?.key },
    ...members.flatMap((member) => {
      const files = listLoadedFiles(member);
      return PAIRS.map(([, certificate, key]) => ({
        host: member.name,
        certificate: files[certificate],
        key: files[key],
      }));
    }),
  ].flatMap(({ host, certificate, key }) => (certificate && key ? { host, certificate, key } : []));

/** Go compares the key with the first certificate. If a later one of the file matches, the order is wrong. */
function comparePair(
  certificate: FileEvidence,
  { path, key = { encrypted: false }, modifiedAt }: FileEvidence,
): Problem {
  const [leaf, ...rest] = certificate.certificates;
  // Go does not compare keys that it does not support.
  if (!GO_KEYS.test(key.algorithm ?? '') || key.publicKey === undefined || leaf === undefined) return undefined;
  if (leaf.publicKey === key.publicKey) return undefined;
  if (rest.some((each) => each.publicKey === key.publicKey))
    return [
      'certificate-order',
      t`starts with "${leaf.subject}", but the key ${path} matches a later certificate in the file`,
    ];
  // Write times a minute or more apart suggest that only one of the two was renewed.
  const { modifiedAt: written } = certificate;
  const renewal =
    written === undefined || modifiedAt === undefined || Math.abs(written - modifiedAt) < 60_000
      ? ''
      : t`: the certificate was written at ${formatTime(written)}, the key at ${formatTime(modifiedAt)}`;
  return ['key-mismatch', t`contains "${leaf.subject}", which does not match the key ${path}${renewal}`];
}
