import { isRefusedGateway } from '../../checks/refused-usage.ts';
import type { LogLine } from '../../evidence.ts';
import type { Pattern } from '../types.ts';

/** In brackets Go adds why a CA of the right name did not match; a terminal may have cut that off. */
export const UNKNOWN_AUTHORITY = /^x509: certificate signed by unknown authority(?! \(p)/;

/** In a client's output the same error is the symptom "unknown-authority". */
export const isOfMember = ({ program, side, port }: LogLine): boolean =>
  program === 'etcd' || side === 'acceptor' || port === 'peer';

/** For etcd's own gateway, too, it is a symptom: the server certificate may only lack its intermediate. */
export const isRefusedByMember: Pattern['when'] = (line, _match, lines) =>
  isOfMember(line) && !isRefusedGateway(line, lines);
