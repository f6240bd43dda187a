/** `certs renew --due`, as timers run it, while no certificate is due; and `certs rotate-ca --to` before it reaches a host. */
import { expect, it } from 'vitest';
import { createCa } from '../../../src/pki/ca.ts';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster([]);
const DUE = 'certs renew ./lab.yaml --due';

/** @param days until it ends */
const saveCa = async (anchor: 'client' | 'peer', days: number) => {
  const now = Date.now() + (days - 100) * 86_400_000 + 3_600_000;
  await cluster.state.saveCa(
    anchor,
    await createCa({ commonName: anchor, keyAlgorithm: 'ecdsa-p256', validityDays: 100, now }),
  );
};

it('says nothing before the cluster is set up, unless a CA ends within a month', async () => {
  const shown = [await cluster.show(DUE), await cluster.show(`${DUE} --json --textfile etcd.prom`)];
  for (const [client, peer] of [
    [31, 31],
    [30, 31],
    [31, 1],
    [20, 10],
    [-3, 10],
  ] as const) {
    await saveCa('client', client);
    await saveCa('peer', peer);
    shown.push(await cluster.show(DUE));
  }
  await expect(shown.join('\n')).toMatchFileSnapshot('due.txt');
});

it('asks for what it does not know of a new CA, and names the flag where it cannot ask', async () => {
  const rotate = 'certs rotate-ca ./lab.yaml --to existing --dry-run';
  const shown = [
    await cluster.show(rotate),
    await cluster.show(`${rotate} --ca-file none.crt`),
    await cluster.show(`${rotate} --yes`, { isTyped: true }),
    await cluster.show(rotate, { isTyped: true, input: 'none.crt\n' }),
  ];
  await expect(shown.join('\n')).toMatchFileSnapshot('rotate-asked.txt');
});
