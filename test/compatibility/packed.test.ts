/** Packed clusters that releases wrote open whole. Only consents and the text of commands no longer count. */
import { copyFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { Home } from '../support/home.ts';
import { variants } from '../support/variants.ts';

const before = join(import.meta.dirname, 'state-616d8f1/state/etcd-wizard');
const home = new Home();
const state = join(home.path, '.local/state/etcd-wizard');
const read = (...path: string[]) => readFileSync(join(...path), 'utf8');

async function importPacked(cluster: string) {
  copyFileSync(join(import.meta.dirname, 'packed-34db9607', `${cluster}.etcd-wizard`), join(home.path, cluster));
  writeFileSync(join(home.path, 'secret'), 'correct horse\n', { mode: 0o600 });
  const result = await home.pin(['profile', 'import', cluster, '--yes', '--passphrase-file', 'secret']);
  expect(result, result.stderr).toMatchObject({ code: 0 });
  return result;
}

it('a cluster whose CA is being changed keeps its CAs, certificates and records', async () => {
  const { stderr } = await importPacked('homelab');
  for (const path of ['ca-key.pem', 'peer-ca-key.pem', 'clients/root.pem', 'clients/k3s.pem', 'journal.ndjson'])
    expect(read(state, 'homelab', path), path).toBe(read(before, 'homelab', path));
  for (const key of ['ca-key.pem', 'peer-ca-key.pem'])
    expect(read(state, 'homelab', `next-${key}`)).toBe(read(before, 'attic', key));
  expect(read(state, 'homelab/ca.pem')).toBe(read(before, 'homelab/ca.pem') + read(before, 'attic/ca.pem'));
  expect(JSON.parse(read(state, 'homelab/issued.json'))).toEqual(JSON.parse(read(before, 'homelab/issued.json')));
  expect(JSON.parse(read(state, 'homelab/rotation.json'))).toMatchObject({
    phase: 'trust',
    cas: { client: { from: { keyFile: 'ca-key.pem' }, to: { keyFile: 'next-ca-key.pem' } } },
  });
  expect(read(state, 'homelab/issued-clients.ndjson')).toContain('"to":"./root"');
  expect(JSON.parse(read(state, 'homelab/cluster.json'))).toEqual({
    ...JSON.parse(read(before, 'homelab/cluster.json')),
    unreadTrust: ['pi2'],
    uninstall: 'etcd-wizard uninstall homelab --remove-packages',
    restore: {
      checksum: 'ab'.repeat(32),
      token: 'homelab-4cf625af',
      begunAt: 1797707557384,
      command: 'etcd-wizard snapshot restore homelab FILE',
      exchanges: true,
    },
  });
  expect(existsSync(join(state, 'homelab/vault.json'))).toBe(false);
  expect(stderr).toContain('The old CA signs');
});

it('requests for an external CA stay open, with the command that goes on', async () => {
  await importPacked('corporate');
  for (const path of readdirSync(join(before, 'corporate/requests')).filter((each) => each.endsWith('.csr')))
    expect(read(state, 'corporate/requests', path), path).toBe(read(before, 'corporate/requests', path));
  expect(read(state, 'corporate/clients/root.pending')).toBe(read(before, 'corporate/clients/root.pending'));
  const command = 'etcd-wizard member add corporate desk2 --address 10.77.0.15';
  const { 'desk2/peer': added, ...others } = JSON.parse(read(state, 'corporate/requests/index.json'));
  expect(others).toEqual(JSON.parse(read(before, 'corporate/requests/index.json')));
  expect(added).toMatchObject({ command, spec: { host: 'desk2' } });
  expect(read(state, 'corporate/requests/README.txt')).toContain(`    ${command}\n`);
});

/** Imports the pack of a later release, and compares `paths` with the state folder that it was made from. */
async function expectImported(commit: string, folder: string, paths: readonly string[]): Promise<void> {
  const release = join(import.meta.dirname, `state-${commit}`);
  home.clear();
  writeFileSync(join(home.path, 'secret'), 'correct horse\n', { mode: 0o600 });
  const pack = join(release, 'homelab.etcd-wizard');
  const { code, stderr } = await home.run(['profile', 'import', pack, '--yes', '--passphrase-file', 'secret']);
  expect(code, stderr).toBe(0);
  for (const path of ['ca.pem', 'ca-key.pem', 'peer-ca-key.pem', 'clients/root.pem', ...paths])
    expect(read(state, 'homelab', path), path).toBe(read(release, folder, path));
}

const readImportedProfile = () => parse(read(home.path, '.config/etcd-wizard/profiles/homelab.yaml'));

it('a pack of 1.0.0 keeps its keys and its unfinished change of CAs', async () => {
  await expectImported('cf997bfa', 'rotate-ca', ['next-ca-key.pem']);
  expect(JSON.parse(read(state, 'homelab/rotation.json'))).toMatchObject({ phase: 'trust' });
});

it('a pack of 1.1.0 keeps its hosts, its keys and its unfinished change of members', async () => {
  await expectImported('6eda1390', 'member-add', []);
  expect(readImportedProfile()).toEqual(parse(read(import.meta.dirname, 'state-6eda1390/homelab.yaml')));
  expect(JSON.parse(read(state, 'homelab/operations.json'))).toMatchObject([{ kind: 'members', members: ['pi4'] }]);
});

it.each([...variants('9c78cbe7', 'f9a41ad6', '53b894f8', '27814d65', 'f07bf974'), 'b2427efa'])(
  'a pack of %s keeps its settings, its unfinished change of CAs and its last record',
  async (commit) => {
    await expectImported(commit, 'rotate-ca', ['next-ca-key.pem', 'next-peer-ca-key.pem']);
    const release = join(import.meta.dirname, `state-${commit}`);
    expect(readImportedProfile()).toEqual(parse(read(release, 'homelab.yaml')));
    for (const path of ['rotation.json', 'last-applied.json'])
      expect(JSON.parse(read(state, 'homelab', path)), path).toMatchObject(
        JSON.parse(read(release, 'rotate-ca', path)),
      );
  },
);

it('a pack of 1.6.0 keeps its settings, its former CAs, its last record and its unfinished change of members', async () => {
  const former = ['ca.pem', 'ca-key.pem', 'peer-ca.pem', 'peer-ca-key.pem'];
  await expectImported('cb621e9b', 'member-add', [
    'issued-clients.ndjson',
    ...former.map((name) => `former-ca/20270104T194821Z/${name}`),
  ]);
  const release = join(import.meta.dirname, 'state-cb621e9b');
  expect(readImportedProfile()).toEqual(parse(read(release, 'homelab.yaml')));
  for (const path of ['cluster.json', 'last-applied.json', 'operations.json'])
    expect(JSON.parse(read(state, 'homelab', path)), path).toMatchObject(JSON.parse(read(release, 'member-add', path)));
});
