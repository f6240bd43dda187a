/** A fake of the kubelet on a host in memory: a member runs while its manifest is in place. */
import { parse } from 'yaml';
import type { MemoryHost } from './memory-host.ts';

type Files = MemoryHost['files'];

export const KUBELET = '/usr/bin/kubelet';
export const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
export const WAITING_MANIFEST = '/etc/kubernetes/etcd-wizard/etcd.yaml';
/** Part of the script that starts or restarts a pod. */
export const START_POD = '.etcd-wizard.manifest';

export function installKubelet(files: Files): void {
  for (const path of [KUBELET, '/run/containerd/containerd.sock', '/etc/systemd/system/kubelet.service'])
    files.set(path, { text: '' });
}

/** @returns the version of the pod's image */
export function installManifest(files: Files): string {
  const waiting = files.get(WAITING_MANIFEST);
  if (waiting) files.set(MANIFEST, waiting);
  files.delete(WAITING_MANIFEST);
  return /image: .*:v?([\d.]+)/.exec(files.get(MANIFEST)?.text ?? '')?.[1] ?? '';
}

export function removeManifest(files: Files): void {
  const newest = files.get(WAITING_MANIFEST) ?? files.get(MANIFEST);
  if (newest) files.set(WAITING_MANIFEST, newest);
  files.delete(MANIFEST);
}

export const listPodFlags = (files: Files): string[] =>
  parse(files.get(MANIFEST)?.text ?? '').spec.containers[0].command.slice(1);

/** A host with this file reaches no registry, and has the images that the file lists. */
export const OFFLINE_IMAGES = '/var/lib/containerd/images';

export function pullImage(files: Files, image: string) {
  const images = files.get(OFFLINE_IMAGES)?.text?.split(' ');
  if (images === undefined || images.includes(image)) return {};
  return { code: 70, stdout: images.map((each) => `@image ${each}\n`).join(''), stderr: 'no such host\n' };
}
