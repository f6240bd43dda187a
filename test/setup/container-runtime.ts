/** Debian's containerd and runc for the lab's hosts, and the images that static pods of etcd need. */
import { createHash } from 'node:crypto';
import { copyFile, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { unpackPackages } from './apt.ts';
import { once } from './cache.ts';
import { DEFAULT_ETCD, etcdBinaries } from './etcd.ts';
import { must } from './process.ts';

/** containerd 1.6 gives each pod a container with this image. */
const PAUSE = 'registry.k8s.io/pause:3.6';
const LIBRARIES = ['/lib64/ld-linux-x86-64.so.2', '/lib/x86_64-linux-gnu/libc.so.6'];

/** An archive as `docker save` writes it, of one layer. @param root becomes that layer, and goes */
async function writeImage(archive: string, name: string, root: string, entrypoint: string[]): Promise<void> {
  const folder = `${archive}.part`;
  await mkdir(folder, { recursive: true });
  await must('tar', ['-C', root, '--owner=0', '--group=0', '-cf', join(folder, 'layer.tar'), '.']);
  const digest = createHash('sha256')
    .update(await readFile(join(folder, 'layer.tar')))
    .digest('hex');
  const config = {
    architecture: 'amd64',
    os: 'linux',
    config: { Entrypoint: entrypoint, Env: ['PATH=/usr/local/bin:/bin'] },
    rootfs: { type: 'layers', diff_ids: [`sha256:${digest}`] },
  };
  await writeFile(join(folder, 'config.json'), JSON.stringify(config));
  const manifest = [{ Config: 'config.json', RepoTags: [name], Layers: ['layer.tar'] }];
  await writeFile(join(folder, 'manifest.json'), JSON.stringify(manifest));
  await must('tar', ['-C', folder, '-cf', archive, 'manifest.json', 'config.json', 'layer.tar']);
  await rm(folder, { recursive: true });
  await rm(root, { recursive: true });
}

/** @returns an archive with containerd, runc and the images in /var/lib/images, to be unpacked in a host's root */
export async function packContainerRuntime(etcdImage: string): Promise<string> {
  const { etcd, etcdctl } = await etcdBinaries('3.5');
  const folder = await once('container-runtime', { etcd, etcdImage, PAUSE }, async (part) => {
    const root = join(part, 'root');
    const images = join(root, 'var/lib/images');
    await unpackPackages('bookworm', ['containerd', 'runc', 'libseccomp2', 'busybox-static'], root);
    await rm(join(root, '.apt'), { recursive: true });
    await mkdir(images, { recursive: true });
    await mkdir(join(part, 'pause'));
    await rename(join(root, 'bin'), join(part, 'pause/bin'));
    await writeImage(join(images, 'pause.tar'), PAUSE, join(part, 'pause'), ['/bin/busybox', 'sleep', 'infinity']);
    const image = join(part, 'etcd');
    for (const file of LIBRARIES) await must('install', ['-D', file, join(image, file)]);
    await mkdir(join(image, 'usr/local/bin'), { recursive: true });
    for (const [name, file] of Object.entries({ etcd, etcdctl }))
      await copyFile(file, join(image, 'usr/local/bin', name));
    await writeImage(join(images, 'etcd.tar'), etcdImage, image, ['etcd']);
    await must('tar', ['-C', root, '-cf', join(part, 'runtime.tar'), 'usr', 'var']);
    await rm(root, { recursive: true });
  });
  return join(folder, 'runtime.tar');
}

/**
 * The images of a kubeadm control plane, from the real programs. kube-proxy and CoreDNS are fakes that only sleep.
 * @param images as `kubeadm config images list` names them
 * @returns a folder with an archive for each
 */
export async function packControlPlane(programs: string, images: readonly string[]): Promise<string> {
  const etcd = await etcdBinaries(DEFAULT_ETCD);
  const contents: Record<string, string[]> = { etcd: [etcd.etcd, etcd.etcdctl, join(dirname(etcd.etcd), 'etcdutl')] };
  for (const name of ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'])
    contents[name] = [join(programs, name)];
  return once('control-plane', { contents, images }, async (part) => {
    for (const image of images) {
      const name = image.replace(/^.*\/|:.*$/g, '');
      const root = join(part, name);
      for (const file of LIBRARIES) await must('install', ['-D', file, join(root, file)]);
      await must('install', ['-D', '-t', join(root, 'usr/local/bin'), ...(contents[name] ?? ['/bin/sleep'])]);
      await writeImage(`${root}.tar`, image, root, ['sleep', 'infinity']);
    }
  });
}
