/**
 * Each operation applies only some of the user's edits to a profile: the fields that it "owns". This file has the
 * predicates with which operations declare them; engine/scope.ts sets the other edits aside.
 */

import type { Difference, FieldPath } from './differences.ts';

/** Whether an operation applies this difference between the settings in effect and the profile. */
export type Owns = (difference: Difference) => boolean;

export const ALL_FIELDS: Owns = () => true;

/**
 * Declares owned fields, such as `hosts.*.address`. A field includes those below it, and a star stands for any name.
 * Pass an array if a name may contain dots.
 */
export function ownFields(...fields: (string | FieldPath)[]): Owns {
  const patterns = fields.map((field) => (typeof field === 'string' ? field.split('.') : field));
  const contains = (pattern: FieldPath, path: FieldPath) =>
    pattern.every((key, index) => key === '*' || key === path[index]);
  return ({ path }) => patterns.some((pattern) => contains(pattern, path));
}

/** The fields that select the etcd release. They are valid only together. */
export const RELEASE_FIELDS = ['install', 'version', 'archives', 'image', 'program'].map((key) => ['etcd', key]);

export const isDataFolder = ownFields('etcd.dataDir', 'etcd.walDir', 'hosts.*.dataDir', 'hosts.*.walDir');

const isHostLocation = ownFields(...['address', 'dnsNames', 'peerPort', 'zone'].map((key) => `hosts.*.${key}`));

/** The path of a host that is added or removed is `hosts.NAME`. */
const isWholeHost = ({ path }: Difference): boolean => path[0] === 'hosts' && path.length === 2;

/**
 * An edit that adds or removes a host, or changes its address, DNS names, peer port or zone. A host's other fields only
 * override etcd's settings.
 */
export const isMembership: Owns = (difference) => isHostLocation(difference) || isWholeHost(difference);

/** Everything that the members' peer URLs depend on. */
export const isAddress: Owns = (edit) => isMembership(edit) || ownFields('addressing', 'etcd.peerPort')(edit);
