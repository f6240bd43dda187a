/** The cases of two computers that take too long for the quick tests. */

import { X509Certificate } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { PASSPHRASE, setUpTwoComputers } from './two-computers.ts';

const { cluster, first, second, addName } = setUpTwoComputers();
const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const CERTIFICATE = '/etc/rancher/k3s/etcd/client.pem';

const read = (path: string) => cluster.hosts.pi1.files.get(path)?.text;

it.each(['lab --undo-newer', 'b/config/etcd-wizard/profiles/lab.yaml --undo-newer'])(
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

it('is told by the doctor to import a pack after a CA rotation, instead of being offered a fix', async () => {
  await first('certs rotate-ca lab --lost');
  const output = await second('doctor lab --json', 5, 'profile import lab.etcd-wizard');
  expect(output).not.toContain('"by":"replay"');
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
