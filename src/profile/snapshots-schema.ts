/** Schema of the profile's `snapshots` section: the copies of the data that the hosts keep. */

import * as z from 'zod';
import { t } from '../base/language.ts';
import { copies } from './copies-schema.ts';
import { folder } from './fields.ts';

const INTERVAL = t`a number of hours or days, such as 6h or 1d`;
const COUNT = t`the number of snapshots each host keeps, from 1 to 1000`;

export const snapshots = z.strictObject(
  {
    every: z
      .string({ error: INTERVAL })
      .regex(/^[1-9]\d{0,2}[hd]$/, INTERVAL)
      .default('1d'),
    keep: z.int({ error: COUNT }).min(1, COUNT).max(1000, COUNT).default(7),
    /** Has a folder for each cluster. */
    directory: folder.default('/var/backups/etcd-snapshots'),
    /** Outside of the cluster. */
    copies: copies.optional(),
  },
  { error: t`settings such as { every: 1d, keep: 7 }; {} uses these defaults` },
);

export type SnapshotSettings = z.output<typeof snapshots>;

/** On each host. */
export const getSnapshotFolder = (cluster: string, { directory }: Pick<SnapshotSettings, 'directory'>): string =>
  `${directory}/${cluster}`;

/** Seconds. */
export const getSnapshotInterval = ({ every }: Pick<SnapshotSettings, 'every'>): number =>
  Number.parseInt(every, 10) * (every.endsWith('d') ? 24 : 1) * 3600;
