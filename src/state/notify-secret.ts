/** This computer's copy of the alert service's secret, in case all hosts lose it. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isObject } from '../base/objects.ts';
import { registerSecret } from '../base/secrets/known.ts';
import type { Profile } from '../profile/schema.ts';
import { readJson, writeAtomic } from './files.ts';

export const NOTIFY_SECRET_FILE = 'notify-secret.json';

export interface SavedNotifySecret {
  /** The destination that it belongs to, so that it is never sent to another one. */
  to: string;
  secret: string;
}

const isSaved = (value: unknown): value is SavedNotifySecret =>
  isObject(value) && typeof value.to === 'string' && typeof value.secret === 'string';

const formatDestination = ({ notify }: Profile): string => [notify?.to, notify?.server].filter(Boolean).join(' ');

export class NotifySecret {
  readonly #path: string;

  constructor(clusterFolder: string) {
    this.#path = join(clusterFolder, NOTIFY_SECRET_FILE);
  }

  /** @throws WizardError `state` if the file is damaged */
  async read(profile: Profile): Promise<string | undefined> {
    const saved = profile.notify && (await readJson(this.#path, isSaved));
    if (saved?.to !== formatDestination(profile)) return undefined;
    registerSecret(saved.secret);
    return saved.secret;
  }

  /** Saves a new secret, or forgets the old one once alerts are off. */
  async update(profile: Profile, secret: string | undefined): Promise<void> {
    if (profile.notify === undefined) await rm(this.#path, { force: true });
    else if (secret !== undefined)
      await writeAtomic(this.#path, `${JSON.stringify({ to: formatDestination(profile), secret })}\n`, 0o600);
  }
}
