/**
 * Decides whether an "unknown authority" error is a member's, which shows a cause, or a client's, which is only a
 * symptom.
 */

import { isRefusedGateway } from '../../checks/refused-usage.ts';
import type { LogLine } from '../../evidence.ts';
import type { Pattern } from '../types.ts';

/**
 * The error without "(possibly because of …". Go adds that, perhaps cut off by a terminal, if a CA of the right name
 * did not match.
 */
export const UNKNOWN_AUTHORITY = /^x509: certificate signed by unknown authority(?! \(p)/;

/** Whether a member logged the line. In a client's output, the same error is the symptom "unknown-authority". */
export const isOfMember = ({ program, side, port }: LogLine): boolean =>
  program === 'etcd' || side === 'acceptor' || port === 'peer';

/**
 * Excludes etcd's rejection of its own gateway, which is also only a symptom: the server certificate may just lack its
 * intermediate.
 */
export const isRefusedByMember: Pattern['when'] = (line, _match, lines) =>
  isOfMember(line) && !isRefusedGateway(line, lines);
