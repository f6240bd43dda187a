/** `certs renew --timer` for a key that only an SSH agent holds, against a real sshd. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createCa } from '../../../src/pki/ca.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { MISSING, startSshd } from '../../hosts/sshd.ts';
import { endWorld, makeWorld } from '../../hosts/world.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const at = (...names: string[]) => join(home.path, ...names);

describe.skipIf(MISSING !== undefined)('certs renew --timer', () => {
  it('refuses a login that only works with the agent of this shell', async () => {
    const world = makeWorld();
    const socket = at('agent');
    const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
    try {
      const { port } = await startSshd(world.folder);
      while (!existsSync(socket)) await new Promise((resolve) => setTimeout(resolve, 10));
      execFileSync('ssh-add', ['-q', world.key], { env: { ...process.env, SSH_AUTH_SOCK: socket }, stdio: 'ignore' });
      rmSync(world.key);
      const hosts = [{ name: 'pi1', address: '127.0.0.1', ssh: { port, user: userInfo().username } }];
      await writeFile(at('homelab.yaml'), JSON.stringify({ schemaVersion: 1, name: 'homelab', hosts }));
      const ca = await createCa({ commonName: 'CA', keyAlgorithm: 'ecdsa-p256', validityDays: 100, now: Date.now() });
      const state = new ClusterState(at('.local/state/etcd-wizard'), 'homelab');
      for (const anchor of ['client', 'peer'] as const) await state.saveCa(anchor, ca);
      await mkdir(at('bin'));
      const setUp = async (systemd: string) => {
        await writeFile(at('bin/systemctl'), `#!/bin/sh\n[ "$2" != show-environment ] || echo "${systemd}"\n`);
        await chmod(at('bin/systemctl'), 0o755);
        return home.run(['certs', 'renew', './homelab.yaml', '--timer', '--yes', '--accept-new-host-keys'], {
          env: { PATH: `${at('bin')}:${process.env.PATH}`, SSH_AUTH_SOCK: socket },
        });
      };
      const refused = await setUp('');
      expect(refused.code).not.toBe(0);
      expect(refused.stderr).toContain('a timer cannot use');
      expect(existsSync(at('.config/systemd'))).toBe(false);
      const accepted = await setUp(`SSH_AUTH_SOCK=${socket}`);
      expect(accepted, accepted.stderr).toMatchObject({ code: 0 });
    } finally {
      agent.kill();
      await endWorld(world);
    }
  }, 120_000);
});
