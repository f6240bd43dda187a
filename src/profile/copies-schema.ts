/**
 * Schema of `snapshots.copies`: the place outside the cluster to which the hosts copy their snapshots. Its passwords
 * are not part of the profile.
 */

import * as z from 'zod';
import { t } from '../base/language.ts';
import { folder, line } from './fields.ts';

const NAME = '[A-Za-z0-9_][A-Za-z0-9_.@+-]*';
const HOST = String.raw`[A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9a-f:]+\]`;
const SSH_URL = new RegExp(`^ssh://(${NAME})@(${HOST})(?::(\\d{1,5}))?((?:/${NAME})+)$`);
const S3_URL = new RegExp(`^s3:https?://(?:${HOST})(?::\\d{1,5})?(?:/${NAME})+$`);
const EXPECTED_COUNT = t`the number of copies to keep, from 1 to 10000`;
const EXPECTED_PLACE = t`ssh://USER@HOST/FOLDER, a directory on a mounted disk or s3:https://SERVER/BUCKET`;

export type CopyPlace =
  | { kind: 'ssh'; user: string; host: string; port: number; folder: string }
  | { kind: 'disk'; folder: string }
  | { kind: 's3' };

/** @returns undefined if `to` is none of the supported destinations */
export function parseCopyPlace(to: string): CopyPlace | undefined {
  const [, user, host, port, path] = SSH_URL.exec(to) ?? [];
  if (user !== undefined && host !== undefined && path !== undefined)
    return { kind: 'ssh', user, host: host.replace(/^\[|\]$/g, ''), port: Number(port ?? 22), folder: path };
  if (S3_URL.test(to)) return { kind: 's3' };
  return folder.safeParse(to).success ? { kind: 'disk', folder: to } : undefined;
}

export const copies = z.strictObject(
  {
    to: line(EXPECTED_PLACE).refine((text) => parseCopyPlace(text) !== undefined, EXPECTED_PLACE),
    /** How many copies are kept, of all hosts together. */
    keep: z.int({ error: EXPECTED_COUNT }).min(1, EXPECTED_COUNT).max(10_000, EXPECTED_COUNT).default(30),
  },
  { error: t`settings such as { to: ssh://backup@nas.home/srv/etcd, keep: 30 }` },
);

export type CopySettings = z.output<typeof copies>;

/** The cluster's own restic repository at that place, in restic's syntax. */
export function getRepository(cluster: string, to: string): string {
  const place = parseCopyPlace(to);
  // "copies" is only a placeholder for the host: restic gets the real SSH login as a separate option.
  return place?.kind === 'ssh' ? `sftp:copies:${place.folder}/${cluster}` : `${to}/${cluster}`;
}

/** `USER@HOST` and the port; empty for other places. */
export function describeSshLogin(to: string): { login: string; port: string } {
  const place = parseCopyPlace(to);
  return place?.kind === 'ssh'
    ? { login: `${place.user}@${place.host}`, port: String(place.port) }
    : { login: '', port: '' };
}
