/**
 * The record: a file on each member's host with the settings that the last run applied. It comes from the hosts, so it
 * is as untrusted as an imported profile.
 */
import * as z from 'zod';
import type { HostFacts } from '../../base/facts.ts';
import { groupBy } from '../../base/group.ts';
import { parseJson } from '../../base/objects.ts';
import { isPlainPath } from '../../etcd/data-disk.ts';
import { CONFIGURATIONS } from '../../etcd/render.ts';
import { memberName } from '../../profile/fields.ts';
import { CLIENT_NAME } from '../../profile/names.ts';
import { parseApplied } from '../../profile/parse.ts';
import type { Profile } from '../../profile/schema.ts';
import { WAITING_MANIFEST } from '../../runtimes/static-pod/layout.ts';
import { ROTATION_PHASES } from '../controller-state.ts';

export const RECORD_FILE = '/var/lib/etcd-wizard/applied.json';
/** The files that may have a member's cluster token. A stopped static pod has only its waiting manifest. */
export const TOKEN_FILES = [...CONFIGURATIONS, WAITING_MANIFEST];
/**
 * The serial number of a first setup's settings, which no member has recorded yet. Real records count up from 1. The
 * schemas below reject 0, so no version of etcd-wizard mistakes those settings for a record.
 */
export const BEFORE_FIRST = 0;
export const MAX_SERIAL = 1_000_000_000;
/** These limits keep the file small enough to be read with a host's facts. */
export const MAX_CLIENTS = 500;
export const MAX_MEMBER_CERTIFICATES = 200;
export const MAX_REPLACED_VALUES = 200;

const profileField = z.unknown().transform((file, context): Profile => {
  const parsed = parseApplied(file);
  if (parsed.ok) return parsed.profile;
  context.addIssue('profile');
  return z.NEVER;
});
const serial = z.int().min(1).max(MAX_SERIAL);

/** By host address: the mount points of the disks that hold its data. */
export const disksSchema = z.record(z.string(), z.array(z.string().refine(isPlainPath)));

/** An earlier value of a field. The empty path stands for all fields, and means that their earlier values are unknown. */
const replacedValue = z.object({ path: z.array(z.string()).readonly(), value: z.unknown().optional() });
export type ReplacedValue = z.output<typeof replacedValue>;

const certificateFields = {
  serial: z.string().regex(/^[0-9A-F]{1,64}$/),
  // Epoch milliseconds, within the range of a Date.
  notAfter: z.int().min(0).max(8e15),
};
const memberCertificate = z.object({
  member: memberName,
  /** The name under which it connects. Absent for a server or peer certificate. */
  client: z.string().regex(CLIENT_NAME).optional(),
  ...certificateFields,
});
export type MemberCertificate = z.output<typeof memberCertificate>;

const recordSchema = z.object({
  format: z.literal(1),
  serial,
  date: z.iso.datetime(),
  /** The version of etcd-wizard that wrote the record. */
  version: z.string().max(100),
  profile: profileField,
  /** SHA-256 of the public key of each CA that signs for clients or is trusted for them. */
  authorities: z.array(z.string()),
  /** The phase of an unfinished CA rotation. */
  rotation: z.enum(ROTATION_PHASES).optional(),
  /** The client certificates that were issued. */
  clients: z
    .array(
      z.object({
        client: z.string().regex(CLIENT_NAME),
        ...certificateFields,
        fingerprint: z.string().regex(/^SHA256:[\w+/=:]{1,200}$/),
      }),
    )
    .max(MAX_CLIENTS),
  /** The certificates that members have had, so that any computer can revoke them when a host is gone. */
  members: z.array(memberCertificate).max(MAX_MEMBER_CERTIFICATES).optional(),
  disks: disksSchema.optional(),
  /** The values that were replaced since a profile given by its path last agreed with the cluster. */
  replaced: z
    .array(replacedValue)
    .max(MAX_REPLACED_VALUES)
    .default([{ path: [] }]),
});

export type AppliedRecord = z.output<typeof recordSchema>;

/** The seen record: the last one that this computer has written or agreed with. */
export const seenSchema = z.object({
  serial,
  profile: profileField,
  /** Set after a run with a profile given by its path: the settings that the saved profile last agreed with. */
  saved: profileField.optional(),
});
export type SeenRecord = z.output<typeof seenSchema>;

export interface FoundRecord extends AppliedRecord {
  /** The hosts that have this record. */
  hosts: string[];
  /** Most of the inspected members have this record. Only then is anything in it used without asking the user. */
  isAgreed: boolean;
}

/**
 * Finds the newest record; members that were down have an older one. The file may be left over from before
 * an uninstall or a restore, so a record counts only on a host whose configuration has the record's cluster token.
 */
export function findRecord(factsOfHosts: readonly Pick<HostFacts, 'host' | 'files'>[]): FoundRecord | undefined {
  const records = [...groupBy(factsOfHosts, ({ files }) => files[RECORD_FILE]?.content)].flatMap(
    ([text, hostsWithText]) => {
      const record = text === undefined ? undefined : recordSchema.safeParse(parseJson(text)).data;
      const token = record?.profile.etcd.token;
      if (record === undefined || token === undefined) return [];
      const currentHolders = hostsWithText.filter(({ files }) =>
        TOKEN_FILES.some((path) => files[path]?.content?.includes(token)),
      );
      if (currentHolders.length === 0) return [];
      return {
        ...record,
        hosts: currentHolders.map(({ host }) => host),
        isAgreed: hostsWithText.length > factsOfHosts.length / 2,
      };
    },
  );
  return records.sort((one, other) => other.serial - one.serial || other.hosts.length - one.hosts.length)[0];
}

/** The serial number of a host's record, or {@link BEFORE_FIRST} if it has none. */
export const readSerial = ({ files }: Pick<HostFacts, 'files'>): number =>
  z.object({ serial }).safeParse(parseJson(files[RECORD_FILE]?.content ?? '')).data?.serial ?? BEFORE_FIRST;

/** The text of the file. It leaves out the paths and jump hosts by which this computer logs in. */
export function formatRecord({
  format,
  serial,
  date,
  version,
  profile,
  authorities,
  rotation,
  clients,
  members,
  disks,
  replaced,
}: AppliedRecord): string {
  const omitLocalSshFields = (key: string, value: Record<string, unknown>) =>
    key === 'ssh' ? { user: value.user, port: value.port } : value;
  return `${JSON.stringify({ format, serial, date, version, profile, authorities, rotation, clients, members, disks, replaced }, omitLocalSshFields)}\n`;
}
