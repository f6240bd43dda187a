/** `handoff` without `--install`: what it prints, after a check of the members from here. */
import { expect, it } from 'vitest';
import { MemoryCluster } from '../../support/memory-cluster.ts';

const cluster = new MemoryCluster(['root', 'patroni']);
const show = (line: string) => cluster.show(line.replace(' ', ' ./lab.yaml ').replace(/^/, 'handoff '));

it('says how many members answer, and why one does not', async () => {
  const shown = [await show('etcdctl --format flags'), await show('etcdctl --no-check --format powershell')];
  const [, second] = cluster.etcd.members;
  if (second) second.isDown = true;
  shown.push(await show('etcdctl --format profile'), await show('patroni --json'), await show('k3s --bundle none'));
  if (second) second.isDown = false;
  shown.push(await show('k3s --format env'));
  await expect(shown.join('\n')).toMatchFileSnapshot('printed.txt');
});

it('prints kubeadm’s file of a member only for static pods, and once their version and token are decided', async () => {
  const shown = [await show('kubeadm --member pi1'), await show('kubeadm --member pi9')];
  await cluster.configure('runtime: static-pod');
  shown.push(await show('kubeadm --member pi1 --format apiserver'), await show('kubeadm --member pi1'));
  await cluster.configure('runtime: static-pod\netcd: { version: 3.5.24, token: lab-1 }', {
    pi1: 'dnsNames: [pi1.lan]',
  });
  shown.push(await show('kubeadm --member pi1'), await show('kubeadm --member pi1 --format v1beta3'));
  await cluster.state.saveResolved({ token: 'decided', versions: { pi1: '3.6.1' } });
  shown.push(await show('kubeadm --member pi1'));
  await expect(shown.join('\n')).toMatchFileSnapshot('printed-kubeadmcfg.txt');
});

it('names the option that is missing beside another, or has no value', async () => {
  const shown: string[] = [];
  for (const options of [
    'etcdctl --user pi',
    'kubeadm --member pi1 --install',
    'dns --remove',
    "k3s --bundle ''",
    "k3s --client ''",
  ])
    shown.push(await show(options));
  await expect(shown.join('\n')).toMatchFileSnapshot('printed-refused.txt');
});
