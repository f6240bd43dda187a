/** Errors that no rule knows, classified by their prefix: Go’s TLS, certificates, etcd’s own data. */

import { t } from '../../base/language.ts';
import type { Symptom } from '../causes/types.ts';
import type { LogLine } from '../evidence.ts';

/** Packages that read etcd’s own data, from zap's caller or capnslog’s package name. */
const OF_DATA = /^(?:\S*\/)?(?:raft|mvcc|wal|snap|membership|lease|backend|schema|storage|store|alarm|auth)\b/;
const onData = ({ fields }: LogLine): boolean => OF_DATA.test(fields.caller ?? fields.package ?? '');

export const GENERAL_SYMPTOMS: readonly Symptom[] = [
  {
    id: 'etcd-crashed',
    example: 'panic: …',
    meaning: t`etcd stopped because of an impossible state: its data contradicts itself, or this release has a bug.`,
    patterns: [
      {
        match: /./,
        on: 'message',
        certainty: 'proved',
        program: ['etcd'],
        blames: 'printer',
        when: (line) => line.level === 'fatal' && onData(line),
      },
      {
        match: /^(?:panic|fatal error): /,
        on: 'message',
        certainty: 'proved',
        blames: 'printer',
        // Any Go program may panic: the stack frames show which one did.
        when: ({ program }, _match, lines) =>
          program === 'etcd' || lines.some(({ raw }) => /go\.etcd\.io\/|coreos\/etcd\//.test(raw)),
      },
    ],
    isVague: true,
    candidates: ['database-damaged', 'snapshot-restore', 'version-incompatible', 'disk-error'],
    rareCauses: ['flag-value'],
    decide: [
      t`Consider the latest changes: a restore, an upgrade, a power cut, files copied into the data directory.`,
      t`Check whether the other members are running. If they are, this one can be removed, emptied and added again without data loss.`,
    ],
  },
  {
    id: 'tls-disagreement',
    example: 'tls: unexpected message',
    meaning: t`The two ends do not agree about a detail of the TLS handshake, or a device between them changes it.`,
    // "tls: verify: true" is a setting.
    patterns: [{ match: /^(?:(?:local|remote) error: )?tls: (?![\w-]+(?::|$))\w/, on: 'error', certainty: 'proved' }],
    isVague: true,
    candidates: ['proxy-without-http2', 'no-common-version', 'tls-to-http-port'],
    decide: [
      t`openssl s_client -connect HOST:2379 -showcerts </dev/null shows which server answers there, and whether openssl gets further.`,
      t`Check whether a proxy, a load balancer or a very old client is at one end.`,
    ],
  },
  {
    id: 'certificate-unusable',
    example: 'x509: …',
    meaning: t`Go refuses a certificate or key for the reason in the line.`,
    patterns: [
      { match: /^x509: (?!certificate specifies an incompatible key usage)\w/, on: 'error', certainty: 'proved' },
    ],
    isVague: true,
    candidates: ['certificate-not-pem', 'weak-signature', 'key-not-parsable', 'wrong-ca'],
    decide: [t`Run "openssl x509 -noout -text -in" with the certificate: it shows the details.`],
  },
];
