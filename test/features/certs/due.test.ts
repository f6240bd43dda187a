/** `certs renew --due`, as timers run it, while no certificate is due; and `certs rotate-ca --to` before it reaches a host. */
import { expect, it } from 'vitest';
import { createCa } from '../../../src/pki/ca.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving', { clients: [] });
const DUE = 'certs renew ./lab.yaml --due';

/** @param days until it ends */
const saveCa = async (anchor: 'client' | 'peer', days: number) => {
  const now = Date.now() + (days - 100) * 86_400_000 + 3_600_000;
  await cluster.state.saveCa(
    anchor,
    await createCa({ commonName: anchor, keyAlgorithm: 'ecdsa-p256', validityDays: 100, now }),
  );
};

it('is silent before the cluster is set up, and while its CAs last more than a month', async () => {
  await cluster.expectRun(`${DUE} --json --textfile etcd.prom`, 0, '{"renewed":[]}');
  for (const anchor of ['client', 'peer'] as const) await saveCa(anchor, 31);
  expect(await cluster.run(DUE.split(' '))).toMatchObject({ code: 0, stdout: '', stderr: '' });
});

it.each([
  [30, 31, 'The CA of lab expires in 30 days.'],
  [31, 1, 'The peer CA of lab expires in 1 day.'],
  [20, 10, 'The peer CA of lab expires in 10 days.'],
  [-3, 10, 'The CA of lab has expired.'],
])('fails with CAs that end in %i and %i days: %s', async (client, peer, message) => {
  await saveCa('client', client);
  await saveCa('peer', peer);
  await cluster.expectRun(DUE, 1, [message, 'Replace the CA: etcd-wizard certs rotate-ca ./lab.yaml']);
});

it('asks for what it does not know of a new CA, and names the flag where it cannot ask', async () => {
  const rotate = 'certs rotate-ca ./lab.yaml --to existing --dry-run';
  const shown = [
    await cluster.show(rotate),
    await cluster.show(`${rotate} --ca-file ca/`),
    await cluster.show(`${rotate} --yes`, { isTyped: true }),
    await cluster.show(rotate, { isTyped: true, input: 'ca/\n' }),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('rotate-asked.txt');
});
