/** The CI recipe of docs/replay.md, as printed, on a runner that keeps its home folder. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { CLI } from './cli.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { buildCluster, runWizard } from './paste.ts';

it('applies one merge after another', { timeout: 400_000 }, async () => {
  const lab = await Lab.start({ etcd: '3.6' });
  onTestFinished(() => lab.stop());
  const save = (name: string, text: string) => writeFile(join(lab.controller.home, name), text, { mode: 0o600 });
  await buildCluster(lab);
  await save('passphrase', 'a long passphrase for the pack\n');
  await save('sudo', `${USERS.pat.password}\n`);
  await runWizard(lab, 'profile export homelab pack --with-state --passphrase-file passphrase --yes');
  await runWizard(lab, 'profile export homelab homelab.yaml --yes');
  const committed = parse(await readFile(join(lab.controller.home, 'homelab.yaml'), 'utf8'));
  const manual = await readFile(new URL('../../docs/replay.md', import.meta.url), 'utf8');
  const recipe = /```sh\n(export XDG_CONFIG_HOME.*?)```/s.exec(manual)?.[1] ?? 'false';
  const job = `etcd-wizard() { "${process.execPath}" "${CLI}" "$@"; }\n${recipe}`;

  for (const keep of [30, 7, 30]) {
    await save('homelab.yaml', stringify({ ...committed, snapshots: { keep } }));
    const env = { PACK: 'pack', PASSPHRASE: 'passphrase', SUDO: 'sudo' };
    const { code, stdout, stderr } = await lab.controller.exec('bash', ['-c', job], { env, timeoutMs: 120_000 });
    expect(code, stdout + stderr).toBe(0);
    expect(await lab.host(2).sh('grep -rh "^keep=" /etc/etcd*')).toContain(`${keep}`);
  }
});
