/** Schema of the profile's `snapshots` section: the copies of the data that the hosts keep. */

import * as z from 'zod';
import { t } from '../base/language.ts';
import { copies } from './copies-schema.ts';
import { folder } from './fields.ts';

const EXPECTED_INTERVAL = t`a number of hours or days, such as 6h or 1d`;
const EXPECTED_COUNT = t`the number of snapshots each host keeps, from 1 to 1000`;

export const snapshots = z.strictObject(
  {
    every: z
      .string({ error: EXPECTED_INTERVAL })
      .regex(/^[1-9]\d{0,2}[hd]$/, EXPECTED_INTERVAL)
      .default('1d'),
    keep: z.int({ error: EXPECTED_COUNT }).min(1, EXPECTED_COUNT).max(1000, EXPECTED_COUNT).default(7),
    /** The folder on each host, with a subfolder for each cluster. */
    directory: folder.default('/var/backups/etcd-snapshots'),
    /** Off-site copies of the snapshots. */
    copies: copies.optional(),
  },
  { error: t`settings such as { every: 1d, keep: 7 }, or false for no backups` },
);

export type SnapshotSettings = z.output<typeof snapshots>;

export const DEFAULT_SCHEDULE: SnapshotSettings = snapshots.parse({});

/** Backups are on unless the section is `false`. */
export const snapshotsSection = z
  .union([snapshots, z.boolean()])
  .prefault({})
  .transform((section) => (section === true ? { ...DEFAULT_SCHEDULE } : section));

/** @returns undefined without scheduled backups */
export const getSchedule = <Settings>({ snapshots }: { snapshots?: Settings | boolean | undefined }) =>
  typeof snapshots === 'boolean' ? undefined : snapshots;

/** The folder in which each host keeps this cluster's snapshots. */
export const getSnapshotFolder = (cluster: string, { directory }: Pick<SnapshotSettings, 'directory'>): string =>
  `${directory}/${cluster}`;

/** The time between two snapshots, in seconds. */
export const getSnapshotInterval = ({ every }: Pick<SnapshotSettings, 'every'>): number =>
  Number.parseInt(every, 10) * (every.endsWith('d') ? 24 : 1) * 3600;
