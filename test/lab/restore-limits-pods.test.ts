/** Limits in a restore and a rescue of static pods, whose etcd is only in the image. */
import { readdir } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { readVersion } from './kubeadm.ts';
import { hasKubelet, installKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { switchOff } from './neglect.ts';
import { runWizard } from './paste.ts';
import { askEtcd } from './while-writing.ts';

it.skipIf(!hasKubelet)('restored and rescued pods start with their limits', { timeout: 1_200_000 }, async () => {
  const [version, { etcdctl }] = await Promise.all([readVersion('3.5'), etcdBinaries('3.5')]);
  const lab = await Lab.start({ hosts: ['pi1', 'pi2'], etcd: '3.5' });
  onTestFinished(() => lab.stop());
  await Promise.all(lab.hosts.map((host) => installKubelet(host, `registry.k8s.io/etcd:${version}-0`)));
  const tls = ['--cacert=app/ca.pem', '--cert=app/app.pem', '--key=app/app-key.pem'];
  const asApp = (line: string) =>
    lab.controller.exec(etcdctl, [`--endpoints=https://${lab.host(0).address}:2379`, ...tls, ...line.split(' ')]);
  const expectLimitAfter = async (line: string) => {
    const events = await runWizard(lab, `${line} --yes --json`);
    expect(events).toContain('"kind":"snapshot-users"');
    expect(events).not.toContain('"kind":"users"');
    expect((await asApp('get /other/secret')).stderr).toContain('permission denied');
    expect(await asApp('put /app/own new')).toMatchObject({ code: 0 });
  };

  const certificates = { clients: [{ commonName: 'root' }, { commonName: 'app' }] };
  const profile = await lab.controller.profile({ runtime: 'static-pod', etcd: { version }, certificates });
  await runWizard(lab, `profile import ${profile} --yes`);
  await runWizard(lab, 'replay homelab --yes');
  await runWizard(lab, 'certs export homelab --client app --out app');
  expect(await asApp('put /other/secret secret')).toMatchObject({ code: 0 });
  await runWizard(lab, 'snapshot save homelab');
  const file = (await readdir(lab.controller.home)).find((name) => name.endsWith('.db'));
  await runWizard(lab, 'handoff limit homelab app --prefix /app/ --yes');
  await expectLimitAfter(`snapshot restore homelab ${file} --over homelab`);
  expect(await lab.host(0).sh('ps -o args= -C etcd')).toContain('--peer-cert-allowed-hostname=localhost');

  // The remaining member's data then has no limits.
  await runWizard(lab, 'certs export homelab --client root --out root');
  await askEtcd(lab, 'auth', 'disable');
  await switchOff(lab.host(1));
  await expectLimitAfter('rescue homelab --without pi2');
});
