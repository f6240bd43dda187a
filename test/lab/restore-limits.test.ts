/** A limited client polls with etcdctl while a snapshot without its limit is restored. */
import { readdir } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { actionsOf } from './interruption.ts';
import { Lab } from './lab.ts';

const POLL = `while [ -e /run/polling ]; do
  for key in /other/secret /app/own; do
    ETCDCTL_API=3 etcdctl --cacert=/root/ca.pem --cert=/root/app.pem --key=/root/app-key.pem --endpoints="$1" \\
      --dial-timeout=300ms --command-timeout=500ms get --print-value-only $key >>/run/read 2>/dev/null
  done
done`;

describe('a restore of a snapshot without limits', { timeout: 600_000 }, () => {
  let lab: Lab;
  let restore: string[];
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result.code, result.stdout + result.stderr).toBe(0);
    return result;
  };
  const put = (key: string, value: string) =>
    lab.host(0).sh(
      `ETCDCTL_API=3 etcdctl --endpoints https://${lab.host(0).address}:2379 --cacert /etc/etcd/ssl/ca.pem \\
--cert /etc/etcd/ssl/client.pem --key /etc/etcd/ssl/client-key.pem put ${key} ${value}`,
    );
  const listValuesRead = async () => new Set((await lab.host(0).sh('cat /run/read')).split('\n').filter(Boolean));
  /** The client's own key shows that it has reached the restored data. */
  const expectOnlyOwnKey = async () => {
    await expect.poll(listValuesRead, { timeout: 90_000 }).toContain('saved');
    expect(await listValuesRead()).not.toContain('secret');
  };
  const changeOwnKey = async () => {
    await put('/app/own', 'later');
    await expect.poll(listValuesRead, { timeout: 30_000 }).toContain('later');
    await lab.host(0).sh(': >/run/read');
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3'], etcd: 'present' });
    const clients = [{ commonName: 'root' }, { commonName: 'app' }];
    await run('profile', 'import', await lab.controller.profile({ certificates: { clients } }), '--yes');
    await run('replay', 'homelab', '--yes');
    await put('/other/secret', 'secret');
    await put('/app/own', 'saved');
    await run('snapshot', 'save', 'homelab');
    const file = (await readdir(lab.controller.home)).find((name) => name.endsWith('.db')) ?? '';
    restore = ['snapshot', 'restore', 'homelab', file, '--over', 'homelab', '--yes', '--json'];
    await run('handoff', 'limit', 'homelab', 'app', '--prefix', '/app/', '--yes');
    await run('certs', 'export', 'homelab', '--client', 'app', '--out', 'app');
    for (const name of ['ca.pem', 'app.pem', 'app-key.pem'])
      await lab.host(0).write(`/root/${name}`, (await lab.controller.exec('cat', [`app/${name}`])).stdout);
    await put('/app/own', 'later');
    await lab.host(0).write('/run/poll.sh', POLL);
    const endpoint = `https://${lab.host(0).address}:2379`;
    await lab.host(0).sh(`touch /run/polling /run/read; nohup sh /run/poll.sh ${endpoint} >/dev/null 2>&1 &`);
  }, 600_000);
  afterAll(async () => await lab?.stop());

  it('keeps the limit if it is killed once the members have started', async () => {
    await changeOwnKey();
    const running = lab.controller.start(restore);
    running.child.stdout?.on('data', (chunk: Buffer) => {
      if (/"kind":"start".*"state":"done"/.test(chunk.toString())) running.child.kill('SIGKILL');
    });
    expect((await running.done).code).not.toBe(0);
    await expectOnlyOwnKey();
    await run(...restore);
    await expectOnlyOwnKey();
  });

  it('gives the same users to a host whose data a resumed run makes again', async () => {
    await changeOwnKey();
    // This sync ends the swap's script, after the prepared data is used up.
    const failingHost = lab.host(1);
    const failingSync = '#!/bin/sh\n[ "$1" != -f ] || { kill $PPID; exit; }\nexec /usr/bin/sync "$@"\n';
    await failingHost.write('/usr/local/bin/sync', failingSync, { mode: 0o755 });
    expect((await lab.run(restore)).code).not.toBe(0);
    await failingHost.sh('rm /usr/local/bin/sync');
    const uploads = actionsOf(await run(...restore)).filter(
      ({ kind, state }) => kind === 'snapshot-restore' && state === 'done',
    );
    expect(uploads.map(({ host }) => host)).toEqual(['pi2']);
    await expectOnlyOwnKey();
    await changeOwnKey();
    await run('health', 'homelab', '--once');
  });

  it('keeps the limit throughout, and restarts no member afterward', async () => {
    await changeOwnKey();
    const kinds = actionsOf(await run(...restore)).map(({ kind }) => kind);
    await expectOnlyOwnKey();
    expect(kinds).not.toContain('restart');
    await run('plan', 'homelab');
  });
});
