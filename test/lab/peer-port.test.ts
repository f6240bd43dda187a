/** The first limit keeps clients off the peer port of a running cluster with one CA. */
import { expect, it, onTestFinished } from 'vitest';
import { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';

it.each([
  ['the default layout', { ca: { peers: 'same' } }, {}],
  ['kubeadm’s layout', { runtime: 'systemd' }, { directory: '/etc/kubernetes/pki' }],
])(
  'a client is refused on the peer port once it is limited, in %s',
  { timeout: 600_000 },
  async (_, changes, layout) => {
    const lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3'], etcd: 'present' });
    onTestFinished(() => lab.stop());
    const run = async (...args: string[]) => {
      const { code, stdout, stderr } = await lab.run(args);
      expect(code, stdout + stderr).toBe(0);
    };
    const certificates = { ...layout, clients: [{ commonName: 'root' }, { commonName: 'app' }] };
    await run('profile', 'import', await lab.controller.profile({ ...changes, certificates }), '--yes');
    await run('replay', 'homelab', '--yes');
    await run('certs', 'export', 'homelab', '--client', 'app', '--out', 'app');
    const tls = ['--cacert', 'app/ca.pem', '--cert', 'app/app.pem', '--key', 'app/app-key.pem'];
    // The peer port offers HTTP/2, but does not speak it.
    const listAnswers = (port: number) =>
      Promise.all(
        lab.hosts.map(async ({ address }) => {
          const { stdout } = await lab.controller.exec('curl', [
            '-s',
            '--http1.1',
            ...tls,
            `https://${address}:${port}/version`,
          ]);
          return stdout.includes('etcdserver');
        }),
      );
    expect(await listAnswers(2380)).toEqual([true, true, true]);

    await run('handoff', 'limit', 'homelab', 'app', '--prefix', '/app/', '--yes');
    expect(await listAnswers(2380)).toEqual([false, false, false]);
    expect(await listAnswers(2379)).toEqual([true, true, true]);
    await expectNothingToDo(lab, 'homelab', '--yes');
    await run('doctor', 'homelab');

    await run('certs', 'renew', 'homelab', '--all', '--yes');
    await run('restart', 'homelab', '--yes');
    expect(await listAnswers(2380)).toEqual([false, false, false]);

    await run('handoff', 'limit', 'homelab', 'app', '--all-keys', '--yes');
    await expectNothingToDo(lab, 'homelab', '--yes');
  },
);
