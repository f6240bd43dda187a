/** The present build goes on with the state of an interrupted run of release 616d8f1, and keeps the released JSON fields. */
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { JsonOutput } from '../compatibility/json-output.ts';
import { Lab } from './lab.ts';
import { askMember } from './neglect.ts';

const release = join(import.meta.dirname, '../compatibility/state-616d8f1');
const output = new JsonOutput('output-b2427efa/lab-output.ndjson');
const hosts = { attic: 'attic1', corporate: 'desk1' };

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ hosts: Object.values(hosts) });
  const home = (...parts: string[]) => join(lab.controller.home, ...parts);
  for (const [index, cluster] of Object.keys(hosts).entries()) {
    await cp(join(release, 'state/etcd-wizard', cluster), home('.local/state/etcd-wizard', cluster), {
      recursive: true,
    });
    const profile = await readFile(join(release, `config/etcd-wizard/profiles/${cluster}.yaml`), 'utf8');
    await writeFile(home(`${cluster}.yaml`), profile.replace(/address: [\d.]+/, `address: ${lab.host(index).address}`));
  }
  await cp(join(release, 'corp.pem'), home('corp.pem'));
  await writeFile(home('passphrase'), 'correct horse battery staple\n', { mode: 0o600 });
});
afterAll(async () => await lab?.stop());

it.each([
  'plan attic.yaml',
  'replay attic.yaml --yes --ca-passphrase-file passphrase',
  'replay attic.yaml',
  'health attic.yaml --once',
  'certs list attic.yaml',
  'certs renew attic.yaml --all --dry-run',
  'handoff etcdctl attic.yaml',
  'replay corporate.yaml --yes',
])('%s', async (command) => {
  const { code, stdout } = await lab.run([...command.split(' '), '--json']);
  output.check(command, code, stdout);
});

it('keys keeps its released fields', async () => {
  for (const key of ['app/a', 'top']) await askMember(lab.host(0), `put ${key} value`);
  for (const command of ['keys attic.yaml', 'keys attic.yaml --key top']) {
    const { code, stdout } = await lab.run([...command.split(' '), '--json']);
    // The value is the stored one, so no field says whether it is.
    output.check(command, code, stdout, { fields: ['exact: boolean', 'redacted: boolean'] });
  }
});

it('replay keeps the CA that an interrupted run of the released version created', async () => {
  const ca = await readFile(join(release, 'state/etcd-wizard/attic/ca.pem'), 'utf8');
  expect(await lab.host(0).read('/etc/etcd/ssl/ca.pem')).toBe(ca);
});
