/** What this computer knows about a cluster's Vault logins. It holds no secrets. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isObject } from '../../../base/objects.ts';
import { sha256 } from '../../../base/sha256.ts';
import { inspectCertificate } from '../../../pki/certificate.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { readJson, writeJson } from '../../../state/files.ts';
import { getSavedCredentialsPath } from '../saved-credentials.ts';

interface LoginRecord {
  /** `vault prepare` has set up this cluster's Vault. */
  isPrepared?: boolean;
  /** When Vault last rejected a secret, by its digest. Epoch milliseconds. */
  refused: Record<string, number>;
  /** By host: the digest of a new secret that has invalidated the host's old one. Removed once the host has it. */
  replaced: Record<string, string>;
}

const isRecord = (value: unknown): value is LoginRecord =>
  isObject(value) && isObject(value.refused) && isObject(value.replaced);

const getPath = ({ folder }: ClusterState): string => join(folder, 'vault-logins.json');

/** Tells secrets apart in the record. Only 32 bits of the hash are kept, so the digest does not reveal a password. */
export const digestSecret = (subject: string, secret: string): string => sha256(`${subject}\n${secret}`).slice(0, 8);

export const readLoginRecord = async (state: ClusterState): Promise<LoginRecord> =>
  (await readJson(getPath(state), isRecord)) ?? { refused: {}, replaced: {} };

/**
 * Updates are queued behind this one, because hosts are handled in parallel and would overwrite each other's changes.
 */
let lastUpdate: Promise<unknown> = Promise.resolve();

export function updateLoginRecord(state: ClusterState, change: (record: LoginRecord) => void): Promise<void> {
  const update = lastUpdate.then(async () => {
    const record = await readLoginRecord(state);
    const before = JSON.stringify(record);
    change(record);
    if (JSON.stringify(record) !== before) await writeJson(getPath(state), record);
  });
  lastUpdate = update.catch(() => undefined);
  return update;
}

/** Whether etcd-wizard appears to have set up Vault. On a second computer, only the name of the CA shows that. */
export async function isPreparedByWizard(cluster: string, state: ClusterState): Promise<boolean> {
  if (existsSync(getSavedCredentialsPath(state.folder)) || (await readLoginRecord(state)).isPrepared) return true;
  const ca = (await state.read()).ca.client;
  return ca !== undefined && !ca.hasKey && inspectCertificate(ca.certificatePem).commonName === `${cluster} etcd CA`;
}
