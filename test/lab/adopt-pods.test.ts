/** Static pods as kubeadm makes them by guide 001, for which another computer's profile stands in without its marks. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { etcdBinaries } from '../setup/etcd.ts';
import { must } from '../setup/process.ts';
import { editManifest, hasKubelet, installKubelet } from './kubelet.ts';
import { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';

let lab: Lab;
const PKI = '/etc/kubernetes/pki/etcd';
const MAKE_CA = `umask 077; mkdir -p ${PKI} && cd ${PKI} && openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=etcd-ca \
  -keyout ca.key -out ca.crt -addext keyUsage=critical,digitalSignature,keyEncipherment,keyCertSign && chmod 644 ca.crt`;
const REMOVE_MARKS = `-e '/^# Written by etcd-wizard/d' -e "s,/etc/kubernetes/etcd-wizard,$PWD,"`;
/** Also moves the kubelet's configuration to where Kubernetes' guide has it. */
const FORGET = `cd /etc/systemd/system/kubelet.service.d && mv /etc/kubernetes/etcd-wizard/kubelet.yaml kubelet.yaml
  sed -i ${REMOVE_MARKS} kubelet.yaml *.conf && ${editManifest(REMOVE_MARKS)}
  rm -r /etc/kubernetes/etcd-wizard /var/backups/etcd-wizard; systemctl daemon-reload; systemctl restart kubelet`;
const STOP_CONTAINER = `mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd-wizard/
  while grep -qsx etcd /proc/[0-9]*/comm; do sleep 0.5; done
  other=/var/lib/containerd/io.containerd.snapshotter.v1.native/snapshots/0/fs/usr/local/bin; mkdir -p $other
  for name in etcd etcdctl; do printf '#!/bin/sh\\necho --data-dir\\n' >$other/$name; chmod 755 $other/$name; done`;

beforeAll(async () => {
  const { etcd } = await etcdBinaries('3.5');
  const version = /etcd Version: (\S+)/.exec(await must(etcd, ['--version']))?.[1] ?? '';
  lab = await Lab.start({ hosts: ['infra0', 'infra1', 'infra2'], etcd: '3.5' });
  await Promise.all(lab.hosts.map((host) => installKubelet(host, `registry.k8s.io/etcd:${version}-0`)));
  await lab.host(0).sh(MAKE_CA);
  const example = await readFile(join(import.meta.dirname, '../../profiles/guide-001-existing-ca.yaml'), 'utf8');
  const text = lab.hosts.reduce(
    (all, { address }, index) => all.replace(`10.0.0.${6 + index}`, address),
    example.replaceAll('user: ubuntu', 'user: pi').replace(/version: ".*"/, `version: "${version}"`),
  );
  const builder = await lab.newController('builder');
  await writeFile(join(builder.home, 'pods.yaml'), text);
  const built = await builder.run(['replay', './pods.yaml', '--yes']);
  expect(built, built.stdout + built.stderr).toMatchObject({ code: 0 });
  for (const host of lab.hosts) await host.sh(FORGET);
});
afterAll(async () => await lab?.stop());

it.skipIf(!hasKubelet)('are adopted from a member without the CA’s key, and keep their certificates', async () => {
  const adopted = await lab.run(['adopt', `pi@${lab.host(1).address}`, '--name', 'pods']);
  expect(adopted, adopted.stdout + adopted.stderr).toMatchObject({ code: 0 });
  const readCertificates = () => Promise.all(lab.hosts.map((host) => host.sh(`cat ${PKI}/server.crt ${PKI}/peer.crt`)));
  const before = await readCertificates();
  const replay = await lab.run(['replay', 'pods', '--yes']);
  expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
  expect(await readCertificates()).toEqual(before);
  await expectNothingToDo(lab, 'pods');
});

it.skipIf(!hasKubelet)(
  'save their data by the programs of their own container, without root’s rights',
  async () => {
    // The replay after the adoption has taken the first backup.
    for (const host of lab.hosts)
      expect(await host.sh('ls /var/backups/etcd-snapshots/pods')).toMatch(/^pods-\S+\.db\n$/);
    // Also within the limits that systemd sets to the timer's service.
    const later = `sleep 1; sed -i 's/^saved [0-9]*/saved 1/' /etc/etcd-wizard/snapshots/last
    systemctl start etcd-wizard-snapshot; ls /var/backups/etcd-snapshots/pods`;
    expect(await lab.host(0).sh(later)).toMatch(/^(pods-\S+\.db\n){2}$/);
    const saved = await lab.run(['snapshot', 'save', 'pods', '--to', '.', '--json']);
    expect(saved, saved.stdout + saved.stderr).toMatchObject({ code: 0 });
    expect(saved.stdout).toContain('"verified":true');
    const file = /"file":"([^"]+)"/.exec(saved.stdout)?.[1] ?? '';
    // Without its container a member uses its image, and not the files of another container.
    await lab.host(1).sh(STOP_CONTAINER);
    const restored = await lab.run(['snapshot', 'restore', 'pods', file, '--over', 'pods', '--yes']);
    expect(restored, restored.stdout + restored.stderr).toMatchObject({ code: 0 });
    const left = 'ls -d /run/etcd-wizard-image.*; ctr -n k8s.io snapshots --snapshotter native list | grep /run/; true';
    expect(await lab.host(1).sh(left)).toBe('');
  },
  300_000,
);
