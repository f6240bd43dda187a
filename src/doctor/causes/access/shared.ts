import type { CertificateInfo } from '../../../pki/types.ts';
import {
  type CertificateSource,
  getPeerClientCertificate,
  hasClientAuth,
  openCertificateFile,
} from '../../checks/handshakes.ts';
import type { Evidence, MemberEvidence } from '../../evidence.ts';
import { CLIENT, memoize } from '../../queries.ts';

interface Caller {
  acceptor: MemberEvidence;
  port: 'client' | 'peer';
  /** Member, or '' for this computer. */
  host: string;
  held: CertificateSource;
  leaf: CertificateInfo;
}

/** Certificates that one side presents to another, which verifies them. */
const listCallers = memoize((evidence: Evidence): Caller[] =>
  evidence.members.flatMap((acceptor) => {
    const others = evidence.members.filter((each) => each !== acceptor);
    const callers = [
      { port: 'client' as const, host: CLIENT, held: openCertificateFile(evidence.client?.certificate, CLIENT) },
      ...others.map((caller) => ({ port: 'peer' as const, host: caller.name, held: getPeerClientCertificate(caller) })),
    ];
    return callers.flatMap(({ port, host, held }): Caller[] => {
      const [leaf] = held?.certificates ?? [];
      return held && leaf && hasClientAuth(acceptor, port) ? [{ acceptor, port, host, held, leaf }] : [];
    });
  }),
);

/** @param find the rest of the sentence about the caller's certificate */
export const forEachCaller = (find: (caller: Caller) => readonly string[]) => (evidence: Evidence) =>
  listCallers(evidence).flatMap((caller) =>
    find(caller).map((text) => ({
      hosts: [caller.host],
      text: `${caller.held.label} ${text}.`,
      values: { file: caller.held.path ?? caller.held.label, host: caller.host },
    })),
  );

/** A replay finds out by a login without a password whether etcd's users are on. */
export const OWN_LOGIN = /authentication was requested.{0,40}etcd-wizard/;

/** Only ports below 1024 are for root. */
export const PORT_DENIED =
  /:(?!(?:\d{1,3}|10[01]\d|102[0-3]): )\d{4,5}: bind: (?:permission denied|operation not permitted)/;
