/** What `certs revoke` makes of the records on this computer. The hosts of the saved cluster do not exist. */
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import type * as Converge from '../../../../src/engine/converge.ts';
import type { ConvergeOptions } from '../../../../src/engine/options.ts';
import { listIssuedClients } from '../../../../src/features/certs/clients.ts';
import { createCa, openCa } from '../../../../src/pki/ca.ts';
import { inspectCertificate } from '../../../../src/pki/certificate.ts';
import { createAuthority } from '../../../../src/pki/signing-authority.ts';
import type { IssuedLeaf } from '../../../../src/pki/types.ts';
import { ClusterState } from '../../../../src/state/cluster.ts';
import { Home } from '../../../support/home.ts';

const asked: { options: ConvergeOptions | undefined } = { options: undefined };
vi.mock('../../../../src/engine/converge.ts', async (load) => ({
  ...(await load<typeof Converge>()),
  converge: async (options: ConvergeOptions) => {
    asked.options = options;
    // As a run does whose plan is accepted.
    const { resolved } = await options.state.read();
    await options.state.saveResolved({ token: 'x', versions: {}, ...resolved });
    await options.record({ token: 'x' });
    return { outcome: 'healthy', plan: { actions: [] }, summary: ['done'] };
  },
}));

const saved = join(import.meta.dirname, '../../../compatibility/state-616d8f1');

async function issue(commonName: string): Promise<IssuedLeaf> {
  const ca = await createCa({ commonName: 'x', keyAlgorithm: 'ecdsa-p256', validityDays: 99, now: Date.now() });
  const signer = openCa(ca);
  const [leaf] = await createAuthority({ client: signer, peer: signer }, Date.now).issue([
    {
      id: `client/${commonName}`,
      role: 'client',
      anchor: 'client',
      commonName,
      dnsNames: [],
      ipAddresses: [],
      keyAlgorithm: 'ecdsa-p256',
      validityDays: 9,
    },
  ]);
  return leaf ?? expect.fail('nothing was issued');
}
const serialOf = ({ certificatePem }: Pick<IssuedLeaf, 'certificatePem'>) => inspectCertificate(certificatePem).serial;

describe('certs revoke, with records of 0.1', () => {
  const home = new Home();
  const folder = join(home.path, '.local/state');
  const open = () => new ClusterState(join(folder, 'etcd-wizard'), 'homelab');
  const revoke = async (...args: string[]) => {
    asked.options = undefined;
    const { code, stdout, stderr } = await home.run(['certs', 'revoke', 'homelab', ...args, '--yes']);
    const { options } = asked as { options?: ConvergeOptions };
    const serials = options?.state.revocation?.certificates.map(({ serial }) => serial);
    return { code, serials, text: stdout + stderr };
  };

  beforeEach(() => {
    for (const part of ['.config', '.local']) rmSync(join(home.path, part), { recursive: true, force: true });
    cpSync(join(saved, 'config'), join(home.path, '.config'), { recursive: true });
    cpSync(join(saved, 'state'), folder, { recursive: true });
  });

  it('takes all certificates of a client, and the new one when it is run again', async () => {
    const state = open();
    const present = (await state.clients.read('k3s'))?.certPem ?? '';
    const [second, third] = [await issue('k3s'), await issue('k3s')];
    await state.clients.save(second);
    const first = await revoke('k3s');
    expect(first).toMatchObject({ code: 0, serials: [serialOf(second), serialOf({ certificatePem: present })] });
    expect(first.text).toContain('certs export homelab --client k3s');
    await state.clients.save(third);
    expect(await revoke('k3s')).toMatchObject({ serials: [serialOf(third)] });
    // Without the hosts, which exist in the lab only.
    const rows = await listIssuedClients(open(), Date.now());
    expect(rows.map(({ isRevoked }) => isRevoked)).toEqual([true, true, true]);
  });

  it('says which it cannot know, and takes them from files', async () => {
    const line = { at: new Date().toISOString(), action: 'issue-client:k3s', state: 'done', elapsedMs: 1 };
    await appendFile(join(folder, 'etcd-wizard/homelab/journal.ndjson'), `${JSON.stringify(line)}\n`);
    const { text } = await revoke('k3s');
    expect(text).toContain('1 older certificate of k3s cannot be revoked by name');
    const old = await issue('k3s');
    await writeFile(join(home.path, 'old.pem'), old.certificatePem);
    expect(await revoke('k3s', '--certificate', './old.pem')).toMatchObject({ code: 0, serials: [serialOf(old)] });
  });

  it('takes a client out of the profile on request, but not the last one', async () => {
    expect(await revoke('k3s', '--remove')).toMatchObject({
      code: 0,
      text: expect.not.stringContaining('certs export'),
    });
    const profile = readFileSync(join(home.path, '.config/etcd-wizard/profiles/homelab.yaml'), 'utf8');
    expect(parse(profile).certificates.clients).toEqual([{ commonName: 'root' }]);
    expect(await revoke('root', '--remove')).toMatchObject({ code: 65, serials: undefined });
  });

  it('refuses names that it has never heard, and certificates of members', async () => {
    expect(await revoke('nobody')).toMatchObject({
      code: 65,
      text: expect.stringContaining('Known are: root and k3s'),
    });
    const { 'pi1/server': server } = await open().issued();
    await writeFile(join(home.path, 'server.pem'), server?.certificatePem ?? '');
    const refused = await revoke('root', '--certificate', 'server.pem');
    expect(refused).toMatchObject({ code: 65, text: expect.stringContaining('pi1/server') });
  });
});
