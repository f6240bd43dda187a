/** The steps that keep kubectl working. Kubernetes is a fake; test/lab/choices-stacked.test.ts runs them on the real one. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ADDRESSES, type Name } from '../../support/fake-cluster.ts';
import { variant } from '../../support/variants.ts';
import { OTHER, setUpCluster } from './connected-cluster.ts';

const { cluster, read, run, runPartly } = setUpCluster();
const CONFIG = '/etc/kubernetes/etcd-lab.yaml';
const SCRIPT = 'sh /etc/kubernetes/etcd-lab.sh';
const NETWORK = '--pod-network-cidr 10.244.0.0/16';

const connect = (hosts: string) => run(`handoff kubeadm lab --no-check --hosts ${hosts}`);

/** Starts the fake control plane from the installed configuration. @returns what it reports, which a test may change */
function startKubernetes(name: Name): Record<string, string | undefined> {
  const config = read(name, CONFIG) ?? '';
  const report = {
    joined: 'yes',
    endpoints: config.match(/https:\S+/g)?.join(','),
    address: /controlPlaneEndpoint: (.*)/.exec(config)?.[1],
    pods: /podSubnet: (.*)/.exec(config)?.[1],
  };
  const host = cluster.hosts[name];
  const { answer } = host;
  host.answer = (request) => {
    if (!request.script.includes("printf 'joined")) return answer(request);
    const lines = Object.entries(report).map(([key, value = '']) => `${key}\t${value}\n`);
    return { stdout: lines.join('') };
  };
  return report;
}

describe('the pod network', () => {
  variant('is offered before the init, and survives later runs', async () => {
    expect(await connect('pi1')).toContain(`handoff kubeadm lab --hosts pi1 ${NETWORK}`);
    expect(await connect(`pi1 ${NETWORK}`)).not.toContain(NETWORK);
    await connect('pi1,pi2');
    await run('replay lab');
    for (const host of ['pi1', 'pi2'] as const) expect(read(host, CONFIG)).toContain('podSubnet: 10.244.0.0/16');
  });

  variant('gets a warning if Kubernetes was created with another', async () => {
    await connect(`pi1 ${NETWORK}`);
    startKubernetes('pi1');
    expect(await connect('pi1 --json')).not.toContain('pod-network-unused');
    expect(await connect('pi1 --json --pod-network-cidr 10.9.0.0/16,fd00::/56')).toContain('pod-network-unused');
  });

  it.each([NETWORK, '--hosts pi1 --pod-network-cidr 10.244.0.0', '--hosts pi1 --pod-network-cidr 10.244.0.0/33'])(
    'is refused in %s',
    async (flags) => {
      await cluster.expectRun(`handoff kubeadm lab ${flags}`, 64, []);
    },
  );
});

describe('the API server’s endpoints', () => {
  variant('get a command after a member change, until they are updated', async () => {
    await connect(OTHER);
    startKubernetes('pi4');
    await run('member remove lab pi3', `${SCRIPT} endpoints`);
    await run('replay lab', `${SCRIPT} endpoints`);
    startKubernetes('pi4');
    expect(await run('replay lab')).not.toContain(SCRIPT);
  });

  it('stay if they belong to another etcd, or to kubeadm’s own', async () => {
    await connect('pi1');
    const report = startKubernetes('pi1');
    report.endpoints = 'https://other.invalid:2379';
    expect(await run('replay lab')).not.toContain(SCRIPT);
    cluster.etcd.keys.set('/registry/namespaces/kube-system', 'k8s');
    await run('replay lab', `${SCRIPT} endpoints`);
    report.endpoints = 'https://127.0.0.1:2379';
    expect(await run('replay lab')).not.toContain(SCRIPT);
  });
});

variant('a restore prints the restart of each control plane, and installs its script if that is missing', async () => {
  await connect('pi1,pi2');
  // Earlier releases did not write it, and their clusters must not drift.
  cluster.hosts.pi1.files.delete('/etc/kubernetes/etcd-lab.sh');
  await run('plan lab');
  startKubernetes('pi1');
  const folder = join(cluster.state.folder, 'saved');
  await run(`snapshot save lab --to ${folder}`);
  const file = join(folder, ...(await readdir(folder)));
  const printed = await run(`snapshot restore lab ${file} --over lab`);
  expect(printed.split(`${SCRIPT} restart`)).toHaveLength(2);
  expect(read('pi1', '/etc/kubernetes/etcd-lab.sh')).toBeDefined();
});

describe('the shared address', () => {
  const move = `pi2 --control-plane-endpoint ${ADDRESSES.pi2}:6443`;

  variant('moves if its host is gone', async () => {
    await connect('pi1,pi2');
    startKubernetes('pi2');
    cluster.hosts.pi1.refusesLogins = true;
    expect(
      await runPartly('member remove lab pi1', '--hosts pi2 --control-plane-endpoint 10.0.11.2:6443'),
    ).not.toContain(`${SCRIPT} address`);
    expect(await connect(move)).toContain(`${SCRIPT} address`);
    startKubernetes('pi2');
    expect(await run('replay lab')).not.toContain(SCRIPT);
  });

  it('is not moved unasked if the user gave kubeadm another', async () => {
    await connect('pi1,pi2');
    startKubernetes('pi1').address = 'k8s.home:6443';
    const keep = 'pi1,pi2 --control-plane-endpoint k8s.home:6443';
    expect(await run('replay lab', keep)).not.toContain(SCRIPT);
    await connect(keep);
    expect(await run('replay lab')).not.toContain('k8s.home');
  });

  variant('stays if another host is gone', async () => {
    await connect('pi1,pi2');
    startKubernetes('pi1');
    cluster.hosts.pi2.refusesLogins = true;
    expect(await runPartly('member remove lab pi2', '--hosts pi1\n')).not.toContain('--control-plane-endpoint');
  });

  variant('is set before a second host joins a control plane without one', async () => {
    await connect('pi1');
    startKubernetes('pi1');
    expect(await connect('pi1,pi2')).toMatch(/etcd-lab.sh address.*token create/s);
  });
});
