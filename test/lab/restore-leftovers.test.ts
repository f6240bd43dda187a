/** What a restore may leave behind: its prepared data, copies below a missing disk, and watches with former rights. */
import { readdir } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Lab } from './lab.ts';

const timeout = 1_200_000;
const TLS = '--cacert /etc/etcd/ssl/ca.pem --cert /etc/etcd/ssl/client.pem --key /etc/etcd/ssl/client-key.pem';
const LIST_COPIES = "find /var/lib -maxdepth 2 -name '.*.restore'";
let lab: Lab;

async function run(line: string, expectedCode = 0): Promise<string> {
  const { code, stdout, stderr } = await lab.run([...line.split(' '), '--yes', '--json']);
  expect(code, stdout + stderr).toBe(expectedCode);
  return stdout;
}

const limitApp = (prefix: string) =>
  lab.controller.profile({
    certificates: { clients: [{ commonName: 'root' }, { commonName: 'app', access: [{ prefix, may: 'read' }] }] },
  });

let profile: string;
let restore: string;

beforeAll(async () => {
  lab = await Lab.start();
  profile = await limitApp('/app/');
  await run(`replay ${profile}`);
  await lab.host(0).sh(`etcdctl --endpoints https://${lab.host(0).address}:2379 ${TLS} put /app/key saved`);
  await run(`snapshot save ${profile}`);
  const file = (await readdir(lab.controller.home)).find((name) => name.endsWith('.db'));
  restore = `snapshot restore ${profile} ${file} --over homelab`;
}, timeout);
afterAll(() => lab?.stop());

it('a replay deletes the data of a restore that failed on another host', { timeout }, async () => {
  await lab
    .host(1)
    .write('/usr/local/bin/mv', '#!/bin/sh\n[ "$2" != box/data ] && exec /usr/bin/mv "$@"\n', { mode: 0o755 });
  await run(restore, 4);
  await lab.host(1).sh('rm /usr/local/bin/mv');
  expect(await lab.host(0).sh(LIST_COPIES)).not.toBe('');
  await run(`replay ${profile}`);
  for (const host of lab.hosts) expect(await host.sh(LIST_COPIES)).toBe('');
});

it('a missing disk at /var/backups stops a restore, but no renewal', { timeout }, async () => {
  await lab.host(0).sh("echo 'LABEL=lost /var/backups ext4 nofail 0 0' >>/etc/fstab");
  expect(await run(restore, 1)).toContain('"folder-disk-missing"');
  await run(`certs renew ${profile} --all`);
  await lab.host(0).sh("sed -i '/LABEL=lost/d' /etc/fstab");
});

it('the members restart after a restore only if it narrows the snapshot’s rights', { timeout }, async () => {
  expect(await run(`${restore} --dry-run`, 2)).not.toContain(':watches');
  await limitApp('/app/public/');
  expect(await run(restore)).toMatch(/"id":"restart:pi1:watches"[^\n]*"state":"done"/);
  expect(await run(`replay ${profile}`)).toContain('"nothing-to-do"');
});
