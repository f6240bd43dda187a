import type { DialEvidence, Evidence, MemberEvidence } from '../../evidence.ts';

type Port = DialEvidence['port'];

/** Refusing a dial without a certificate is correct. */
export const isFailedDial = ({ stage, certificate }: DialEvidence): boolean =>
  stage !== 'ok' && !(stage === 'after-handshake' && certificate === 'none');

/** Wrong settings matter only for the port that they belong to, and not for a healthy member. */
export function listFailingPorts({ dials }: Evidence, { name, sample, process }: MemberEvidence): ReadonlySet<Port> {
  const isDown = sample?.healthy === false || process === undefined;
  const ports = dials.filter((dial) => dial.to === name && isFailedDial(dial)).map(({ port }) => port);
  return new Set<Port>(isDown ? ['client', 'peer'] : ports);
}

const getPortOfFlag = (flag: string): Port | undefined =>
  /^(?:peer-|listen-peer-|initial-)/.test(flag)
    ? 'peer'
    : /(?:cert|key|ca|crl)-file$|cert-auth$|auto-tls$|^(?:listen|advertise)-client-|allowed/.test(flag)
      ? 'client'
      : undefined;

export const affectsPorts = (flag: string, trouble: ReadonlySet<Port>): boolean => {
  const port = getPortOfFlag(flag);
  return port !== undefined && trouble.has(port);
};
