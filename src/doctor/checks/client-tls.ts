/** What a pasted text shows about a client’s certificate, and whether etcd answered the client. */

import { t } from '../../base/language.ts';
import type { RuleMatch } from '../causes/types.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { findProgram, recognizeClient } from '../log/client-program.ts';
import { readTypedCommands } from '../log/typed-command.ts';

export const CERTIFICATE_REQUIRED = /remote error: tls: certificate required/;
export const NONE_PROVIDED = /tls: client didn't provide a certificate/;

export const mayWithholdCertificate = (lines: readonly LogLine[]): boolean =>
  findProgram(recognizeClient(lines))?.limits.withholdsCertificate === true;

export const ANSWER =
  /\betcdserver: \w|"(?:GET|POST|PUT|DELETE) \/\S{1,400} HTTP\/1\.[01]" [24]\d\d\b|^\{"(?:etcdserver|health|header|action|errorCode)":/;
/** An answer does not rule out a line that names the fault itself. */
const IS_SPECIFIC = /x509|\btls\b|certificate|HTTP response|refused|proxy/i;
/** An older answer proves nothing: a certificate may have expired since. */
const MAX_ROWS_BEFORE = 30;

/** Any answer from etcd shows that the client's endpoint, certificates and route are fine. */
export function findAnswer({ id, lines = [] }: RuleMatch, evidence: Evidence): string | undefined {
  if (evidence.source !== 'lines' || lines.length === 0) return undefined;
  if (lines.some(({ raw, program }) => program === 'etcd' || IS_SPECIFIC.test(raw))) return undefined;
  // curl has the CA that this client lacks.
  if (id === 'client-without-ca' && readTypedCommands(evidence.lines).isReachedWithCa) return undefined;
  const last = lines.reduce((newest, { row = 0 }) => Math.max(newest, row), 0);
  const [dialled, ...others] = new Set(lines.flatMap(({ remote }) => remote ?? []));
  const isSameHost = ({ remote = dialled }: LogLine): boolean =>
    others.length === 0 && (dialled === undefined || remote === dialled);
  const answer = evidence.lines.find(
    (line) =>
      line.program !== 'etcd' && ANSWER.test(line.raw) && (line.row ?? 0) >= last - MAX_ROWS_BEFORE && isSameHost(line),
  );
  return answer && t`etcd responded to this client: ${quoteLine(answer)}`;
}

const REFUSED = /remote error: tls: (?:bad|unknown|expired) certificate(?! authority)/;

const SCRAPES = /:\d{2,5}\/metrics\b/;

export const listRefusedClients = ({ lines }: Evidence): LogLine[] =>
  lines.filter(({ raw, program, port }) => program !== 'etcd' && port !== 'peer' && REFUSED.test(raw));

export const isScraping = ({ raw }: LogLine): boolean => SCRAPES.test(raw);
