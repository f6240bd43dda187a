/** Which role of Vault signs which certificate. Pure. */
import type { LeafSpec } from '../../pki/types.ts';
import type { VaultProfile } from './identity.ts';
import { fillHost, fillMount, getSubject } from './path.ts';

export interface RoleAssignment {
  leaf: LeafSpec;
  /** The name of the member or client, which replaces `{host}` in the profile's mount and roles. */
  subject: string;
  mount: string;
  role: string;
}

export function assignRole(vault: VaultProfile, leaf: LeafSpec): RoleAssignment {
  const subject = getSubject(leaf);
  return {
    leaf,
    subject,
    mount: fillMount(vault.mount, subject),
    role: fillHost(vault.roles[leaf.role], subject),
  };
}

export const getRolePath = ({ mount, role }: RoleAssignment): string => `${mount}/roles/${role}`;
export const getSignPath = ({ mount, role }: RoleAssignment): string => `${mount}/sign/${role}`;

export const listLeafHosts = (assignments: readonly RoleAssignment[]): string[] => [
  ...new Set(assignments.flatMap(({ leaf }) => leaf.host ?? [])),
];
