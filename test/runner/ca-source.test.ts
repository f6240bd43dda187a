/** A CA whose files are on a member, opened outside of a run. */
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { openProfile } from '../../src/profile/store.ts';
import { withCaSource } from '../../src/runner/ca-source.ts';
import { fakeIo } from '../commands/app/fake-io.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');
const { pi1, pi2 } = cluster.hosts;
const io = fakeIo(cluster.path);

beforeEach(async () => {
  await cluster.configure('ca: { source: existing, existing: { host: pi2, certFile: /ca/ca.pem } }');
  pi2.answer = () => ({ stdout: cluster.authority?.caPem });
});

async function open<T>(work: Parameters<typeof withCaSource<T>>[3]): Promise<T> {
  const { profile } = await openProfile(io, join(cluster.path, 'lab.yaml'));
  const by = { interaction: {} as never, signal: new AbortController().signal, access: { acceptNewHostKeys: true } };
  return withCaSource(io, { profile, state: cluster.state, reference: './my lab.yaml' }, by, work);
}

it('is read from its host alone', async () => {
  pi1.refusesLogins = true;
  const { anchors } = await open((source) => source.inspect([]));
  expect(anchors.client?.trim()).toBe(cluster.authority?.caPem.trim());
});

it('names the profile in commands as a shell takes it', async () => {
  await expect(open((source) => source.open())).rejects.toMatchObject({
    code: 'pki',
    next: [expect.any(String), "etcd-wizard replay './my lab.yaml'"],
  });
});

it('is not used if its host refuses the login', async () => {
  pi2.refusesLogins = true;
  await expect(open(async () => 'used')).rejects.toMatchObject({ code: 'authentication', host: 'pi2' });
});
