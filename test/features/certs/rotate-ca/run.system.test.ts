/** What `certs rotate-ca` leaves in the profile when its run ends early. The hosts of the saved cluster do not exist. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import type * as Converge from '../../../../src/engine/converge.ts';
import type { ConvergeOptions } from '../../../../src/engine/options.ts';
import { Home } from '../../../support/home.ts';

vi.mock('../../../../src/engine/converge.ts', async (load) => ({
  ...(await load<typeof Converge>()),
  // As a run does that writes requests to an external CA.
  converge: async ({ record, profile }: ConvergeOptions) => {
    await record({ token: profile.etcd.token ?? '', waits: true });
    return { outcome: 'declined', summary: [] };
  },
}));

const saved = join(import.meta.dirname, '../../../compatibility/state-616d8f1');

it('the profile has the new CA before an external CA has signed for it', async () => {
  const home = new Home();
  cpSync(join(saved, 'config'), join(home.path, '.config'), { recursive: true });
  cpSync(join(saved, 'state'), join(home.path, '.local/state'), { recursive: true });
  const ca = join(saved, 'corp.pem');
  const external = ['--to', 'existing', '--ca-file', ca, '--ca-signer', 'requests'];
  const { code, stderr } = await home.run(['certs', 'rotate-ca', 'homelab', '--stolen', ...external, '--yes']);
  expect(code, stderr).toBe(0);
  const profile = readFileSync(join(home.path, '.config/etcd-wizard/profiles/homelab.yaml'), 'utf8');
  expect(parse(profile).ca).toMatchObject({ source: 'existing', existing: { certFile: ca } });
});
