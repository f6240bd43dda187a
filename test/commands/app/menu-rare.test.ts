/** Entries of the plain menus that lead to another command, and profiles that they cannot take as they are. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { Home } from '../../support/home.ts';
import { MemoryEtcd } from '../../support/memory-etcd.ts';

describe('for a cluster that runs', () => {
  const cluster = new FakeCluster();
  beforeAll(() => cluster.run(['replay', 'lab', '--accept-new-host-keys', '--yes']), 120_000);
  /** The input ends at the first question, so that nothing changes. @returns the plan, or why there is none */
  const read = async (args: string[], input: string) => {
    const { stdout } = await cluster.run(args, { isTyped: true, input });
    return cluster.nameWords(stdout);
  };

  it('each entry shows what its command shows', async () => {
    const shown = new Set<string>();
    for (const [entries, line] of [
      [['certificates', 'renew what is due'], 'certs renew lab'],
      [['certificates', 'renew all'], 'certs renew lab --all'],
      [['certificates', 'revoke'], 'certs revoke lab root'],
      [['backups', 'save daily'], 'snapshot schedule lab'],
      [['upgrade'], 'upgrade lab'],
      [['uninstall'], 'uninstall lab'],
      [['drill'], 'drill lab'],
    ] as const) {
      const expected = await read(line.split(' '), '');
      expect(await read(['--plain'], `${['lab', ...entries].join('\n')}\n`), line).toBe(expected);
      expect(shown, line).not.toContain(expected);
      shown.add(expected);
    }
  });
});

describe('for a profile', () => {
  const home = new Home();
  async function menu(fields: string, ...lines: string[]) {
    const folder = join(home.path, '.config/etcd-wizard/profiles');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, 'lab.yaml'), `schemaVersion: 1\nname: lab\n${fields}\n`);
    const input = `${['lab', ...lines].join('\n')}\n`;
    return home.run(['--plain'], { isTyped: true, input, env: { EDITOR: 'true' } });
  }

  it('with an error it offers only to check, forget or change it', async () => {
    const { stdout, stderr } = await menu('hosts: []', 'check', 'settings');
    expect(stdout).toBe('hosts (line 3) is []: expected at least one host\n');
    // Above the menu, each time it is shown.
    expect(stderr.match(/has\sa\sproblem\./g)).toHaveLength(3);
    expect(stderr).toContain(`lab: its settings have an error
  1. Check - lists every error in it
  2. Forget - takes it out of this list; hosts are not touched
  3. Settings - every answer, to change; shows the plan first
  4. back
Number [1]: settings
Nothing was changed.`);
  });

  it('without a client certificate it still opens a snapshot, and says why it cannot compare', async () => {
    await writeFile(join(home.path, 'empty.db'), new MemoryEtcd(() => {}).formatSnapshot());
    const fields = 'hosts: [{ name: pi1, address: 127.0.0.1 }]';
    const { stderr } = await menu(fields, 'backups', 'restore single keys', './empty.db', '<');
    expect(stderr).toMatch(/client certificate.*\n\nAll keys\nThere are no keys in it\.\n/s);
  });

  it('with settings that no question asks for a clone names them', async () => {
    const fields = 'hosts: [{ name: pi1, address: 10.0.11.1 }]\netcd: { extraArgs: { snapshot-count: "7" } }';
    const { stderr } = await menu(fields, 'clone');
    expect(stderr).toContain('No question asks for these; add them to the new profile: etcd.extraArgs\n');
  });
});
