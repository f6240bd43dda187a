/** An encrypted recovery kit that was saved earlier opens whole. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Home } from '../support/home.ts';
import { variants } from '../support/variants.ts';

const env = { ETCD_WIZARD_PASSPHRASE: 'correct horse' };
const home = new Home();

it.each([
  ...variants(['kit-age/homelab-20270105T165439Z-r4-3c5215cb2fb7.tar.age', 4]),
  ['state-b2427efa/homelab-20270110T045748Z-r15-039d40285972.tar.age', 15],
])('%s has its data, its profile and its keys', async (path, revision) => {
  const kit = join(import.meta.dirname, path);
  home.clear();
  const shown = await home.run(['snapshot', 'show', kit, '--json'], { env });
  expect(JSON.parse(shown.stdout)).toMatchObject({
    revision,
    entries: expect.arrayContaining([expect.objectContaining({ name: 'greeting' })]),
  });
  expect(await home.run(['profile', 'import', kit, '--yes'], { env })).toMatchObject({ code: 0 });
  expect(await home.run(['profile', 'validate', 'homelab'])).toMatchObject({ code: 0 });
  expect(readdirSync(join(home.path, '.local/state/etcd-wizard/homelab'))).toEqual(
    expect.arrayContaining(['ca.pem', 'ca-key.pem', 'peer-ca-key.pem', 'clients', 'cluster.json']),
  );
});
