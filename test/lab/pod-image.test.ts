/** A static pod's image, with a real containerd and kubelet. The registry is a fake on the host's loopback address. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import PULL_IMAGE from '../../src/engine/apply/pull-image.sh';
import { buildCrictl } from '../setup/go-programs.ts';
import { must, start } from '../setup/process.ts';
import type { Host } from './host.ts';
import { readVersion } from './kubeadm.ts';
import { hasKubelet, installKubelet, MANIFEST } from './kubelet.ts';
import { Lab } from './lab.ts';
import { runWizard } from './paste.ts';

const REGISTRY = 'localhost:5000';
/** Serves the first image of the OCI layout in the working folder under every tag. */
const SERVE = `const { readFileSync } = require('node:fs');
const [image] = JSON.parse(readFileSync('index.json')).manifests;
require('node:http').createServer(({ url }, response) => {
  const digest = /sha256:\\w+$/.exec(url)?.[0] ?? image.digest;
  const blob = readFileSync('blobs/' + digest.replace(':', '/'));
  response.writeHead(200, { 'content-type': image.mediaType, 'content-length': blob.length, 'docker-content-digest': digest });
  response.end(blob);
}).listen(5000, '127.0.0.1', () => console.log('listening'));`;

let lab: Lab;
let host: Host;
let version: string;

async function editProfile(fields: object): Promise<void> {
  const path = join(lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
  const profile = parse(await readFile(path, 'utf8'));
  await writeFile(path, stringify({ ...profile, etcd: { ...profile.etcd, ...fields } }));
}

describe.skipIf(!hasKubelet).each(['ctr', 'crictl'])('an image that %s cannot pull', { timeout: 900_000 }, (tool) => {
  beforeAll(async () => {
    version = await readVersion('3.5');
    lab = await Lab.start({ hosts: 1, etcd: '3.5' });
    host = lab.host(0);
    await installKubelet(host, `registry.k8s.io/etcd:${version}-0`);
    if (tool === 'crictl') await host.write('/usr/bin/crictl', await readFile(await buildCrictl()), { mode: 0o755 });
  }, 600_000);
  afterAll(() => lab?.stop());

  it('stops a setup before any change, and the offered image works', async () => {
    const etcd = { version: '3.6.16', image: `${REGISTRY}/etcd:3.6.16-0` };
    await runWizard(lab, `profile import ${await lab.controller.profile({ runtime: 'static-pod', etcd })} --yes`);
    const before = await host.tree('/etc', '/var/backups');
    const printed = await runWizard(lab, 'replay homelab --yes', 1);
    expect(await host.tree('/etc', '/var/backups')).toBe(before);
    expect(printed).toMatch(tool === 'crictl' ? /msg="pulling image: .*refused/s : /ctr: .*refused/s);
    const [offer] = /etcd: \{[^}]*\}/.exec(printed) ?? expect.fail(printed);
    await editProfile(parse(offer.replaceAll(/\s+/g, ' ')).etcd);
    await runWizard(lab, 'replay homelab --yes');
  });

  it('leaves the member running, and is pulled once its registry answers', async () => {
    const image = `${REGISTRY}/etcd:${version}-1`;
    const pid = await host.sh('pidof etcd');
    await editProfile({ image });
    await runWizard(lab, 'replay homelab --yes', 1);
    expect(await host.sh('pidof etcd')).toBe(pid);

    const cwd = lab.controller.home;
    const archive = await host.sh(`ctr -n k8s.io images export - registry.k8s.io/etcd:${version}-0 | base64`);
    await must('tar', ['-C', cwd, '-x'], { input: Buffer.from(archive, 'base64') });
    const registry = start('ip', ['netns', 'exec', host.ns, process.execPath, '-e', SERVE], {
      cwd,
      timeoutMs: 900_000,
    });
    onTestFinished(() => void registry.child.kill());
    await registry.until(/listening/);
    await runWizard(lab, 'replay homelab --yes');
    expect(await host.read(MANIFEST)).toContain(image);
  });

  it('is left to a kubelet that has a login', async () => {
    const image = `${REGISTRY}/etcd:${version}-2`;
    const pull = () => host.exec(`set -- ${image} ${image}\n${PULL_IMAGE}`);
    const withoutLogin = await pull();
    await host.write('/var/lib/kubelet/config.json', '{"auths":{}}');
    expect([withoutLogin.code, (await pull()).code]).toEqual([70, 71]);
  });
});
