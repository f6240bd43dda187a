/**
 * Warns about what a recovery would need, but an exported pack (profile and state in one encrypted file) does not hold.
 */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { describeSigningSecret } from '../../ca/queries.ts';
import { isEncryptedKey } from '../../pki/private-key.ts';
import { hasOwnAuthority, hasParentCa } from '../../profile/authority.ts';
import type { Profile } from '../../profile/schema.ts';
import type { StateFiles } from '../../state/packed-files.ts';

interface Packed {
  files: StateFiles;
  /** Files that the profile names, but that could not be read into the pack. */
  unread: readonly string[];
  /** The key file of a CA that the user has supplied. It may be the same file as the CA's certificate. */
  keyFile: string | undefined;
}

/** Names the secret that is needed to sign certificates and that the pack lacks, if any. */
function findSigningGap(profile: Profile, { files, keyFile }: Packed): string | undefined {
  if (hasOwnAuthority(profile)) {
    // During a rotation, the new CA's key is the one that counts.
    const key = files['next-ca-key.pem'] ?? files['ca-key.pem'];
    if (key === undefined) return t`the CA’s private key`;
    return isEncryptedKey(key.toString()) ? t`the passphrase of the CA’s key` : undefined;
  }
  return describeSigningSecret(profile, keyFile);
}

/** @returns sentences; none if the pack is complete */
export function describeGaps(profile: Profile, pack: Packed): string[] {
  const lines: string[] = [];
  const gap = findSigningGap(profile, pack);
  if (gap !== undefined)
    lines.push(
      t`Not included: ${gap}. Back it up separately. Without it, a restore on blank hosts needs a new CA, and every client needs new files.`,
    );
  if (hasParentCa(profile)) lines.push(t`Not included: the parent CA’s key. A restore does not need it.`);
  const kinds = profile.consumers.map((each) => (typeof each === 'string' ? each : each.kind));
  if (profile.topology === 'stacked' || kinds.includes('kubeadm'))
    lines.push(t`Not included: Kubernetes’ own keys in /etc/kubernetes. Back them up separately.`);
  // Local release archives are never included, because they exceed a pack's size limit.
  const paths = [...pack.unread, ...profile.etcd.archives.flatMap(({ path }) => path ?? [])];
  if (paths.length > 0) lines.push(t`Not included, but named in the profile: ${paths.join(', ')}`);
  return lines.map(cleanLine);
}
