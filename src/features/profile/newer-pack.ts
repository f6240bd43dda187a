/**
 * Importing a pack (an encrypted export of a profile and its state) can update a cluster that this computer already
 * has. This file decides whether the pack is newer, and replaces the local state with it.
 */
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { uniqBy } from 'es-toolkit/array/uniqBy';
import { formatStamp } from '../../base/format.ts';
import { isObject, parseJson } from '../../base/objects.ts';
import { inspectCertificates } from '../../pki/certificate.ts';
import { seenSchema } from '../../plan/applied/record.ts';
import { identifyAuthority } from '../../plan/revocation.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { writeAtomic } from '../../state/files.ts';
import { isSamePlace } from '../../state/installed-clients.ts';
import { LAST_APPLIED, readLastApplied } from '../../state/last-applied.ts';
import type { StateFiles } from '../../state/packed-files.ts';
import { readStateFiles } from '../../state/read-state-files.ts';

const CLIENT_LOG = 'issued-clients.ndjson';
/**
 * State files that are deleted here if the newer pack lacks them, because they are then obsolete: those of unfinished
 * work, those of the CAs, and the wizard's internal client bundles, whose names start with a dot. Other files that only
 * this computer has, such as a client's key, stay.
 */
const OBSOLETE_IF_ABSENT =
  /^(?:rotation\.json|operations\.json|requests\/|(?:next-)?(?:peer-)?ca(?:-key|-chain)?\.pem|clients\/\.)/;

const readJsonFile = (files: StateFiles, name: string): unknown => parseJson(files[name]?.toString() ?? '');

/** The current CA, former ones, and the next one during a rotation. */
function listAuthorities(files: StateFiles): string[] {
  const stored = Object.keys(files).filter((path) => /^(?:former-ca\/\w+\/)?ca\.pem$|^rotation\.json$/.test(path));
  // rotation.json holds its certificates as JSON strings, with escaped line breaks.
  const text = stored.map((path) => `${files[path]}`.replaceAll('\\n', '\n').replaceAll('\\r', '')).join('\n');
  const pems = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return pems.flatMap((pem) => inspectCertificates(pem)).map(identifyAuthority);
}

/**
 * A pack is newer if it knows every CA that this computer trusts, and its last applied change is not an earlier one.
 */
export async function isNewerPack(state: ClusterState, files: StateFiles): Promise<boolean> {
  const [{ ca, provedAt: verifiedAt = 0 }, lastApplied] = await Promise.all([state.read(), readLastApplied(state)]);
  // Without the CA of the client port, nothing shows that the pack is of the same cluster.
  if (ca.client === undefined) return false;
  const packAuthorities = listAuthorities(files);
  if (!inspectCertificates(ca.client.certificatePem).every((each) => packAuthorities.includes(identifyAuthority(each))))
    return false;
  // The serial number rises with each change that is applied to the cluster.
  const serial = seenSchema.safeParse(readJsonFile(files, LAST_APPLIED)).data?.serial;
  if (serial !== undefined) return serial >= (lastApplied?.serial ?? 0);
  // Without a serial number, the times of the last successful verification are compared.
  const cluster = readJsonFile(files, 'cluster.json');
  return isObject(cluster) && Number(cluster.provedAt) > verifiedAt;
}

/**
 * Backs up the state folder, then writes the pack's files into it. The records of issued, installed and revoked
 * certificates are merged, because this computer may know some that the pack does not.
 */
export async function replaceState(state: ClusterState, cluster: string, files: StateFiles): Promise<void> {
  const { folder } = state;
  const [localFiles, { resolved: localResolved }] = await Promise.all([readStateFiles(folder, cluster), state.read()]);
  const localInstalls = await state.installedClients.read();
  await cp(folder, `${folder}.before-${formatStamp(Date.now())}`, { recursive: true, force: false });
  const isSameCa = `${localFiles['ca.pem']}` === `${files['ca.pem']}`;
  // If the CA is the same, its keys stay even if the pack lacks them.
  const isKept = (path: string) =>
    path in files || !OBSOLETE_IF_ABSENT.test(path) || (isSameCa && /^(?:peer-)?ca-key/.test(path));
  for (const path of Object.keys(localFiles)) if (!isKept(path)) await rm(join(folder, path), { force: true });
  const clientLogLines = new Set(
    `${localFiles[CLIENT_LOG] ?? ''}\n${files[CLIENT_LOG] ?? ''}`.split('\n').filter(Boolean),
  );
  const merged = { ...files, [CLIENT_LOG]: Buffer.from(`${[...clientLogLines].join('\n')}\n`) };
  for (const [path, content] of Object.entries(merged)) await writeAtomic(join(folder, path), content, 0o600);
  // The state is now the pack's. This computer's earlier installations and revocations are added to it.
  const installs = await state.installedClients.read();
  await state.installedClients.save(
    localInstalls.filter((local) => !installs.some((each) => isSamePlace(each, local))),
  );
  const { resolved } = await state.read();
  if (resolved?.token === undefined || localResolved?.revoked === undefined) return;
  const revoked = uniqBy([...(resolved.revoked ?? []), ...localResolved.revoked], ({ serial }) => serial);
  await state.saveResolved({ versions: {}, ...resolved, token: resolved.token, revoked });
}
