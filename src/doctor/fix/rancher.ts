/** Remedies for an inspected K3s or RKE2. Both write etcd's settings and certificates themselves. */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { RANCHER_TITLES, type Rancher } from '../../etcd/rancher.ts';
import type { CauseId } from '../causes/ids.ts';
import type { Remedy } from '../causes/types.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';

/** The causes that "certificate rotate" fixes. It replaces every certificate and its key, but no CA. */
const FIXED_BY_ROTATION: readonly CauseId[] = [
  'certificate-expired',
  'key-mismatch',
  'key-not-parsable',
  'certificate-not-pem',
];

/**
 * The program by its full path if that is known, because sudo on Red Hat and its relatives does not search
 * /usr/local/bin.
 */
const formatProgram = ({ program, path = program }: Rancher): string => quote(cleanLine(path));

function formatRotation(rancher: Rancher): string {
  const { program, dataDir } = rancher;
  const option = dataDir === `/var/lib/rancher/${program}` ? '' : ` --data-dir ${quote(cleanLine(dataDir))}`;
  return `${formatProgram(rancher)} certificate rotate${option}`;
}

export const explainOwnership = (rancher: Rancher): string =>
  t`${RANCHER_TITLES[rancher.program]} manages this etcd and its files. "${formatRotation(rancher)}" renews the certificates.`;

export function findRancherRemedy(
  id: string,
  { manager, files = {} }: Partial<Pick<MemberEvidence, 'manager' | 'files'>>,
): Remedy | undefined {
  const rancher = manager?.rancher;
  if (rancher === undefined) return undefined;
  // Rotation needs both CAs. A CA file that was not inspected is assumed to be intact.
  const hasCas = [files['client-ca'], files['peer-ca']].every((file) => file?.certificates.length !== 0);
  const title = RANCHER_TITLES[rancher.program];
  if (hasCas && FIXED_BY_ROTATION.some((each) => each === id))
    return {
      instructions: t`On one server at a time: stop ${title}, run "sudo ${formatRotation(rancher)}", and start it again.`,
      commands: [({ stop }) => stop, `sudo ${formatRotation(rancher)}`, ({ start }) => start],
    };
  if (id === 'ca-expired')
    return {
      instructions: t`Replace the CA with "${formatProgram(rancher)} certificate rotate-ca", as the ${title} documentation describes.`,
    };
  if (id === 'member-down')
    return {
      instructions: t`Check the end of the ${title} log to find out why its etcd is not running. Then restart ${title}.`,
      // The service may be active while its etcd is not.
      commands: [({ log }) => log(), ({ restart }) => restart],
    };
  return undefined;
}

/**
 * For a member that was not inspected, returns the manager of an inspected K3s or RKE2 server: all members are of the
 * same kind.
 */
export function findFellowServer({ members, otherMembers = [] }: Evidence, hosts: readonly string[]) {
  if (!otherMembers.some(({ name }) => hosts.includes(name))) return undefined;
  const manager = members.find((member) => member.manager?.rancher)?.manager;
  return manager && { manager };
}
