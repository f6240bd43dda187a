/**
 * Decides whether an "unknown authority" error is a member's, which shows a cause, or a client's, which is only a
 * symptom.
 */

import { isRefusedGateway } from '../../checks/refused-usage.ts';
import type { LogLine } from '../../evidence.ts';
import type { Pattern } from '../types.ts';

/**
 * Go's error, unless "(possibly because of …" follows it, even truncated to "(p". Go adds that if a trusted CA has the
 * right name but did not verify the certificate, which is a different cause.
 */
export const UNKNOWN_AUTHORITY = /^x509: certificate signed by unknown authority(?! \(p)/;

/** Whether a member logged the line. In a client's output, the same error is the symptom "unknown-authority". */
export const isOfMember = ({ program, side, port }: LogLine): boolean =>
  program === 'etcd' || side === 'acceptor' || port === 'peer';

/**
 * Like `isOfMember`, but excludes etcd's rejection of its own JSON gateway, which connects with the server certificate.
 * That too is only a symptom: the certificate may just lack its intermediate.
 */
export const isRefusedByMember: Pattern['when'] = (line, _match, lines) =>
  isOfMember(line) && !isRefusedGateway(line, lines);
