/** An encrypted recovery kit that was saved earlier opens whole. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Home } from '../support/home.ts';

const KIT = join(import.meta.dirname, 'kit-age/homelab-20270105T165439Z-r4-3c5215cb2fb7.tar.age');
const env = { ETCD_WIZARD_PASSPHRASE: 'correct horse' };
const home = new Home();

it('a kit in the age format has its data, its profile and its keys', async () => {
  const shown = await home.run(['snapshot', 'show', KIT, '--json'], { env });
  expect(JSON.parse(shown.stdout)).toMatchObject({ revision: 4, entries: [{ name: 'greeting' }] });
  expect(await home.run(['profile', 'import', KIT, '--yes'], { env })).toMatchObject({ code: 0 });
  expect(await home.run(['profile', 'validate', 'homelab'])).toMatchObject({ code: 0 });
  expect(readdirSync(join(home.path, '.local/state/etcd-wizard/homelab'))).toEqual(
    expect.arrayContaining(['ca.pem', 'ca-key.pem', 'peer-ca-key.pem', 'clients', 'cluster.json']),
  );
});
