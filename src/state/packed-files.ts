/**
 * Selects the files of a cluster's state folder for a "pack", the encrypted export for another computer. A pack is
 * untrusted, so every export and import passes `selectFiles`: unlisted files and fields are dropped, and commands are
 * rebuilt. `vault.json` is excluded, since each computer must confirm where credentials are sent.
 */

import * as z from 'zod';
import { cleanLine, isHostile } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { parseJson } from '../base/objects.ts';
import { quote, quoteAll } from '../base/quote.ts';
import { COPY_SECRET_FORMS } from '../hosts/copy-secrets.ts';
import { inspectCertificates } from '../pki/certificate.ts';
import { readPkiFile } from '../pki/pki-file.ts';
import type { LeafSpec } from '../pki/types.ts';
import { disksSchema } from '../plan/applied/record.ts';
import type {
  AdoptedMember,
  CaPart,
  RequestRecord,
  Resolved,
  RestoreRecord,
  RevokedCertificate,
  Rotation,
  UnfinishedOperation,
} from '../plan/controller-state.ts';
import { ROTATION_PHASES } from '../plan/controller-state.ts';
import { ca } from '../profile/ca-schema.ts';
import { certificateName, httpUrl, ipAddress, memberName, sha256 } from '../profile/fields.ts';
import { RELEASED_ARCHES } from '../profile/releases.ts';
import { hostSchema } from '../profile/schema.ts';
import { getKeyFile, getNextKeyFile } from './cas.ts';
import { type ClusterRecord, STATE_FORMAT } from './cluster-record.ts';
import { installedClients } from './installed-clients.ts';
import { assertKnownFormat } from './migrations.ts';
import { rebuildCommand } from './rebuild-command.ts';
import { parseCaResponse } from './requests/ca-response.ts';
import { renderRequestsReadme } from './requests/readme.ts';
import { repairRevoked } from './revoked.ts';

/** Content by path in the state folder. */
export type StateFiles = Record<string, Buffer>;
/** @returns the content to keep; undefined to drop the file. @throws for a damaged file */
type Sanitizer = (bytes: Buffer, cluster: string) => Buffer | string | undefined;
/** Makes the compiler require a schema for each field of T. */
type Fields<T> = Record<keyof T, z.ZodType>;

const text = z.string().refine((value) => !isHostile(value));
/** Text that is only shown and never compared, so it can be cleaned instead of rejected. */
const displayText = z.string().transform(cleanLine);
/** Part of a file's name or of a printed command. */
const word = z.string().regex(/^[\w*@+][\w*@+.:=,%/~-]{0,300}$/);
const name = z.string().regex(/^[\w*@+][\w*@+.:=-]{0,253}$/);
const password = z.string().regex(/^[\x21-\x7e]{1,300}\n?$/);
const base64 = z.string().regex(/^[A-Za-z0-9+/=]+$/);
const serial = z.string().regex(/^[0-9A-F]{1,64}$/);
const isSet = z.literal(true).optional();
const omitted = z.undefined().optional().catch(undefined);
const serviceName = z.string().regex(/^[\w@.:\\-]+$/);
const memberId = z.string().regex(/^\d{1,20}$/);
const anchor = z.enum(['client', 'peer']);

/** Whether the PEM text has keys if and only if `keys` is true, and likewise certificates. */
const hasExactKinds = (bytes: Buffer, { keys, certificates }: { keys: boolean; certificates: boolean }): boolean => {
  const found = readPkiFile(bytes);
  if (certificates) inspectCertificates(bytes.toString()); // throws for a damaged certificate
  return found.keys.length > 0 === keys && found.certificates.length > 0 === certificates;
};
const pemFile =
  (kinds: { keys: boolean; certificates: boolean }): Sanitizer =>
  (bytes) => {
    if (!hasExactKinds(bytes, kinds)) throw new Error('other content');
    return bytes;
  };
const CERTIFICATES = pemFile({ keys: false, certificates: true });
const KEY = pemFile({ keys: true, certificates: false });
const certificatePem = z.string().refine((value) => {
  try {
    return hasExactKinds(Buffer.from(value), { keys: false, certificates: true });
  } catch {
    return false;
  }
});

const jsonFile =
  (getSchema: (cluster: string) => z.ZodType): Sanitizer =>
  (bytes, cluster) =>
    `${JSON.stringify(getSchema(cluster).parse(JSON.parse(bytes.toString())), null, 2)}\n`;

/** Drops damaged lines. A full disk may have cut a line off; the next one then follows it without a break. */
const ndjsonFile =
  (schema: z.ZodType): Sanitizer =>
  (bytes) =>
    bytes
      .toString()
      .split(/\n|(?=\{"at":)/)
      .flatMap((line) => {
        try {
          return `${JSON.stringify(schema.parse(JSON.parse(line)))}\n`;
        } catch {
          return [];
        }
      })
      .join('');

const MEMBER = 'member (?:add|remove|replace|update)';
const rebuiltCommand = (cluster: string, verbPattern: string) =>
  z.string().transform((value) => rebuildCommand(value, verbPattern, cluster));

const revokedCertificate = z.object({
  serial,
  at: z.number(),
  authorities: z.array(sha256),
  client: displayText.optional(),
  fingerprint: name.optional(),
  member: displayText.optional(),
  hasLeft: isSet,
} satisfies Fields<RevokedCertificate>);
export const revokedCertificates = z.array(revokedCertificate.transform(repairRevoked));
const resolved = z
  .object({
    token: name,
    versions: z.record(memberName, name),
    packageOnlyHosts: z.array(memberName),
    keyAlgorithms: z.record(word, name),
    archives: z.partialRecord(z.enum(RELEASED_ARCHES), z.object({ source: text, sha256, version: name })),
    revoked: revokedCertificates,
    revocationPorts: z.array(anchor),
    disks: disksSchema,
  } satisfies Fields<Resolved>)
  .partial();
const getRecordSchema = (cluster: string) =>
  z.object({
    format: z.literal(STATE_FORMAT).optional(),
    resolved: resolved.optional(),
    bootstrappedAt: z.number().optional(),
    provedAt: z.number().optional(),
    adopted: z
      .record(
        memberName,
        z.object({
          service: serviceName.optional(),
          isControlPlane: isSet,
          settings: z.record(name, text),
        } satisfies Fields<AdoptedMember>),
      )
      .optional(),
    unreadTrust: z.array(memberName).optional(),
    uninstall: rebuiltCommand(cluster, 'uninstall').optional(),
    restore: z
      .object({
        checksum: sha256,
        token: name,
        revisionBump: z.int().positive().optional(),
        begunAt: z.number(),
        // The snapshot has a different path on another computer.
        command: z.string().transform(() => quoteAll(['etcd-wizard', 'snapshot', 'restore', cluster, 'FILE'])),
        exchanges: isSet,
        // A pack lacks the rescue's snapshot, so another computer continues with an ordinary restore.
        rescue: omitted,
      } satisfies Fields<RestoreRecord>)
      .optional(),
    caPlace: text.optional(),
    withheld: z.array(memberName).optional(),
    memberIds: z.array(z.string().regex(/^[0-9a-f]{1,16}$/)).optional(),
  } satisfies Fields<ClusterRecord>);

const caPart = z.object({
  certificatePem,
  chainPem: certificatePem.optional(),
  keyFile: z
    .enum(['client', 'peer'].flatMap((each) => [getKeyFile(each as 'client'), getNextKeyFile(each as 'client')]))
    .optional(),
} satisfies Fields<CaPart>);
const rotation = z.object({
  phase: z.enum(ROTATION_PHASES),
  since: z.number(),
  verified: isSet,
  cas: z.partialRecord(anchor, z.object({ from: caPart, to: caPart })),
  atOnce: isSet,
  stolen: isSet,
  isThiefOut: isSet,
  signer: ca.optional(),
} satisfies Fields<Rotation>);
const getOperationsSchema = (cluster: string) => {
  const entry = z.object({
    kind: z.enum(['members', 'addresses', 'packages']),
    command: rebuiltCommand(cluster, `upgrade|${MEMBER}`),
    begunAt: z.number(),
    members: z.array(memberName),
    decided: z.object({
      leavingId: memberId.optional(),
      // The host that is being replaced. Its name may carry a mark, so it is not validated as a member's name.
      retires: hostSchema.extend({ name: text }).optional(),
      formerUrls: z.array(httpUrl('')).optional(),
      client: displayText.optional(),
    } satisfies Fields<Omit<UnfinishedOperation['decided'], 'bootIds'>>),
  } satisfies Fields<UnfinishedOperation>);
  // The commands of these kinds may name files of the exporting computer. `replay` finishes them too.
  const replayed = entry.extend({
    kind: z.enum(['replay', 'revocation', 'alerts', 'release']),
    command: z.string().transform(() => quoteAll(['etcd-wizard', 'replay', cluster])),
  });
  // These leave no partial state that another computer needs to know about.
  const droppedKinds = z.enum(['renewal', 'restart', 'reboot', 'drill', 'defrag', 'keys']);
  const dropped = z.object({ kind: droppedKinds }).transform(() => []);
  return z.array(z.discriminatedUnion('kind', [entry, replayed, dropped])).transform((entries) => entries.flat());
};

const spec = z.object({
  id: word,
  role: z.enum(['server', 'peer', 'client']),
  host: memberName.optional(),
  anchor,
  commonName: name,
  organization: text.optional(),
  anonymous: z.boolean().optional(),
  dnsNames: z.array(certificateName),
  ipAddresses: z.array(ipAddress),
  keyAlgorithm: name,
  validityDays: z.number(),
} satisfies Fields<LeafSpec>);
const getRequestsSchema = (cluster: string) =>
  z.record(
    word,
    z.object({
      csrPem: z
        .string()
        .regex(/^-----BEGIN CERTIFICATE REQUEST-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE REQUEST-----\s*$/),
      publicKey: base64,
      keySha256: sha256,
      command: rebuiltCommand(cluster, MEMBER).optional(),
      // This command may name files of the exporting computer, and `replay` installs the certificate as well.
      resume: omitted,
      spec,
    } satisfies Fields<Omit<RequestRecord, 'lost' | 'certificatePem'>>),
  );

const journalLine = z.object({
  at: z.iso.datetime(),
  action: word,
  state: z.enum(['started', 'done', 'failed']),
  code: name.optional(),
  elapsedMs: z.number().optional(),
});
const clientLine = z.object({
  at: z.iso.datetime(),
  client: displayText,
  fingerprint: name,
  issuer: displayText,
  issuerKeyId: name.optional(),
  notAfter: z.number(),
  serial: serial.optional(),
  to: displayText.optional(),
  login: displayText.optional(),
});

/** What an external CA sent back, and the requests. */
const readResponse: Sanitizer = (bytes) =>
  bytes.length <= MAX_BYTES.pem && parseCaResponse('', bytes).problem === undefined ? bytes : undefined;

const INDEX = 'requests/index.json';
const README = 'requests/README.txt';
/** The first match applies. The CA's certificate is written last, since it marks the folder as a cluster. */
const PACKED_FILES: readonly (readonly [RegExp, Sanitizer])[] = [
  [/^cluster\.json$/, jsonFile(getRecordSchema)],
  [/^operations\.json$/, jsonFile(getOperationsSchema)],
  [/^issued\.json$/, jsonFile(() => z.record(word, z.object({ certificatePem, keySha256: sha256, imported: isSet })))],
  [/^rotation\.json$/, jsonFile(() => rotation)],
  [/^database-sizes\.json$/, jsonFile(() => z.array(z.object({ at: z.number(), bytes: z.number() })))],
  [/^journal\.ndjson$/, ndjsonFile(journalLine)],
  [/^issued-clients\.ndjson$/, ndjsonFile(clientLine)],
  // Passed through: this file is only used for comparisons, and is validated whenever it is read.
  [/^last-applied\.json$/, (bytes) => bytes.toString()],
  [/^installed-clients\.json$/, jsonFile(() => installedClients)],
  [/^clients\/[\w.][\w.:@-]*\.pem$/, pemFile({ keys: true, certificates: true })],
  [/^clients\/\w[\w.:@-]*\.pending$/, KEY],
  [/^clients\/\w[\w.:@-]*\.password$/, (bytes) => password.parse(bytes.toString())],
  [/^requests\/index\.json$/, jsonFile(getRequestsSchema)],
  // Regenerated, since it contains commands.
  [/^requests\/README\.txt$/, () => undefined],
  [/^requests\/(?:done\/\w[\w.:-]*\/)?[^./\\\p{C}][^/\\\p{C}]{0,200}$/u, readResponse],
  [/^(?:former-ca\/\w+\/|next-)?(?:peer-)?ca-key\.pem$/, KEY],
  [/^(?:peer-)?ca-chain\.pem$/, CERTIFICATES],
  ...Object.entries(COPY_SECRET_FORMS).map(([file, form]): [RegExp, Sanitizer] => [
    new RegExp(`^copies/${file}$`),
    (bytes) => z.string().regex(form).parse(bytes.toString()),
  ]),
  [/^notify-secret\.json$/, jsonFile(() => z.object({ to: text, secret: text.max(4096) }))],
  [/^vault-ca\.pem$/, CERTIFICATES],
  // An empty copy stands for a file of the profile that is not packed, because it holds the CA's key.
  [/^profile-files\/(?:ca|ca-chain|vault-ca)\.pem$/, (bytes, name) => (bytes.length ? CERTIFICATES(bytes, name) : '')],
  [/^former-ca\/\w+\/(?:peer-|stolen-)?ca\.pem$/, CERTIFICATES],
  [/^peer-ca\.pem$/, CERTIFICATES],
  [/^ca\.pem$/, CERTIFICATES],
];

const findRule = (path: string): number => PACKED_FILES.findIndex(([pattern]) => pattern.test(path));
export const isPackedFile = (path: string): boolean => findRule(path) >= 0;

/**
 * The files to pack or import, in the order in which they must be written.
 * @param source of the files, for messages
 * @throws WizardError `bad-input` for a damaged file, `state` for a newer format
 */
export function selectFiles(files: StateFiles, cluster: string, source: string): StateFiles {
  assertKnownFormat(parseJson(files['cluster.json']?.toString() ?? ''), STATE_FORMAT, source);
  const selected: StateFiles = {};
  const listed = Object.keys(files).filter(isPackedFile);
  for (const path of listed.sort((a, b) => findRule(a) - findRule(b))) {
    const content = sanitize(files, path, cluster, source);
    if (content !== undefined) selected[path] = Buffer.from(content);
  }
  const requests = Object.values(JSON.parse(selected[INDEX]?.toString() ?? '{}') as Record<string, RequestRecord>);
  if (requests.length === 0) return selected;
  return { [README]: Buffer.from(renderRequestsReadme(cluster, quote(cluster), requests)), ...selected };
}

function sanitize(files: StateFiles, path: string, cluster: string, source: string): Buffer | string | undefined {
  try {
    return PACKED_FILES[findRule(path)]?.[1](files[path] ?? Buffer.of(), cluster);
  } catch (cause) {
    throw new WizardError('bad-input', t`${path} in ${cleanLine(source)} is corrupt.`, {
      why: t`It is not in the format etcd-wizard writes. Nothing was changed.`,
      cause,
    });
  }
}
