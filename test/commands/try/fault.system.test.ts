/** `try --fault`: the list, a diagnosis of a real fault in one command, and what is left behind: nothing. */
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { DEFAULT_ETCD, findEtcd } from '../../setup/etcd.ts';
import { BuiltHome } from '../../support/home.ts';

const binaries = await findEtcd(DEFAULT_ETCD);
const home = new BuiltHome();
const leftBehind = () => readdir(join(home.path, '.cache/etcd-wizard/try')).catch(() => []);

describe('try --fault', () => {
  describe.skipIf(binaries === undefined)('with etcd installed', () => {
    const env = { PATH: `${dirname(binaries?.etcd ?? '')}:${process.env.PATH}` };

    it('diagnoses the injected fault with --once, and cleans up', async () => {
      const { code, stdout, stderr } = await home.run(['try', '--fault', 'certificate-expired', '--once'], { env });
      expect(code, stderr).toBe(5);
      expect(stdout).toMatch(/^✗ .*A certificate has expired\n/);
      expect(stdout).toMatch(/m3\/certificates\/server\.pem/);
      // What was done is the question.
      expect(stderr).not.toContain('has expired');
      expect(await leftBehind()).toEqual([]);
    }, 100_000);

    it('prints the command for a diagnosis, reveals the fault on Ctrl-C, and cleans up', async () => {
      const script =
        '$W try --fault member-down & p=$!; for i in $(seq 300); do sleep 0.2; grep -q "doctor --endpoints" err && break; done; $(grep "doctor --endpoints" err | sed "s#^etcd-wizard#$W#") --json; kill -INT $p; wait $p; echo "code $?"';
      const { stdout } = await home.shell(`{ ${script}; } 2>err; cat err`, { env, timeoutMs: 90_000 });
      const diagnosis = JSON.parse(stdout.slice(0, stdout.indexOf('\n')));
      expect(diagnosis.findings[0]).toMatchObject({ id: 'member-down', hosts: ['m3'] });
      expect(stdout).toContain('Practice: one fault was injected. Find its cause.');
      expect(stdout).toMatch(/The injected fault was: m3 is stopped\.\nStopped and cleaned up\./);
      expect(await leftBehind()).toEqual([]);
    }, 120_000);
  });
});
