/** Reminders, `certs renew --due` and `--timer`, with schedulers that only write down what they are told. */
import { chmod, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createCa, openCa } from '../../../src/pki/ca.ts';
import { createAuthority } from '../../../src/pki/signing-authority.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import { parseProfile } from '../../../src/profile/parse.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { run } from '../../setup/process.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
const at = (...names: string[]) => join(home.path, ...names);
const DAY = 86_400_000;

/** A cluster whose host cannot be reached, with certificates of some age. */
async function saveCluster(name: string, { age = 0 } = {}): Promise<void> {
  const file = {
    schemaVersion: 1,
    name,
    hosts: [{ name: 'pi1', address: '127.0.0.1', ssh: { port: 1, user: 'pi' } }],
    certificates: { validityDays: 100 },
  };
  await writeFile(at(`${name}.yaml`), JSON.stringify(file));
  const parsed = parseProfile(file);
  if (!parsed.ok) throw new Error('no profile');
  const state = new ClusterState(at('.local/state/etcd-wizard'), name);
  const now = Date.now() - age * DAY;
  const [client, peer] = await Promise.all(
    ['client', 'peer'].map((anchor) =>
      createCa({ commonName: `${name} ${anchor} CA`, keyAlgorithm: 'ecdsa-p256', validityDays: 3650, now }),
    ),
  );
  if (client === undefined || peer === undefined) throw new Error('no CA');
  await state.saveCa('client', client);
  await state.saveCa('peer', peer);
  const authority = createAuthority({ client: openCa(client), peer: openCa(peer) }, () => now);
  for (const leaf of await authority.issue(listLeafSpecs(parsed.profile)))
    if (leaf.spec.host === undefined) await state.clients.save(leaf);
    else await state.saveIssued({ [leaf.spec.id]: { certificatePem: leaf.certificatePem, keySha256: '' } });
  await state.markBootstrapped(now);
}

beforeAll(async () => {
  await saveCluster('fresh');
  await saveCluster('old', { age: 70 });
});

describe('certs renew --due', () => {
  const renew = (name: string, ...more: string[]) => home.run(['certs', 'renew', `./${name}.yaml`, '--due', ...more]);

  it('names the cause of a failure', async () => {
    const { code, stdout, stderr } = await renew('old');
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' });
    expect(stderr).toContain('pi1 could not be reached');
  });
});

describe('certs renew --timer', () => {
  const bin = at('bin');
  const fake = async (name: string, script: string) => {
    await writeFile(join(bin, name), `#!/bin/sh\n${script}\n`);
    await chmod(join(bin, name), 0o755);
  };
  const timer = (...more: string[]) =>
    home.run(['certs', 'renew', './fresh.yaml', '--timer', ...more], { env: { PATH: `${bin}:${process.env.PATH}` } });
  const units = at('.config/systemd/user');
  const log = () => readFile(at('log'), 'utf8');

  beforeEach(async () => {
    await mkdir(bin, { recursive: true });
    await writeFile(at('log'), '');
    await fake('systemctl', `echo "$@" >>${at('log')}`);
    await fake('crontab', `if [ "$1" = -l ]; then cat ${at('table')}; else cat >${at('table')}; fi`);
    await writeFile(at('table'), '1 2 * * * mine\n');
  });

  it('shows the units, writes them with --yes, and removes them', async () => {
    const asked = await timer();
    expect(asked.code).toBe(64);
    expect(asked.stderr).toContain('Persistent=true');
    await expect(readdir(units)).rejects.toThrow();

    const set = await timer('--yes', '--textfile', 'dates.prom');
    expect(set, set.stderr).toMatchObject({ code: 0 });
    expect(set.stderr).toContain('Could not reach pi1 to verify');
    expect((await readdir(units)).sort()).toEqual(['etcd-wizard-renew-fresh.service', 'etcd-wizard-renew-fresh.timer']);
    expect(await readFile(join(units, 'etcd-wizard-renew-fresh.service'), 'utf8')).toContain(
      ` certs renew ${at('fresh.yaml')} --due --textfile ${at('dates.prom')}\n`,
    );
    expect(await readFile(at('dates.prom'), 'utf8')).toContain('host="pi1"');
    expect(await log()).toContain('--user enable --now etcd-wizard-renew-fresh.timer');
    const verified = await run('systemd-analyze', [
      '--user',
      'verify',
      join(units, 'etcd-wizard-renew-fresh.timer'),
    ]).catch(() => undefined);
    if (verified !== undefined) expect(verified.stderr).not.toMatch(/Unknown|Invalid|Failed to parse/i);

    expect(await timer('--remove')).toMatchObject({ code: 0 });
    expect(await readdir(units)).toEqual([]);
    expect((await timer('--remove')).stderr).toContain('no timer');
  });

  it.each([
    ['cannot be read', `echo "authentication token expired" >&2; exit 1`, 'token expired'],
    ['has other characters', String.raw`printf '# f\374r mich\n'`, 'not valid UTF-8'],
  ])('leaves a crontab alone that %s', async (_, list, reason) => {
    await fake('systemctl', 'exit 1');
    await fake('crontab', `if [ "$1" = -l ]; then ${list}; else cat >${at('table')}; fi`);
    const { code, stderr } = await timer('--yes');
    expect(code).toBe(1);
    expect(stderr).toContain(reason);
    expect(await readFile(at('table'), 'utf8')).toBe('1 2 * * * mine\n');
  });

  it('needs the passphrase of an encrypted CA key beforehand', async () => {
    const key = at('.local/state/etcd-wizard/fresh/ca-key.pem');
    const plain = await readFile(key, 'utf8');
    await writeFile(at('word'), 'open\n', { mode: 0o600 });
    const args = ['pkcs8', '-topk8', '-v2', 'aes-256-cbc', '-in', key, '-passout', `file:${at('word')}`];
    await writeFile(key, (await run('openssl', args)).stdout);
    const without = await timer('--yes');
    expect(without.code).toBe(64);
    expect(without.stderr).toContain('--ca-passphrase-file');
    expect((await timer('--yes', '--ca-passphrase-file', 'word')).code).toBe(0);
    expect(await readFile(join(units, 'etcd-wizard-renew-fresh.service'), 'utf8')).toContain(
      `--ca-passphrase-file ${at('word')}`,
    );
    await writeFile(key, plain);
  });
});

it('certs list --ics writes a reminder, which replaces an older one and no other file', async () => {
  const list = (file: string) => home.run(['certs', 'list', './fresh.yaml', '--ics', file]);
  for (const _ of [1, 2]) {
    const { code, stderr } = await list('fresh.ics');
    expect(code).toBe(6);
    expect(stderr).toContain(`to ${at('fresh.ics')}. Open it in your calendar app.`);
  }
  expect(await readFile(at('fresh.ics'), 'utf8')).toContain('etcd-wizard certs renew ./fresh.yaml');
  await writeFile(at('mine.ics'), 'BEGIN:VCALENDAR\r\n');
  expect((await list('mine.ics')).code).toBe(65);
  expect(await readFile(at('mine.ics'), 'utf8')).toBe('BEGIN:VCALENDAR\r\n');
});
