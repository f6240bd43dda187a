/** Certificates of a saved cluster, for its page in the app. */

import type { AppServices, CertificateFacts, SaveResult } from '../../../components/services.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote, quotePath } from '../../base/quote.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { listFolders } from '../../plan/client-places.ts';
import type { ExpiryRow } from '../../plan/expiry-table.ts';
import { formatMissing } from '../../plan/plan-requests.ts';
import { formatRotation } from '../../plan/rotation-phases.ts';
import { openProfile } from '../../profile/store.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readCertificateTable } from './list.ts';
import { writeReminder } from './reminder.ts';

export async function findClientFolders(io: CommandIo, name: string): Promise<Map<string, string>> {
  const { profile } = await openProfile(io, name);
  const folders = listFolders(await new ClusterState(io.paths.state, profile.name).readClientPlaces());
  return new Map(folders.toReversed().map(({ client, folder }) => [client, folder]));
}

export async function listCertificates(
  io: CommandIo,
  name: string,
  look: Parameters<AppServices['listCertificates']>[1],
): Promise<CertificateFacts> {
  const { profile } = await openProfile(io, name);
  const { rows, failed, rotation } = await readCertificateTable(io, profile, look);
  return {
    rows,
    inspectedAt: look && Date.now(),
    rotation: rotation && formatRotation(rotation),
    failed: failed.map(({ host, error }) => ({ host, what: error.message })),
    pendingRequests: await formatRequestProgress(new ClusterState(io.paths.state, profile.name)),
  };
}

/** @throws WizardError `state` if some certificates are not known: they may expire first, as those of an adopted cluster */
export async function saveReminder(
  io: CommandIo,
  name: string,
  file: string,
  replace: boolean,
  known?: readonly ExpiryRow[],
): Promise<SaveResult> {
  const { profile } = await openProfile(io, name);
  const rows = known ?? (await readCertificateTable(io, profile)).rows;
  const isUnknown = rows.some(({ state, recorded }) => state === 'missing' && recorded);
  if (isUnknown && rows.some(({ notAfter }) => notAfter !== undefined))
    throw new WizardError('state', t`Check the hosts first: this computer has no record of some certificates.`, {
      why: t`They may expire before the others.`,
      next: [t`To check them and write the file:`, `etcd-wizard certs list ${quote(name)} --ics ${quotePath(file)}`],
    });
  return writeReminder(io, { name, profile, rows, file, replace });
}

/** "7 of 10 certificates are still missing"; undefined without open requests. */
async function formatRequestProgress(state: ClusterState): Promise<string | undefined> {
  const { requests = {} } = await state.read();
  if (Object.keys(requests).length === 0) return undefined;
  const { readSignedCertificates } = await import('../../engine/signed-certificates.ts');
  const open = Object.entries((await readSignedCertificates(state, Date.now())).requests);
  if (open.length === 0) return undefined;
  const missing = open.flatMap(([id, { certificatePem }]) => (certificatePem === undefined ? [id] : []));
  return missing.length === 0
    ? t`All ${open.length} certificates from the external CA have arrived; a replay installs them`
    : formatMissing({ missing, total: open.length });
}
