/** The file in which each member remembers what was last applied. It is as untrusted as an imported profile. */
import * as z from 'zod';
import type { HostFacts } from '../../base/facts.ts';
import { groupBy } from '../../base/group.ts';
import { parseJson } from '../../base/objects.ts';
import { isPlainPath } from '../../etcd/data-disk.ts';
import { CONFIGURATIONS } from '../../etcd/render.ts';
import { CLIENT_NAME } from '../../profile/names.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { Profile } from '../../profile/schema.ts';
import { ROTATION_PHASES } from '../controller-state.ts';

export const RECORD_FILE = '/var/lib/etcd-wizard/applied.json';
/** The serial of settings that no member has recorded yet. No release takes them for a record. */
export const BEFORE_FIRST = 0;
export const MAX_SERIAL = 1_000_000_000;
/** Keeps the file below what is read with the facts. */
export const MAX_CLIENTS = 500;

const profileField = z.unknown().transform((file, context): Profile => {
  const parsed = parseProfile(file);
  if (parsed.ok) return parsed.profile;
  context.addIssue('profile');
  return z.NEVER;
});
const serial = z.int().min(1).max(MAX_SERIAL);

/** By host address: the mount points of the disks that hold its data. */
export const disksSchema = z.record(z.string(), z.array(z.string().refine(isPlainPath)));

const recordSchema = z.object({
  format: z.literal(1),
  serial,
  date: z.iso.datetime(),
  version: z.string().max(100),
  profile: profileField,
  /** SHA-256 of the public key of each CA that signs for clients or is trusted for them. */
  authorities: z.array(z.string()),
  rotation: z.enum(ROTATION_PHASES).optional(),
  clients: z
    .array(
      z.object({
        client: z.string().regex(CLIENT_NAME),
        serial: z.string().regex(/^[0-9A-F]{1,64}$/),
        fingerprint: z.string().regex(/^SHA256:[\w+/=:]{1,200}$/),
        notAfter: z.int().min(0).max(8e15),
      }),
    )
    .max(MAX_CLIENTS),
  disks: disksSchema.optional(),
});

export type AppliedRecord = z.output<typeof recordSchema>;

/** The last record that a computer has written or agreed with. */
export const seenSchema = z.object({
  serial,
  profile: profileField,
  /** After a run by path: the settings that the saved profile last agreed with. */
  saved: profileField.optional(),
});
export type SeenRecord = z.output<typeof seenSchema>;

export interface FoundRecord extends AppliedRecord {
  hosts: string[];
  /** Most of the inspected members have it. Only then is anything in it used without asking. */
  isAgreed: boolean;
}

/**
 * The newest record. Members that were down have an older one. Releases up to 1.1 leave it behind when they uninstall or restore, so it
 * counts only beside a configuration with its token.
 */
export function findRecord(all: readonly Pick<HostFacts, 'host' | 'files'>[]): FoundRecord | undefined {
  const found = [...groupBy(all, ({ files }) => files[RECORD_FILE]?.content)].flatMap(([text, same]) => {
    const record = text === undefined ? undefined : recordSchema.safeParse(parseJson(text)).data;
    const token = record?.profile.etcd.token;
    if (record === undefined || token === undefined) return [];
    const current = same.filter(({ files }) => CONFIGURATIONS.some((path) => files[path]?.content?.includes(token)));
    if (current.length === 0) return [];
    return { ...record, hosts: current.map(({ host }) => host), isAgreed: same.length > all.length / 2 };
  });
  return found.sort((one, other) => other.serial - one.serial || other.hosts.length - one.hosts.length)[0];
}

/** Without the paths and jump hosts by which this computer logs in. */
export function formatRecord({
  format,
  serial,
  date,
  version,
  profile,
  authorities,
  rotation,
  clients,
  disks,
}: AppliedRecord): string {
  const omitRoute = (key: string, value: Record<string, unknown>) =>
    key === 'ssh' ? { user: value.user, port: value.port } : value;
  return `${JSON.stringify({ format, serial, date, version, profile, authorities, rotation, clients, disks }, omitRoute)}\n`;
}
