/** Relates settings to the ports that fail, so that a wrong setting is reported only where it can explain a fault. */

import type { DialEvidence, Evidence, MemberEvidence } from '../../evidence.ts';

type Port = DialEvidence['port'];

/** Whether a connection attempt shows a fault. Rejecting an attempt that was made without a certificate is correct. */
export const isFailedDial = ({ stage, certificate }: DialEvidence): boolean =>
  stage !== 'ok' && !(stage === 'after-handshake' && certificate === 'none');

/** The member's ports to which a connection failed, or both ports if it is unhealthy or has no known process. */
export function listFailingPorts({ dials }: Evidence, { name, sample, process }: MemberEvidence): ReadonlySet<Port> {
  const isDown = sample?.healthy === false || process === undefined;
  const ports = dials.filter((dial) => dial.to === name && isFailedDial(dial)).map(({ port }) => port);
  return new Set<Port>(isDown ? ['client', 'peer'] : ports);
}

function getPortOfFlag(flag: string): Port | undefined {
  if (/^(?:peer-|listen-peer-|initial-)/.test(flag)) return 'peer';
  if (/(?:cert|key|ca|crl)-file$|cert-auth$|auto-tls$|^(?:listen|advertise)-client-|allowed/.test(flag))
    return 'client';
  return undefined;
}

export const affectsPorts = (flag: string, failingPorts: ReadonlySet<Port>): boolean => {
  const port = getPortOfFlag(flag);
  return port !== undefined && failingPorts.has(port);
};
