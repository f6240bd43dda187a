/** A drill on a cluster in use: on real hosts, interrupted in its worst moment, and repeated. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sleep, waitFor } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { askEtcd } from './while-writing.ts';

describe('drill', () => {
  let lab: Lab;
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  };
  const isActive = async (index: number) => (await lab.host(index).sh('systemctl is-active etcd || true')).trim();
  const listKeys = () => askEtcd(lab, 'get', 'etcd-wizard/', '--prefix', '--keys-only');

  beforeAll(async () => {
    lab = await Lab.start();
    const hosts = lab.hosts.map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } }));
    const path = await lab.controller.profile({ name: 'homelab', hosts }, { file: 'homelab.yaml' });
    await run('profile', 'import', path, '--yes');
    await run('replay', 'homelab', '--yes');
    await run('certs', 'export', 'homelab', '--client', 'root', '--out', 'root');
  }, 240_000);
  afterAll(() => lab?.stop());

  it('proves renewal, restore and the loss of each member, and leaves nothing behind', async () => {
    expect((await lab.run(['drill', 'homelab', '--dry-run'])).code).toBe(2);
    const report = await run('drill', 'homelab', '--yes');
    expect(report).toContain('All certificates can be renewed.');
    for (const { name } of lab.hosts) {
      expect(report).toMatch(new RegExp(`${name} can restore the data: revision \\d+, in \\d+\\.\\d s`));
      expect(report).toMatch(new RegExp(`With ${name} down, client writes paused for \\d\\.\\d s`));
    }
    expect(report.match(/Verified: its data matches/g)).toHaveLength(3);
    expect(report).toMatch(/\d{2,} keys written during the test, none lost/);
    expect(await run('health', 'homelab', '--once')).toMatch(/Last successful drill: (just now|\d+ minutes? ago)/);
    for (const host of lab.hosts)
      expect(await host.sh('ls -A /var/tmp /var/lib/etcd | grep wizard-check || true; pgrep -c -x etcd')).toBe('1\n');
    expect(await run('plan', 'homelab')).toContain('nothing to do');
  }, 240_000);

  it('restores on all hosts at once, and cleans up on each when it is interrupted', async () => {
    const onAll = (script: string) => Promise.all(lab.hosts.map((host) => host.sh(script)));
    const listWorkFolders = () => onAll('ls -A /var/tmp | grep wizard-check || true');
    // A restore runs under nice, so this one holds it up.
    const hold = 'while [ -e /usr/local/bin/nice ]; do sleep 1; done; exec /usr/bin/nice "$@"';
    await onAll(`printf '%s\\n' '#!/bin/sh' '${hold}' >/usr/local/bin/nice; chmod 755 /usr/local/bin/nice`);
    const drill = lab.controller.start(['drill', 'homelab', '--yes']);
    try {
      await waitFor('all hosts restore', async () => !(await listWorkFolders()).includes(''), 120_000);
      drill.child.kill('SIGINT');
      expect((await drill.done).code).toBe(130);
    } finally {
      await onAll('rm /usr/local/bin/nice');
    }
    await waitFor('the work folders are gone', async () => (await listWorkFolders()).join('') === '', 60_000);
    expect(await onAll('pgrep -c -x etcd')).toEqual(['1\n', '1\n', '1\n']);
  }, 240_000);

  it.each(['SIGINT', 'SIGKILL'] as const)(
    'has a host start its member by itself after %s',
    async (signal) => {
      const isOff = async () => (await Promise.all([0, 1, 2].map(isActive))).includes('inactive');
      const drill = lab.controller.start(['drill', 'homelab', '--yes']);
      await waitFor('a member is off', isOff, 120_000);
      drill.child.kill(signal);
      const { stderr } = await drill.done;
      if (signal === 'SIGINT') expect(stderr).toContain('will restart etcd automatically');
      else expect(await isOff()).toBe(true);
      await waitFor('all members are back', async () => !(await isOff()), 30_000);
      await sleep(2000);
      expect(await run('health', 'homelab', '--once')).toContain('3 of 3 up');
      if (signal === 'SIGINT') expect(await listKeys()).toBe('');
    },
    240_000,
  );

  it('verifies what the hosts have saved, with users enabled, and starts a member that is off', async () => {
    await askEtcd(lab, 'put', 'some', 'data');
    await askEtcd(lab, 'user', 'add', 'root', '--no-password');
    for (const { name } of lab.hosts) {
      await askEtcd(lab, 'user', 'add', name, '--no-password');
      await askEtcd(lab, 'user', 'grant-role', name, 'root');
    }
    expect(await askEtcd(lab, 'auth', 'enable')).toContain('Enabled');
    await run('snapshot', 'schedule', 'homelab', '--yes');
    await lab.host(1).sh('systemctl stop etcd');
    const events = (await run('drill', 'homelab', '--yes', '--json'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(events.filter(({ type }) => type === 'restored')).toMatchObject(
      Array(3).fill({ at: expect.any(String), verified: true }),
    );
    expect(events.filter(({ type }) => type === 'outage')).toHaveLength(3);
    expect(await listKeys()).toBe('');
  }, 240_000);

  it('has a member start at the next boot if its host loses power meanwhile', async () => {
    const findOff = async () => (await Promise.all([0, 1, 2].map(isActive))).indexOf('inactive');
    const drill = lab.controller.start(['drill', 'homelab', '--yes']);
    await waitFor('a member is off', async () => (await findOff()) !== -1, 120_000);
    const host = lab.host(await findOff());
    await host.kill();
    expect((await drill.done).code).not.toBe(0);
    await host.boot();
    await host.settled();
    const isWhole = async () => (await lab.run(['health', 'homelab', '--once'])).stdout.includes('3 of 3 up');
    await waitFor('all members are back', isWhole);
  }, 240_000);

  it('refuses when one more could not be borne', async () => {
    await lab.host(1).kill();
    const { code, stderr, stdout } = await lab.run(['drill', 'homelab', '--yes']);
    expect(code).not.toBe(0);
    expect(stdout + stderr).toContain('pi2');
    expect(await isActive(0)).toBe('active');
    expect(await isActive(2)).toBe('active');
  }, 120_000);
});
