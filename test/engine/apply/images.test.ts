/** The images of static pods, on fake hosts. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { toFullName } from '../../../src/engine/apply/images.ts';
import { readHosts, setFields } from '../../features/pending-edits.ts';
import { FakeCluster, type Name } from '../../support/fake-cluster.ts';
import { installKubelet, MANIFEST, OFFLINE_IMAGES } from '../../support/fake-kubelet.ts';

const cluster = new FakeCluster('empty');
const OFFICIAL = 'registry.k8s.io/etcd:3.6.16-0';
const MIRRORED = 'mirror.example/etcd:3.6.16-0';
const REPLAY = 'replay lab --accept-new-host-keys --yes';

function goOffline(images: string, names: readonly Name[] = ['pi1', 'pi2', 'pi3']): void {
  for (const name of names) cluster.hosts[name].files.set(OFFLINE_IMAGES, { text: images });
}

/** @returns the transcript of a run that has changed nothing */
async function expectRefusal(line: string): Promise<string> {
  const before = [readHosts(cluster), await cluster.state.read()];
  const shown = await cluster.expectRun(line, 1, 'could not be pulled');
  expect(cluster.lastChanges.match(/^ +(?!lock: )\S.*/gm)).toBeNull();
  expect([readHosts(cluster), await cluster.state.read()]).toEqual(before);
  return shown;
}

describe('an image that a host cannot pull', () => {
  beforeEach(async () => {
    for (const { files } of Object.values(cluster.hosts)) installKubelet(files);
    cluster.refresh();
    await setFields(cluster, { runtime: 'static-pod', 'etcd.version': '3.6.16' });
  });

  it('stops a setup, which offers the newest image that all hosts have', async () => {
    const common = 'registry.k8s.io/etcd:3.5.24-0 registry.k8s.io/etcd:3.6.5-0 registry.k8s.io/pause:3.10.1';
    goOffline(common);
    goOffline(`${common} registry.k8s.io/etcd:3.6.8-0`, ['pi1']);
    expect(await expectRefusal(REPLAY)).toContain('etcd: { version: "3.6.5" }');
    await setFields(cluster, { 'etcd.version': '3.6.5' });
    await cluster.expectRun(REPLAY, 0, []);
  });

  it('stops an upgrade, which offers no other minor version', async () => {
    await cluster.expectRun(REPLAY, 0, []);
    goOffline('registry.k8s.io/etcd:3.5.24-0', ['pi3']);
    await setFields(cluster, { 'etcd.version': '3.6.18' });
    const shown = await expectRefusal(REPLAY);
    expect(shown).toContain('etcd.image');
    expect(shown).not.toContain('3.5.24');
  });

  it('stops a new member before it joins', async () => {
    await cluster.expectRun(REPLAY, 0, []);
    await cluster.addHost('pi4');
    const add = 'member add lab pi4 --accept-new-host-keys --yes';
    goOffline(MIRRORED, ['pi4']);
    expect(await expectRefusal(add)).toContain(`image: ${MIRRORED}`);
    expect(cluster.etcd.members).toHaveLength(3);
    goOffline(OFFICIAL, ['pi4']);
    await cluster.expectRun(add, 0, []);
  });

  it('stops a restore, which then takes the offered image from the profile', async () => {
    await cluster.expectRun(REPLAY, 0, []);
    const file = join(cluster.path, 'backup.db');
    await writeFile(file, cluster.etcd.formatSnapshot());
    await cluster.lose('pi3');
    installKubelet(cluster.hosts.pi3.files);
    goOffline(MIRRORED, ['pi3']);
    cluster.refresh();
    const restore = `snapshot restore lab ${file} --over lab --yes`;
    expect(await expectRefusal(restore)).toContain(`image: ${MIRRORED}`);
    await setFields(cluster, { 'etcd.image': MIRRORED });
    await cluster.expectRun(restore, 0, []);
    expect(cluster.hosts.pi3.files.get(MANIFEST)?.text).toContain(MIRRORED);
  });
});

it.each([
  [OFFICIAL, OFFICIAL],
  ['bitnami/etcd:3.6', 'docker.io/bitnami/etcd:3.6'],
  ['etcd', 'docker.io/library/etcd:latest'],
  ['localhost:5000/etcd', 'localhost:5000/etcd:latest'],
  ['mirror:5000/etcd:3.6.5-0@sha256:ab', 'mirror:5000/etcd@sha256:ab'],
])('containerd knows %s as %s', (image, name) => {
  expect(toFullName(image)).toBe(name);
});
