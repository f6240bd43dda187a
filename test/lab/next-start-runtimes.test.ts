/** A member under OpenRC or a kubelet comes back as itself, or is not restarted. */
import { afterAll, beforeAll, describe } from 'vitest';
import { release } from '../setup/release.ts';
import { hasKubelet, installKubelet, MANIFEST } from './kubelet.ts';
import { Lab } from './lab.ts';
import { describeRestarts, prepareCluster, provideRelease } from './next-start.ts';

describe('a member under OpenRC with force-new-cluster in its service script', () => {
  const path = '/etc/init.d/etcd';
  let lab: Lab;
  let edits: string[];
  let upgrade: string;
  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: 'none', init: 'openrc' });
    const [old, patch] = await Promise.all([provideRelease(lab, '3.5'), provideRelease(lab, '3.5-latest')]);
    upgrade = `upgrade homelab --to ${patch.version} --archive ${patch.path}`;
    edits = await prepareCluster(lab, { etcd: old.etcd });
  });
  afterAll(async () => await lab?.stop());

  const line = 'force-new-cluster=true';
  describeRestarts(
    () => lab,
    {
      path,
      isOwnFile: true,
      set: (host) => host.sh(`grep -q "${line}" ${path} || sed -i '/^FLAGS$/i ${line}' ${path}`),
    },
    () => [...edits.slice(0, 1), upgrade],
  );
});

describe.skipIf(!hasKubelet)('a static pod with force-new-cluster in a copy of its manifest', () => {
  const path = `${MANIFEST}.recovery`;
  let lab: Lab;
  let edits: string[];
  beforeAll(async () => {
    const { version } = await release('3.5');
    lab = await Lab.start({ hosts: 3, etcd: '3.5' });
    await Promise.all(lab.hosts.map((host) => installKubelet(host, `registry.k8s.io/etcd:${version}-0`)));
    edits = await prepareCluster(lab, { runtime: 'static-pod', etcd: { install: 'present', version } });
  });
  afterAll(async () => await lab?.stop());

  // A running kubelet might pick the copy at once.
  const copy = `systemctl stop kubelet; sed 's/^\\( *\\)- .*--name=.*/&\\n\\1- --force-new-cluster/' ${MANIFEST} >${path}`;
  describeRestarts(
    () => lab,
    { path, set: (host) => host.sh(copy) },
    () => edits,
  );
});
