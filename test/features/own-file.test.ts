/** A profile in a file of the user's own is not rewritten: operations answer what to write into it. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { Home } from '../support/home.ts';

const home = new Home();
const HOSTS = 'hosts: [{ name: pi1, address: 10.0.11.1 }, { name: pi2, address: 10.0.21.1 }]';
const SAVED = 'snapshots: { every: 12h, keep: 9, copies: { to: /mnt/usb, keep: 5 } }';
const ARCHIVE = 'etcd: { install: archive, archives: [{ arch: arm64, path: ./etcd-v3.5.33-linux-arm64.tar.gz }] }';

beforeAll(async () => {
  for (const [name, more] of [
    ['new', ''],
    ['saved', SAVED],
    ['archive', ARCHIVE],
    ['there', 'etcd: { install: present }'],
  ])
    await writeFile(join(home.path, `${name}.yaml`), `schemaVersion: 1\nname: homelab\n${HOSTS}\n${more}\n`);
}, 30_000);

it.each<[command: string, file: string, options: string, answer: string]>([
  ['snapshot schedule', 'new', '', 'snapshots: {"every":"1d","keep":7}'],
  [
    'snapshot schedule',
    'new',
    '--every 6h --keep 20 --directory /srv/etcd',
    'snapshots: {"every":"6h","keep":20,"directory":"/srv/etcd"}',
  ],
  ['snapshot schedule', 'new', '--copy-to /mnt/usb/', 'snapshots: {"every":"1d","keep":7,"copies":{"to":"/mnt/usb"}}'],
  ['snapshot schedule', 'new', '--copy-to me@nas.home:/srv', '"copies":{"to":"ssh://me@nas.home/srv"}'],
  [
    'snapshot schedule',
    'new',
    '--copy-to ssh://me@[fd00::1]:2222/srv',
    '"copies":{"to":"ssh://me@[fd00::1]:2222/srv"}',
  ],
  ['snapshot schedule', 'saved', '--keep 3', 'snapshots: {"every":"12h","keep":3,"copies":{"to":"/mnt/usb","keep":5}}'],
  [
    'snapshot schedule',
    'saved',
    '--keep-copies 8',
    'snapshots: {"every":"12h","keep":9,"copies":{"to":"/mnt/usb","keep":8}}',
  ],
  ['snapshot schedule', 'saved', '--copy-to none', 'snapshots: {"every":"12h","keep":9}'],
  ['snapshot schedule', 'saved', '--off', 'Take "snapshots" out of it'],
  ['upgrade', 'new', '--to 3.5.36', 'etcd: { install: archive, version: "3.5.36" }'],
  ['upgrade', 'archive', '--to 3.5.36', '- {"arch":"arm64","path":"./etcd-v3.5.36-linux-arm64.tar.gz"}'],
  ['member add', 'new', 'pi3 --address 10.0.31.1', '- {"name":"pi3","address":"10.0.31.1"}'],
  ['member replace', 'new', 'pi2 --address 10.0.31.1', '- {"name":"pi2","address":"10.0.31.1"}'],
])('%s %s.yaml %s: %s', async (command, file, options, answer) => {
  const { code, stderr } = await home.pin([
    ...command.split(' '),
    `./${file}.yaml`,
    ...options.split(' ').filter(Boolean),
  ]);
  expect(stderr).toContain(answer);
  expect(stderr).toContain(`${file}.yaml is your own file, and is not changed here.`);
  expect(code).toBe(65);
});

it.each<[command: string, reason: string]>([
  ['snapshot schedule ./new.yaml --keep-copies 8', '--keep-copies needs --copy-to: the hosts copy nothing yet.'],
  ['snapshot schedule ./new.yaml --every soon', '--every: expected '],
  ['snapshot schedule ./new.yaml --copy-to nowhere', '--copy-to: expected '],
  ['upgrade ./there.yaml --to 3.5.36', 'The hosts of homelab have etcd from elsewhere than a release archive.'],
  ['upgrade ./new.yaml --to 3.5', '"3.5" is no release of etcd.'],
  ['upgrade ./archive.yaml', 'Which release of etcd the members are to get is not known.'],
])('%s: %s', async (command, reason) => {
  const { code, stderr } = await home.pin(command.split(' '));
  expect(stderr).toContain(reason);
  expect([64, 65]).toContain(code);
});
