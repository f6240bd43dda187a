/** Replaces this computer's state with a newer pack of the same cluster. */
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { formatStamp } from '../../base/format.ts';
import { isObject, parseJson } from '../../base/objects.ts';
import { uniqueBy } from '../../base/unique.ts';
import { inspectCertificates } from '../../pki/certificate.ts';
import { seenSchema } from '../../plan/applied/record.ts';
import { identifyAuthority } from '../../plan/revocation.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { writeAtomic } from '../../state/files.ts';
import { LAST_APPLIED, readLastApplied } from '../../state/last-applied.ts';
import { readStateFiles, type StateFiles } from '../../state/packed-files.ts';

const CLIENT_LOG = 'issued-clients.ndjson';
/** A pack without these says that they are over. Other files that only this computer has, such as a client's key, stay. */
const TRANSIENT =
  /^(?:rotation\.json|operations\.json|requests\/|(?:next-)?(?:peer-)?ca(?:-key|-chain)?\.pem|clients\/\.)/;

const readJsonFile = (files: StateFiles, name: string): unknown => parseJson(files[name]?.toString() ?? '');

/** The current CA, former ones, and the next one during a rotation. */
function listAuthorities(files: StateFiles): string[] {
  const stored = Object.keys(files).filter((path) => /^(?:former-ca\/\w+\/)?ca\.pem$|^rotation\.json$/.test(path));
  const text = stored.map((path) => `${files[path]}`.replaceAll('\\n', '\n').replaceAll('\\r', '')).join('\n');
  const pems = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return pems.flatMap((pem) => inspectCertificates(pem)).map(identifyAuthority);
}

/** It knows every CA that this computer trusts, and its last change is a later one. */
export async function isNewerPack(state: ClusterState, files: StateFiles): Promise<boolean> {
  const [{ ca, provedAt = 0 }, seen] = await Promise.all([state.read(), readLastApplied(state)]);
  if (ca.client === undefined) return false;
  const theirs = listAuthorities(files);
  if (!inspectCertificates(ca.client.certificatePem).every((each) => theirs.includes(identifyAuthority(each))))
    return false;
  const serial = seenSchema.safeParse(readJsonFile(files, LAST_APPLIED)).data?.serial;
  if (serial !== undefined) return serial >= (seen?.serial ?? 0);
  // Packs of 1.1 and earlier have no serial number.
  const cluster = readJsonFile(files, 'cluster.json');
  return isObject(cluster) && Number(cluster.provedAt) > provedAt;
}

/** Keeps a copy of the state folder, and what only this computer knows of issued and revoked certificates. */
export async function replaceState(state: ClusterState, cluster: string, files: StateFiles): Promise<void> {
  const { folder } = state;
  const [own, { resolved: before }] = await Promise.all([readStateFiles(folder, cluster), state.read()]);
  await cp(folder, `${folder}.before-${formatStamp(Date.now())}`, { recursive: true, force: false });
  const isSameCa = `${own['ca.pem']}` === `${files['ca.pem']}`;
  const isKept = (path: string) =>
    path in files || !TRANSIENT.test(path) || (isSameCa && /^(?:peer-)?ca-key/.test(path));
  for (const path of Object.keys(own)) if (!isKept(path)) await rm(join(folder, path), { force: true });
  const lines = new Set(`${own[CLIENT_LOG] ?? ''}\n${files[CLIENT_LOG] ?? ''}`.split('\n').filter(Boolean));
  const merged = { ...files, [CLIENT_LOG]: Buffer.from(`${[...lines].join('\n')}\n`) };
  for (const [path, content] of Object.entries(merged)) await writeAtomic(join(folder, path), content, 0o600);
  const { resolved } = await state.read();
  if (resolved?.token === undefined || before?.revoked === undefined) return;
  const revoked = uniqueBy([...(resolved.revoked ?? []), ...before.revoked], ({ serial }) => serial);
  await state.saveResolved({ versions: {}, ...resolved, token: resolved.token, revoked });
}
