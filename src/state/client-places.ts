/**
 * Lists where this computer has put the files of clients, from the log of issued certificates.
 *
 * A "place" is a folder on this computer, or a host. Rotations, renewals, revocations, a restore, the doctor and the
 * app's forms all take a client's folder from this list (through plan/client-places.ts).
 */

import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { cleanLine } from '../base/clean.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { readRegularFile } from '../base/regular-file.ts';
import { inspectCertificates } from '../pki/certificate.ts';
import type { ClientPlace } from '../plan/client-places.ts';
import type { IssuedClient } from './client-log.ts';

/** The latest first. */
export async function findClientPlaces(log: readonly IssuedClient[]): Promise<ClientPlace[]> {
  const copies = log
    .flatMap(({ client, copies }) => copies.map((copy) => ({ client, ...copy })))
    .toSorted((one, other) => other.at.localeCompare(one.at));
  const places: ClientPlace[] = [];
  for (const { client, to, login } of uniqBy(copies, (copy) => `${copy.client} ${copy.to}`)) {
    if (login !== undefined) places.push({ client, login });
    else if (isOnHost(to)) places.push({ client, description: cleanLine(to) });
    else if (isAbsolute(to) && (await hasIssuedCertificate(join(to, `${client}.pem`), log)))
      places.push({ client, folder: to, hasP12: existsSync(join(to, `${client}.p12`)) });
  }
  return places;
}

/**
 * Whether a logged destination describes a host, as in "k3s on 10.0.40.1". The words are in the user's language, so it
 * tests for a space and no slash. Any other text is a folder, whose path may be relative.
 */
const isOnHost = (to: string): boolean => to.includes(' ') && !/[/\\]/.test(to);

/** A recorded folder may be gone, be on the computer that the state was imported from, or hold other files by now. */
async function hasIssuedCertificate(path: string, log: readonly IssuedClient[]): Promise<boolean> {
  try {
    const { bytes } = await readRegularFile(path, MAX_BYTES.pem);
    const [leaf] = inspectCertificates(bytes.toString());
    return log.some(({ fingerprint }) => fingerprint === leaf?.fingerprint);
  } catch {
    return false;
  }
}
