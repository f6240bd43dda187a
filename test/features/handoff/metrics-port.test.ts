/** Every way to connect Prometheus gives it the metrics port, and no certificate. */

import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variant, variants } from '../../support/variants.ts';

const cluster = new FakeCluster('built');
const { pi1 } = cluster.hosts;
const CLIENT = ', { commonName: prometheus }';
const isOpen = () => pi1.files.get('/etc/etcd/etcd.conf')?.text.includes('http://0.0.0.0:2381');
const hasKey = () => pi1.files.has('/etc/prometheus/etcd-lab/client-key.pem');

it('opens the port in the plan that connects Prometheus', async () => {
  const output = await cluster.expectRun(
    'handoff prometheus lab --hosts pi1 --no-check --yes --json',
    0,
    '"metrics-open"',
  );
  expect(output).not.toContain('client-full-access');
  expect([isOpen(), hasKey()]).toEqual([true, false]);
  expect(pi1.files.get('/etc/prometheus/file_sd/etcd-lab.yml')?.text).toContain(':2381');
  await cluster.expectRun('plan lab', 0, []);
});

variant('opens the port after consent, and prints only the job to standard output', async () => {
  await cluster.expectRun('handoff prometheus lab', 64, '--yes');
  expect(isOpen()).toBe(false);
  const { stdout } = await cluster.run(['handoff', 'prometheus', 'lab', '--yes']);
  expect(parse(stdout).scrape_configs).toEqual([
    { job_name: 'etcd-lab', scheme: 'http', static_configs: expect.anything() },
  ]);
  expect(isOpen()).toBe(true);
  await cluster.expectRun('plan lab', 0, []);
});

variant('opens the port in the app, and shows the job', async () => {
  const { summary } = await operateInApp(cluster, { kind: 'open-metrics', showsJob: true }, { accepts: true });
  expect([isOpen(), summary]).toEqual([true, expect.stringContaining(':2381')]);
});

it('changes nothing for the alert rules, with --no-check, or for a file of the user', async () => {
  await cluster.expectRun('handoff prometheus lab --format alerts --yes', 0, []);
  await cluster.expectRun('handoff prometheus lab --no-check --yes', 0, ['scheme: http\n', 'http://0.0.0.0:2381']);
  await cp(join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml'), join(cluster.path, 'git.yaml'));
  for (const flags of ['', '--hosts pi1'])
    await cluster.expectRun(`handoff prometheus ./git.yaml --yes ${flags}`.trim(), 65, 'http://0.0.0.0:2381');
  expect(isOpen()).toBe(false);
});

it('keeps the port closed if the user names a client', async () => {
  await cluster.expectRun('handoff prometheus lab --hosts pi1 --client root --no-check --yes', 0, []);
  await cluster.expectRun('handoff prometheus lab --hosts pi1 --no-check --yes', 0, []);
  expect([isOpen(), hasKey()]).toEqual([false, true]);
});

it.each([
  ...variants('certs revoke lab prometheus --remove'),
  ...variants('handoff prometheus lab --disconnect'),
  'replay lab',
])('ends the access of a Prometheus that has moved to the port with %s', async (command) => {
  await cluster.edit(/^snapshots:/m, `certificates: { clients: [{ commonName: root }${CLIENT}] }\nsnapshots:`);
  await cluster.expectRun('handoff prometheus lab --hosts pi1 --no-check --yes', 0, []);
  expect(hasKey()).toBe(true);
  await cluster.edit(/^etcd:/m, 'etcd:\n  metricsUrl: http://0.0.0.0:2381');
  await cluster.expectRun('replay lab --yes', 0, []);
  await cluster.expectRun('handoff prometheus lab --no-check', 0, 'certs revoke lab prometheus --remove');
  if (command === 'replay lab') await cluster.edit(new RegExp(CLIENT), '');
  await cluster.expectRun(`${command} --yes`, 0, []);
  expect((await cluster.state.read()).resolved?.revoked).toMatchObject([{ client: 'prometheus' }]);
  if (command !== 'handoff prometheus lab --disconnect')
    expect(await cluster.show('handoff prometheus lab --no-check')).not.toContain('certs revoke');
});
