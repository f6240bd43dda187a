/**
 * The state of the cluster and its hosts when it was last verified healthy, so that the doctor can report what has
 * changed since. Optional: everything else works without a usable file, or on a full disk.
 */

import * as z from 'zod';
import { parseJson } from '../base/objects.ts';
import { readIfExists, writeJson } from './files.ts';

const stringsByName = z.record(z.string(), z.string());

const fileRecord = z.object({
  /** "640 root:etcd" */
  access: z.string(),
  /** Beginning of the SHA-256 of a public file. */
  sum: z.string().optional(),
  /**
   * When a secret file last changed, by the host's clock. No checksum is stored for such a file, because a short
   * password could be guessed from it.
   */
  changedAt: z.number().optional(),
});

const hostRecord = z.object({
  /** When the host was read. Times are epoch milliseconds of this computer's clock, unless said otherwise. */
  at: z.number(),
  files: z.record(z.string(), fileRecord),
  /** Paths of the systemd or OpenRC service files, with drop-ins. */
  unitFiles: z.array(z.string()),
  /** Effective settings by flag name, without etcd's defaults. Absent if they could not be read. */
  settings: stringsByName.optional(),
  /** By program. */
  versions: stringsByName,
  addresses: z.array(z.string()),
  /** What the host's own resolver answers, by name. */
  names: z.record(z.string(), z.array(z.string())),
  bootedAt: z.number().optional(),
});

const schema = z.object({
  /** When the cluster was last seen healthy. `health` also updates this time, without reading the hosts. */
  healthyAt: z.number(),
  /** Peer URL by member name. */
  members: stringsByName,
  hosts: z.record(z.string(), hostRecord),
});

export type FileRecord = z.infer<typeof fileRecord>;
export type HealthyHost = z.infer<typeof hostRecord>;
export type HealthyCluster = z.infer<typeof schema>;

/** This limits writes: the health screen samples every second, and a timer may do so every minute. */
const TOUCH_INTERVAL_MS = 10 * 60_000;

export class LastHealthy {
  readonly #path: string;
  #touchedAt = 0;

  constructor(path: string) {
    this.#path = path;
  }

  async read(): Promise<HealthyCluster | undefined> {
    const text = await readIfExists(this.#path).catch(() => undefined);
    return schema.safeParse(parseJson(text ?? '')).data;
  }

  async save(cluster: HealthyCluster): Promise<void> {
    await writeJson(this.#path, cluster).catch(() => undefined);
  }

  /** Records that all members still answer. */
  async touch(at: number): Promise<void> {
    if (at - this.#touchedAt < TOUCH_INTERVAL_MS) return;
    this.#touchedAt = at;
    const known = await this.read();
    if (known !== undefined && at - known.healthyAt >= TOUCH_INTERVAL_MS) await this.save({ ...known, healthyAt: at });
  }
}
