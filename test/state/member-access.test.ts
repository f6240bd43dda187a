/** With which certificate this machine asks the members. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ClusterState, readMemberAccess } from '../../src/state/cluster.ts';
import { createFolder } from '../create-folder.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { leafSpec } from '../pki/certificates.ts';

const folder = createFolder();
let count = 0;
const PEM = (label: string, text: string) =>
  `-----BEGIN ${label}-----\n${Buffer.from(text).toString('base64')}\n-----END ${label}-----\n`;

/** @param clients that have a certificate here */
async function stateWith(...clients: string[]) {
  count += 1;
  const state = new ClusterState(join(folder, `${count}`), 'homelab');
  await state.saveCa('client', { certificatePem: PEM('CERTIFICATE', 'ca') });
  for (const commonName of clients) {
    const pair = { certificatePem: PEM('CERTIFICATE', commonName), keyPem: PEM('PRIVATE KEY', commonName) };
    await state.clients.save({ spec: leafSpec({ role: 'client', host: undefined, commonName }), ...pair });
  }
  return state;
}

describe('readMemberAccess', () => {
  const profile = profileOf();

  it('asks them although the records are damaged', async () => {
    const state = await stateWith('root');
    mkdirSync(state.folder, { recursive: true });
    writeFileSync(join(state.folder, 'cluster.json'), '{');
    await expect(state.read()).rejects.toMatchObject({ code: 'state' });
    expect(await readMemberAccess(profile, state)).toMatchObject({ plain: false });
  });
});
