/** Which CA file on a client's host may be replaced without a question. The host is a fake. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { planConsumerFiles } from '../../../src/features/handoff/consumers.ts';
import { getInstallPlace } from '../../../src/features/handoff/render/places.ts';
import type { Transport } from '../../../src/hosts/transport.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { openProfile } from '../../../src/profile/store.ts';
import { buildConnectOptions, withTransports } from '../../../src/runner/connect-options.ts';
import { ClientLog } from '../../../src/state/client-log.ts';
import { CAUTIOUS, fakeIo } from '../../commands/app/fake-io.ts';
import { caExtensions, DAY, makeCertificate, type TestCertificate } from '../../pki/certificates.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });
const place = getInstallPlace('kubeadm', 'lab');
const validity = { notBefore: Date.now() - DAY, notAfter: Date.now() + DAY };
const createCa = (name: string, issuer?: TestCertificate) =>
  makeCertificate({ name, issuer, extensions: caExtensions(), ...validity });
const root = await createCa('Root');
const own = await createCa('Own', root);
const former = await createCa('Former');
const foreign = await createCa('Foreign', root);

it.each([
  ['the cluster’s CA and its root', own.pem + root.pem, false],
  ['a CA that has issued a recorded client', former.pem, false],
  ['another etcd’s CA beside the cluster’s', own.pem + foreign.pem, true],
  ['no certificate', 'text', true],
])('decides whether to ask before it replaces a file with %s', async (_title, text, isAsked) => {
  const issuerKeyId = inspectCertificate(former.pem).subjectKeyId;
  const issued = { client: 'app', fingerprint: '', issuer: '', issuerKeyId, notAfter: 0, copies: [] };
  const read = vi.spyOn(ClientLog.prototype, 'read').mockResolvedValue([issued]);
  onTestFinished(() => read.mockRestore());
  cluster.hosts.pi1.files.set(place.files.ca, { text, mode: '0644' });
  const io = fakeIo(cluster.path);
  const { profile } = await openProfile(io, 'lab');
  const client = { name: 'app', caPem: own.pem, certPem: own.pem, keyPem: '' };
  const mayReplace = vi.fn(async () => true);
  await withTransports(profile.hosts, buildConnectOptions(io, CAUTIOUS, io.signal), (transports) =>
    planConsumerFiles(io, transports.get('pi1') as Transport, { profile, place, client, settings: [], mayReplace }),
  );
  expect(mayReplace).toHaveBeenCalledTimes(Number(isAsked));
});
