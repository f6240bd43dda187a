/** After a CA rotation from another computer, every fix from this one would stop, so the doctor gives that stop's advice instead. */

import { WizardError } from '../../base/errors.ts';
import type { Evidence } from '../../doctor/evidence.ts';
import type { Finding } from '../../doctor/types.ts';
import type { Transport } from '../../hosts/transport.ts';
import { inspectCertificates } from '../../pki/certificate.ts';
import { describeNewerCa } from '../../plan/applied/outdated.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import { identifyAuthority } from '../../plan/revocation.ts';

/** Reads the members' record only if a handshake has failed. @throws the signal's reason */
export async function hasNewerCa(
  { members }: Evidence,
  { ca, rotation }: ControllerState,
  opened: ReadonlyMap<string, Transport | WizardError>,
  signal: AbortSignal,
): Promise<boolean> {
  if (ca.client === undefined || rotation !== undefined) return false;
  if (!members.some(({ sample }) => sample?.failedAt === 'tls')) return false;
  const { readRecord } = await import('../../engine/applied-record.ts');
  const hosts = [...opened].filter((entry): entry is [string, Transport] => !(entry[1] instanceof WizardError));
  const record = await readRecord(new Map(hosts), signal);
  if (!record?.isAgreed || record.authorities.length === 0) return false;
  const own = inspectCertificates(ca.client.certificatePem).map(identifyAuthority);
  return own.every((id) => !record.authorities.includes(id));
}

export function adviseOnNewerCa(findings: readonly Finding[], name: string): Finding[] {
  const { what, advice, commands } = describeNewerCa(name);
  return findings.map((finding) => {
    const { by } = finding.fix;
    // A new CA replaces whichever the members have.
    if (by === undefined || by === 'new-ca') return finding;
    return { ...finding, fix: { words: [`${what} ${advice}`], commands } };
  });
}
