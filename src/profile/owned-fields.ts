/** How an operation declares the fields that it takes from the profile. */
import type { Difference, FieldPath } from './differences.ts';

/** Whether an operation applies this difference between the settings in effect and the profile. */
export type Owns = (difference: Difference) => boolean;

export const ALL_FIELDS: Owns = () => true;

/** Each field includes those below it, and a star stands for any name. Pass a path if a name may contain dots. */
export function ownFields(...fields: (string | FieldPath)[]): Owns {
  const patterns = fields.map((field) => (typeof field === 'string' ? field.split('.') : field));
  const contains = (pattern: FieldPath, path: FieldPath) =>
    pattern.every((key, index) => key === '*' || key === path[index]);
  return ({ path }) => patterns.some((pattern) => contains(pattern, path));
}

/** Which etcd runs. These fields are valid only together. */
export const RELEASE_FIELDS = ['install', 'version', 'archives', 'image', 'program'].map((key) => ['etcd', key]);

export const isDataFolder = ownFields('etcd.dataDir', 'etcd.walDir', 'hosts.*.dataDir', 'hosts.*.walDir');

const isHostName = ownFields(...['address', 'dnsNames', 'peerPort', 'zone'].map((key) => `hosts.*.${key}`));

/** Who the members are, and where. A host's other fields only override etcd's settings. */
export const isMembership: Owns = (edit) => isHostName(edit) || (edit.path[0] === 'hosts' && edit.path.length === 2);

/** Everything that the members' peer URLs depend on. */
export const isAddress: Owns = (edit) => isMembership(edit) || ownFields('addressing', 'etcd.peerPort')(edit);
