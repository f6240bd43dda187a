/** `certs renew` and `certs rotate-ca` on a cluster in memory whose certificates are due. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';
import type { CommandOptions } from '../../support/home.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });
const at = (name: string) => join(cluster.path, name);
const { state } = cluster;
const run = (line: string, options: CommandOptions = {}) => cluster.run(line.split(' '), options);
const readServer = () => cluster.hosts.pi1.files.get('/etc/etcd/ssl/server.pem')?.text;

beforeAll(async () => {
  await cluster.configure('certificates: { validityDays: 90 }');
  const { now } = Date;
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() - 70 * 86_400_000);
  await run('replay lab --accept-new-host-keys --yes').finally(() => clock.mockRestore());
  await cluster.checkpoint();
});

describe('certs renew --due', () => {
  it('renews without a question, says so in one line, and is silent the next time', async () => {
    const before = readServer();
    expect(await run('certs renew lab --due --log-file due.log', { isTyped: true })).toMatchObject({
      code: 0,
      stdout: 'lab: renewed the certificates of the client root and pi1.\n',
      stderr: '',
    });
    expect(readServer()).not.toBe(before);
    expect(await readFile(at('due.log'), 'utf8')).toContain('pi1');
    cluster.hosts.pi1.refusesLogins = true;
    const again = await run('certs renew lab --due');
    cluster.hosts.pi1.refusesLogins = false;
    expect(again).toMatchObject({ code: 0, stdout: '', stderr: '' });
  });

  it('names them for scripts, and writes the new dates for Prometheus', async () => {
    await run('certs list lab --textfile before.prom');
    const { stdout } = await run('certs renew lab --due --json --textfile due.prom');
    expect(JSON.parse(stdout)).toEqual({ renewed: ['the client root', 'pi1'] });
    await run('certs list lab --textfile after.prom');
    const [before, due, after] = await Promise.all(
      ['before', 'due', 'after'].map((name) => readFile(at(`${name}.prom`), 'utf8')),
    );
    expect(due).toBe(after);
    expect(due).not.toBe(before);
  });
});

it('certs renew renews what is due, or all, and writes dates only after a real run', async () => {
  const renew = async (options: string) => {
    const before = readServer();
    const { code } = await run(`certs renew lab --textfile etcd.prom ${options}`);
    return { code, isRenewed: readServer() !== before, hasDates: existsSync(at('etcd.prom')) };
  };
  expect(await renew('--dry-run')).toEqual({ code: 2, isRenewed: false, hasDates: false });
  expect(await renew('--yes')).toEqual({ code: 0, isRenewed: true, hasDates: true });
  expect(await renew('--dry-run')).toMatchObject({ code: 0 });
  expect(await renew('--dry-run --all')).toMatchObject({ code: 2, isRenewed: false });
});

it('a renewal that the end of the CA cuts short says so, also for a timer', async () => {
  await cluster.configure('certificates: { validityDays: 5000 }');
  const printed = await run('certs renew lab --due');
  expect([printed.code, printed.stderr]).toEqual([0, expect.stringContaining('etcd-wizard certs rotate-ca lab')]);
  const { code, stdout } = await run('certs renew lab --all --yes');
  expect([code, stdout.split('Certificates renewed')[1]]).toEqual([0, expect.stringContaining('certs rotate-ca lab')]);
});

describe('certs rotate-ca', () => {
  const readPhase = async () => (await state.cas.rotation())?.phase;
  const readCa = async () => (await state.read()).ca.client?.certificatePem;

  it.each([
    ['', 'trust the new CA alongside the old one'],
    [' --stolen', 'stop trusting the old CA'],
    [' --lost', 'stop trusting the old CA'],
  ])('--dry-run%s plans to %s, and begins nothing', async (option, step) => {
    const { code, stdout } = await run(`certs rotate-ca lab --dry-run${option}`);
    expect([code, stdout.split('\n')[1], await readPhase()]).toEqual([2, `  this computer  ${step}`, undefined]);
  });

  it('goes through all phases on request', async () => {
    const before = await readCa();
    const { code } = await run('certs rotate-ca lab --yes --all-phases');
    expect([code, await readPhase()]).toEqual([0, undefined]);
    expect(await readCa()).not.toBe(before);
  });

  it('offers the next phase in a terminal', async () => {
    const { stdout } = await run('certs rotate-ca lab', { isTyped: true, input: 'y\nn\n' });
    expect([stdout.match(/^Plan for lab/gm)?.length, await readPhase()]).toEqual([2, 'trust']);
  });

  it('ends after one phase with --yes, and then takes its flags again, but none for a third CA', async () => {
    await run('certs rotate-ca lab --yes', { isTyped: true });
    expect(await readPhase()).toBe('trust');
    expect((await run('certs rotate-ca lab --dry-run --to self-signed')).code).toBe(2);
    const { stdout } = await run('certs rotate-ca lab --dry-run --to vault --json');
    expect(JSON.parse(stdout).error).toMatchObject({
      code: 'bad-input',
      what: 'lab is already switching to a different CA.',
      why: 'The flags of this command describe a third CA.',
      next: ['Finish the current rotation first:', 'etcd-wizard certs rotate-ca lab'],
    });
  });
});
