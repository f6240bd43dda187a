/** Whether a host gets kubeadm's init or the join. Kubernetes is a fake; test/lab/kubeadm-join.test.ts has the real one. */
import { describe, expect, it } from 'vitest';
import type { Name } from '../../support/fake-cluster.ts';
import { variant } from '../../support/variants.ts';
import { OTHER, setUpCluster } from './connected-cluster.ts';

const { cluster, run } = setUpCluster();
const INIT = 'kubeadm init --config';
const JOIN = 'kubeadm token create';

const connect = (hosts: string) => run(`handoff kubeadm lab --no-check --hosts ${hosts}`);
const addData = () => cluster.etcd.keys.set('/registry/namespaces/kube-system', 'k8s');

function markJoined(name: Name): void {
  const host = cluster.hosts[name];
  const { answer } = host;
  host.answer = (request) =>
    request.script.includes("printf 'joined") ? { stdout: 'joined\tyes\n' } : answer(request);
}

function expectJoin(printed: string, ...parts: string[]): void {
  expect(printed).not.toContain(INIT);
  expect(printed).not.toContain('[left out]');
  for (const part of [JOIN, ...parts]) expect(printed).toContain(part);
}

describe('a replaced control plane host', () => {
  variant.each([
    ['pi2', 'pi1', '--print-join-command'],
    ['pi1', 'pi2', '--discovery-file'],
  ] as const)('%s joins through %s', async (lost, other, flag) => {
    expect(await connect('pi1,pi2')).toContain(INIT);
    markJoined(other);
    await cluster.lose(lost);
    expectJoin(await run(`member replace lab ${lost}`), `To join ${lost}`, flag);
  });

  it('gets no init although it was the only one', async () => {
    await connect('pi2');
    addData();
    await cluster.lose('pi2');
    expectJoin(await run('member replace lab pi2'), 'backup');
  });
});

describe('a new control plane host', () => {
  it('joins if it is an added member', async () => {
    await connect('pi1,pi2');
    markJoined('pi1');
    await cluster.addHost('pi4');
    await cluster.edit(/^( +- )pi2$/m, '$1pi2\n$1pi4');
    expectJoin(await run('member add lab pi4'), 'To join pi4');
  });

  variant('gets no init while the host that runs Kubernetes cannot be reached', async () => {
    await connect(OTHER);
    addData();
    cluster.hosts.pi4.refusesLogins = true;
    const command = `handoff kubeadm lab --no-check --hosts ${OTHER},pi2 --yes --accept-new-host-keys`;
    expectJoin(await cluster.expectRun(command, 4, []), 'could not be inspected');
  });
});

describe('the printed configuration', () => {
  const print = (flags = '') => cluster.expectRun(`handoff kubeadm lab ${flags}`, 0, []);

  it('comes with the init only while etcd has no Kubernetes data', async () => {
    expect(await print()).toContain(INIT);
    addData();
    expectJoin(await print());
  });

  it('comes without the init if etcd was not asked, or does not answer', async () => {
    expectJoin(await print('--no-check'));
    for (const name of ['pi1', 'pi2', 'pi3']) await cluster.etcd.halt(name);
    expectJoin(await print(), 'etcd-wizard handoff kubeadm lab\n');
  });
});
