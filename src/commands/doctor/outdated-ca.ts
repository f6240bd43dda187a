/** After a CA rotation from another computer, every fix from this one would stop, so the doctor gives that stop's advice instead. */

import type { Evidence } from '../../doctor/evidence.ts';
import type { Finding } from '../../doctor/types.ts';
import { inspectCertificates } from '../../pki/certificate.ts';
import { describeNewerCa } from '../../plan/applied/outdated.ts';
import { findRecord } from '../../plan/applied/record.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import { identifyAuthority } from '../../plan/revocation.ts';

export function adviseOnNewerCa(
  findings: Finding[],
  { members }: Evidence,
  { ca, rotation }: ControllerState,
  name: string,
): Finding[] {
  if (findings.length === 0 || ca.client === undefined || rotation !== undefined) return findings;
  const record = findRecord(members.flatMap(({ facts }) => facts ?? []));
  if (!record?.isAgreed || record.profile.name !== name || record.authorities.length === 0) return findings;
  const own = inspectCertificates(ca.client.certificatePem).map(identifyAuthority);
  if (own.some((id) => record.authorities.includes(id))) return findings;
  const { what, advice, commands } = describeNewerCa(name);
  return findings.map((finding) => {
    const { by } = finding.fix;
    // A new CA replaces whichever the members have.
    if (by === undefined || by === 'new-ca') return finding;
    return { ...finding, fix: { words: [`${what} ${advice}`], commands } };
  });
}
