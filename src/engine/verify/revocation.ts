/** Verifies that members refuse what was revoked, and stores the list in the cluster so that its snapshots carry it. */

import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { listMembers } from '../../etcd/members.ts';
import type { ClusterTarget } from '../../health/wait.ts';
import type { Transport } from '../../hosts/transport.ts';
import { inspectCertificate } from '../../pki/certificate.ts';
import { parseCrl } from '../../pki/crl.ts';
import { REVOKED_KEY } from '../../plan/revocation.ts';
import { getLayout } from '../../runtimes/index.ts';
import { readClientCredentials } from '../../state/cluster.ts';
import type { ConvergeOptions } from '../options.ts';

type Run = Pick<ConvergeOptions, 'state' | 'profile' | 'signal' | 'profileName' | 'operation' | 'emit'>;

/** Dials every member with a revoked certificate, if its key is here. @throws WizardError `proof` if a member answers */
export async function verifyRevocation(
  { state, profile, signal, profileName, operation }: Run,
  transports: ReadonlyMap<string, Transport>,
): Promise<string[]> {
  const credentials = await state.clients.readRevoked();
  // Only a replay brings the list to all members.
  if (credentials === undefined || operation.allowed.postpones || operation.allowed.renews) return [];
  // It stays in use until an external CA has signed another one.
  if ((await readClientCredentials(profile, state))?.certPem === credentials.certPem) return [];
  const { serial, notAfter } = inspectCertificate(credentials.certPem);
  const isRecorded = (await state.read()).resolved?.revoked?.some((each) => each.serial === serial);
  if (!isRecorded || notAfter < Date.now()) {
    await state.clients.deleteRevoked();
    return [];
  }
  const { sampleLinks, withLinks } = await import('../../health/wait.ts');
  const samples = await withLinks({ members: listMembers(profile), credentials, transports }, (links) =>
    sampleLinks(links, signal),
  );
  // etcd checks the CRL after the handshake, and closes the connection without an alert.
  const accepting = samples.flatMap(({ endpoint, failedAt }) => (failedAt === undefined ? [endpoint.name] : []));
  if (accepting.length > 0)
    throw new WizardError('proof', t`The revoked certificate is still accepted by ${formatList(accepting)}.`, {
      step: 'proof',
      next: [`etcd-wizard replay ${quote(profileName)}`],
    });
  await state.clients.deleteRevoked();
  return [t`Every member rejects the revoked certificate.`];
}

/**
 * Writes the list into the cluster if it is missing there or was changed.
 * @param isReadOnly the run had nothing to do, and has not recorded what other computers revoked yet
 * @throws WizardError `proof`
 */
export async function storeRevocations(run: Run, target: ClusterTarget, isReadOnly: boolean): Promise<void> {
  const { revoked = [] } = (await run.state.read()).resolved ?? {};
  if (revoked.length === 0) return;
  const { askWithQuorum } = await import('../../health/wait.ts');
  const { matchesRevoked, parseRevokedKey } = await import('../../state/revoked-key.ts');
  await askWithQuorum(target, async (client) => {
    const value = await client.get(REVOKED_KEY);
    if (matchesRevoked(value, revoked)) return;
    const unrecorded = isReadOnly ? await readSerialsOnHosts(run, target) : new Set<string>();
    for (const { serial } of revoked) unrecorded.delete(serial);
    const wanted = [...revoked, ...parseRevokedKey(value).entries.filter(({ serial }) => unrecorded.has(serial))];
    if (matchesRevoked(value, wanted)) return;
    await client.put(REVOKED_KEY, JSON.stringify(wanted));
    if (isReadOnly)
      run.emit({ type: 'note', text: t`Rewrote the key ${REVOKED_KEY}, which was missing or had changed.` });
  }).catch((cause: Error) => {
    throw new WizardError('proof', t`The certificate revocation list could not be stored in the cluster.`, {
      step: 'proof',
      why: t`${cause.message}. Until it is stored, new snapshots do not include it.`,
      cause,
    });
  });
}

async function readSerialsOnHosts({ profile, signal }: Run, { transports }: ClusterTarget): Promise<Set<string>> {
  const lists = [...(transports ?? [])].map(async ([name, transport]) => {
    const { stdout } = await transport.exec('cat -- "$1" 2>/dev/null', {
      args: [getLayout(profile, { name, init: transport.init }).revocations],
      privileged: true,
      signal,
      label: t`read the certificate revocation list`,
    });
    return parseCrl(stdout)?.serials ?? [];
  });
  return new Set((await Promise.all(lists)).flat());
}
