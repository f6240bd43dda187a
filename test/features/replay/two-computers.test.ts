/** A second computer has a pack from before the first one's changes. */

import { X509Certificate } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { beforeAll, expect, it } from 'vitest';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { operateInApp } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const CERTIFICATE = '/etc/rancher/k3s/etcd/client.pem';
const PASSPHRASE = '--passphrase-file passphrase';

const first = (line: string, code = 0, ...parts: string[]) => cluster.expectRun(`${line} --yes`, code, parts);
function second(line: string, code = 0, ...parts: string[]) {
  const env = { XDG_CONFIG_HOME: join(cluster.path, 'b/config'), XDG_STATE_HOME: join(cluster.path, 'b/state') };
  return cluster.expectRun(`${line} --yes`, code, parts, { env });
}
const getSecondProfile = () => join(cluster.path, 'b/config/etcd-wizard/profiles/lab.yaml');
const editSecond = async (from: RegExp, to: string) =>
  writeFile(getSecondProfile(), (await readFile(getSecondProfile(), 'utf8')).replace(from, to));
const read = (path: string) => cluster.hosts.pi1.files.get(path)?.text;
async function addName(): Promise<void> {
  await cluster.edit(/^certificates:/m, 'certificates:\n  extraSans: [etcd.home]');
  await first('replay lab');
}

beforeAll(async () => {
  await writeFile(join(cluster.path, 'passphrase'), 'a long passphrase for the pack\n', { mode: 0o600 });
  await first('handoff k3s lab --hosts pi1 --no-check');
  await first(`profile export lab old --with-state ${PASSPHRASE}`);
  await second(`profile import old ${PASSPHRASE}`);
  await second('plan lab --accept-new-host-keys');
  await cluster.checkpoint();
});

it('stops before it undoes a change, and takes it over without losing its own edits and logins', async () => {
  await addName();
  await editSecond(/user: root/, 'user: operator');
  await editSecond(/name: pi2/, 'name: pi2\n    zone: attic');
  await second('replay lab --json', 1, '"profile-outdated"', '"field":"certificates.extraSans"');
  await second('profile pull lab');
  await second('replay lab --json', 0, '"changes":[{"field":"hosts.pi2.zone","from":null,"to":"attic"}]');
  expect(await readFile(getSecondProfile(), 'utf8')).toContain('operator');

  await first('plan lab --json', 1, '"profile-outdated"');
  expect(await operateInApp(cluster, { kind: 'pull' }, { accepts: true })).toMatchObject({ outcome: 'saved' });
  expect(await readFile(join(cluster.path, '.config/etcd-wizard/profiles/lab.yaml'), 'utf8')).not.toContain('operator');
  await first('plan lab');
});

it.each(['lab --undo-newer', 'b/config/etcd-wizard/profiles/lab.yaml'])(
  'undoes it with replay %s, and says so',
  async (args) => {
    await addName();
    await second(`replay ${args} --json`, 0, '"from":["etcd.home"],"to":null,"loss"');
  },
);

it('renews certificates with the newer names, and is still outdated afterward', async () => {
  await addName();
  await second('certs renew lab --all --json', 0, '"settings-differ"');
  expect(new X509Certificate(read('/etc/etcd/ssl/server.pem') ?? '').subjectAltName).toContain('etcd.home');
  await second('plan lab --json', 1, '"profile-outdated"');
});

it('gives a revoked host no new key', async () => {
  await first('certs revoke lab k3s');
  const revoked = read(CERTIFICATE);
  for (const line of ['replay lab', 'certs renew lab --all']) await second(`${line} --json`, 0, '"client-revoked"');
  expect(read(CERTIFICATE)).toBe(revoked);
});

it('leaves a newer client certificate in place, and revokes it by name', async () => {
  // Certificates have their start time in seconds.
  await setTimeout(1100);
  await first('certs renew lab --all');
  await second('plan lab');
  await second(
    'certs revoke lab k3s --json',
    0,
    new X509Certificate(read(CERTIFICATE) ?? '').serialNumber.replace(/^0+/, ''),
  );
});

it('does not reconnect a disconnected program', async () => {
  await first('handoff k3s lab --disconnect');
  await first('plan lab');
  await second('replay lab --json', 1, '"profile-outdated"');
  await second('certs renew lab --all');
  expect(read(CERTIFICATE)).toBeUndefined();
});

it('never takes a CA rotation back, and accepts a newer pack but not an older one', async () => {
  for (const pack of ['one', 'two']) {
    await first('certs rotate-ca lab');
    await second('replay lab --undo-newer --json', 1, '"ca-outdated"');
    await first(`profile export lab ${pack} --with-state ${PASSPHRASE}`);
    await second(`profile import ${pack} ${PASSPHRASE}`);
    await second('plan lab');
  }
  await second(`profile import one ${PASSPHRASE}`, 65);
});

it.each([undefined, '', '{"format":1', '{"format":1,"serial":9,"profile":{"name":"lab"}}'])(
  'takes the record %j for no drift',
  async (text) => {
    for (const name of MEMBERS) {
      const { files } = cluster.hosts[name];
      if (text === undefined) files.delete(RECORD_FILE);
      else files.set(RECORD_FILE, { text });
    }
    await second('plan lab');
    await second('replay lab');
    expect(read(RECORD_FILE)).toBe(text);
  },
);
