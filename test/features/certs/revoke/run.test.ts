/** Which certificates `certs revoke` chooses, and what it refuses, before any host is asked. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { buildRequest, type RevokeOptions } from '../../../../src/features/certs/revoke/run.ts';
import { inspectCertificate } from '../../../../src/pki/certificate.ts';
import type { IssuedLeaf } from '../../../../src/pki/types.ts';
import { identifyAuthority } from '../../../../src/plan/revocation.ts';
import { CaFiles } from '../../../../src/state/cas.ts';
import { ClusterState } from '../../../../src/state/cluster.ts';
import { settle } from '../../../engine/outcome.ts';
import { makeAuthority } from '../../../health/cluster.ts';
import { RequestHome, runAround } from '../../request-home.ts';

const home = new RequestHome();
const { state } = home;
const CLIENTS = 'certificates: { clients: [{ commonName: root }, { commonName: app }] }';
const leaves = {} as Record<'first' | 'second' | 'ofHost' | 'root' | 'member', IssuedLeaf>;
let caPem = '';
const at = (name: string) => join(home.path, name);
const infoOf = (name: keyof typeof leaves) => inspectCertificate(leaves[name].certificatePem);
const issued = (name: keyof typeof leaves) => ({ certificatePem: leaves[name].certificatePem, keySha256: '' });

beforeAll(async () => {
  const authority = await makeAuthority();
  caPem = authority.caPem;
  const names = { first: 'app', second: 'app', ofHost: 'app', root: 'root', member: 'app' };
  for (const [name, commonName] of Object.entries(names))
    Object.assign(leaves, { [name]: await authority.issue({ role: 'client', commonName }) });
});
beforeEach(async () => {
  await state.saveCa('client', { certificatePem: caPem });
  await state.clients.save(leaves.root);
  await state.saveIssued({ 'pi1/peer': issued('member') });
  for (const [name, { certificatePem }] of Object.entries(leaves)) await writeFile(at(name), certificatePem);
});

const build = async (options: Partial<RevokeOptions>, more = CLIENTS, isOwn = false, err = (_: string) => {}) =>
  buildRequest(home.io({ err }), await home.load(more, { isOwn }), 'lab', { client: 'app', ...options });

/** @returns names of the certificates that the run is to revoke */
async function choose(options: Partial<RevokeOptions> = {}) {
  const printed: string[] = [];
  const request = await build(options, CLIENTS, false, (text) => printed.push(text));
  const opened = new ClusterState(home.paths.state, 'lab');
  await request.operation?.open?.(opened);
  const { certificates = [] } = opened.revocation ?? {};
  const nameOf = (serial: string) => Object.keys(leaves).find((name) => infoOf(name as 'root').serial === serial);
  const { notes } = await runAround(request, ['declined']);
  expect(printed).toEqual(options.dryRun ? notes : []);
  return { revoked: certificates.map(({ serial }) => nameOf(serial)).join(' '), notes };
}

describe('certs revoke', () => {
  it('takes every certificate of that client once: present, former, and on hosts', async () => {
    for (const name of ['first', 'second'] as const) await state.clients.save(leaves[name]);
    await state.saveIssued({ 'pi1/client': issued('ofHost'), 'pi2/client': issued('root') });
    expect(await choose()).toEqual({ revoked: 'second first ofHost', notes: [] });
  });

  it('leaves out the certificates of a former CA, whose serial numbers may be in use again', async () => {
    const former = await makeAuthority();
    await state.clients.save(await former.issue({ role: 'client', commonName: 'app' }));
    await state.clients.save(leaves.first);
    const spy = vi.spyOn(CaFiles.prototype, 'former').mockResolvedValue([former.caPem]);
    onTestFinished(() => spy.mockRestore());
    expect(await choose()).toMatchObject({ revoked: 'first', notes: [] });
  });

  it('records which CA has signed what it revokes', async () => {
    const opened = new ClusterState(home.paths.state, 'lab');
    await (await build({ certificate: [at('first')] })).operation?.open?.(opened);
    const authorities = [identifyAuthority(inspectCertificate(caPem))];
    expect(opened.revocation?.certificates).toMatchObject([{ client: 'app', authorities }]);
  });

  it('takes only the first certificate of a host’s file', async () => {
    const certificatePem = leaves.ofHost.certificatePem + leaves.second.certificatePem;
    await state.saveIssued({ 'pi1/client': { certificatePem, keySha256: '' } });
    expect((await choose({ certificate: [at('ofHost')] })).revoked).toBe('ofHost');
  });

  it('takes a certificate from a file', async () => {
    expect(await choose({ certificate: [at('first')] })).toEqual({ revoked: 'first', notes: [] });
  });

  it('spares the new certificate of an unfinished run until it is exported or named', async () => {
    for (const name of ['first', 'second'] as const) await state.clients.save(leaves[name]);
    const { serial, fingerprint } = infoOf('first');
    const revoked = [{ serial, fingerprint, client: 'app', at: 1, authorities: [] }];
    await state.saveResolved({ token: '', versions: {}, revoked });
    const chosen = { revoked: 'second', notes: [] };
    expect(await choose(), 'after a finished run').toEqual(chosen);
    await state.operations.begin({
      kind: 'revocation',
      command: '',
      begunAt: 1,
      members: [],
      decided: { client: 'app' },
    });
    expect(await choose({ dryRun: true })).toEqual({ revoked: '', notes: [] });
    expect(await choose({ certificate: [at('first'), at('second')] })).toEqual(chosen);
    await state.clientLog.add(leaves.second.certificatePem, 'k3s on pi1');
    expect(await choose()).toEqual(chosen);
  });

  it('reads serial numbers that 0.1 did not record from exported files, and counts the rest', async () => {
    const { fingerprint, issuer, notAfter } = infoOf('first');
    const line = (more: object) => JSON.stringify({ at: '', client: 'app', issuer, notAfter, ...more });
    const lines = [
      line({ fingerprint, to: at('out') }),
      line({ fingerprint: 'gone', to: at('nowhere') }),
      line({ fingerprint: 'expired', notAfter: 1 }),
    ];
    await writeFile(join(state.folder, 'issued-clients.ndjson'), `${lines.join('\n')}\n`);
    await mkdir(at('out'));
    await writeFile(at('out/app.pem'), leaves.first.certificatePem);
    for (let count = 0; count < 5; count++) await state.journal({ action: 'issue-client:app', state: 'done' });
    expect(home.format(await choose())).toMatchSnapshot();
  });

  it.each([
    [false, 'healthy', 'root app'],
    [false, 'declined', 'root app'],
    [true, 'healthy', 'root'],
  ] as const)('with --remove: %s, ends %s with the clients %s', async (remove, outcome, clients) => {
    await state.clients.save(leaves.first);
    const request = await build({ remove });
    const { edit, profile } = request;
    for (const { certificates } of [profile.profile, edit?.apply(profile.file) ?? profile.file])
      expect(certificates?.clients?.map(({ commonName }) => commonName).join(' ')).toBe(clients);
    expect(home.format({ ...(await runAround(request, [outcome])).end, saved: edit?.when })).toMatchSnapshot();
  });

  const withFile = (text?: () => string) => async () => {
    if (text) await writeFile(at('given'), text());
    return build({ certificate: [at('given')] });
  };
  it.each<[string, () => Promise<unknown>]>([
    ['a client that it does not know', () => build({ client: 'ap p' })],
    ['a file that is not there', withFile()],
    ['a file with a key alone', withFile(() => leaves.first.keyPem)],
    ['the certificate of a member', withFile(() => leaves.member.certificatePem)],
    ['the certificate of a CA', withFile(() => caPem)],
    ['to remove the only client', () => build({ client: 'root', remove: true }, '')],
    ['to change the user’s own file', () => build({ client: 'root', remove: true }, CLIENTS, true)],
    [
      'the etcd of a control plane',
      () => state.saveAdopted({ pi1: { isControlPlane: true, settings: {} } }, 1).then(() => build({})),
    ],
  ])('refuses %s', async (_, run) => {
    expect(home.format(await settle(run()))).toMatchSnapshot();
  });
});
