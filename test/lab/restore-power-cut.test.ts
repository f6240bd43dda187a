/** A power cut between a restore's new data and its new settings. */
import { readdir } from 'node:fs/promises';
import { expect, it, onTestFinished } from 'vitest';
import { Lab } from './lab.ts';

/** A slow disk: the swap's sync does not end before the cut. */
const SLOW_SYNC = '#!/bin/sh\n[ "$1" != -f ] || { touch /run/swapped; sleep 600; }\nexec /usr/bin/sync "$@"\n';
const TLS = '--cacert /etc/etcd/ssl/ca.pem --cert /etc/etcd/ssl/client.pem --key /etc/etcd/ssl/client-key.pem';

it('leaves that member down until the restore is resumed', { timeout: 600_000 }, async () => {
  const lab = await Lab.start();
  onTestFinished(() => lab.stop());
  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await lab.run([...args, '--yes']);
    expect(code, stdout + stderr).toBe(0);
  };
  const etcdctl = (index: number, command: string) =>
    lab.host(index).sh(`etcdctl --endpoints https://${lab.host(index).address}:2379 ${TLS} ${command}`);
  await run('profile', 'import', await lab.controller.profile());
  await run('replay', 'homelab');
  await etcdctl(0, 'put key saved');
  await run('snapshot', 'save', 'homelab');
  await etcdctl(0, 'put key later');
  const file = (await readdir(lab.controller.home)).find((name) => name.endsWith('.db')) ?? '';
  const restore = ['snapshot', 'restore', 'homelab', file, '--over', 'homelab'];

  const slowHost = lab.host(1);
  await slowHost.write('/usr/local/bin/sync', SLOW_SYNC, { mode: 0o755 });
  const interrupted = lab.controller.start([...restore, '--yes']);
  await expect.poll(async () => (await slowHost.exec('test -e /run/swapped')).code, { timeout: 120_000 }).toBe(0);
  await slowHost.sh('rm /usr/local/bin/sync');
  interrupted.child.kill('SIGKILL');
  await lab.powerCut();
  await lab.boot();
  await slowHost.settled();
  expect(await slowHost.exec('pgrep -x etcd')).toMatchObject({ code: 1 });

  await run(...restore);
  for (const index of [0, 1, 2]) expect(await etcdctl(index, 'get key --print-value-only')).toMatch(/^saved/);
});
