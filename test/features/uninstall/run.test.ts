/** What `uninstall` asks before its run, and forgets and advises after it. */
import { describe, expect, it } from 'vitest';
import { buildRequest, type UninstallOptions } from '../../../src/features/uninstall/run.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { openProfile } from '../../../src/profile/store.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { RequestHome, runAround } from '../request-home.ts';

const home = new RequestHome();
const { state } = home;
const build = async (options: UninstallOptions, more = '', isOwn = false) =>
  buildRequest(home.io(), await home.load(more, { isOwn }), isOwn ? './lab.yaml' : 'lab', options);

describe('before the run', () => {
  it.each<[UninstallOptions, string]>([
    [{ confirm: 'attic' }, '--confirm specifies attic, but the cluster is named lab.'],
    [{ removePackages: true }, 'To uninstall lab, you must type its name.'],
  ])('refuses %j, except in a dry run', async (options, message) => {
    await expect(build(options)).rejects.toThrow(message);
    await build({ ...options, dryRun: true });
  });

  it.each<[UninstallOptions, typed: boolean | undefined, outcome: string]>([
    [{ asks: true }, true, 'removed'],
    [{ asks: true }, false, 'declined'],
    [{ confirm: 'lab' }, undefined, 'removed'],
  ])('with %j and the name typed: %s, is %s', async (options, typed, outcome) => {
    const asked: string[] = [];
    const typeName = async (...words: string[]) => asked.push(...words) > 0 && typed === true;
    expect((await runAround(await build(options), ['removed'], { typeName })).end.outcome).toBe(outcome);
    expect(asked).toEqual(
      typed === undefined ? [] : ['lab', 'lab will be uninstalled from pi1 and pi2. The plan is shown next.'],
    );
  });

  it('asks nothing once an earlier run has begun', async () => {
    await (await build({ confirm: 'lab' })).operation?.begin?.({ state } as never, new Map());
    expect((await state.read()).uninstall).toBe('etcd-wizard uninstall lab');
    expect((await runAround(await build({}), ['removed'])).end.outcome).toBe('removed');
  });
});

describe('after the run', () => {
  const TOKEN = 'etcd: { token: lab-1 }';
  const VAULT = 'address: "https://vault.example", mount: pki, roles: { server: s, peer: p, client: c }';
  const OFF = [
    { id: 'unreachable', hosts: ['pi2'] },
    { id: 'other', hosts: ['pi1'] },
  ];
  const REMOVAL = [
    { kind: 'mend', id: 'host-snapshots-end:pi1', host: 'pi1' },
    { kind: 'move-aside', id: 'move-aside:pi1:/var/lib/etcd/lab', host: 'pi1' },
  ];
  async function conclude(more: string, { isOwn = false, findings = [] as object[], actions = REMOVAL } = {}) {
    await state.saveResolved({ token: 'lab-1', versions: {} });
    const { operation, profile } = await build({ confirm: 'lab' }, more, isOwn);
    const summary = await operation?.conclude?.({ state } as never, { findings, actions } as never);
    const { etcd, ca } = (await openProfile(home, isOwn ? profile.path : 'lab')).file;
    return { summary, profile: { etcd, ca }, token: (await state.read()).resolved?.token };
  }

  it.each<[string, string, Parameters<typeof conclude>[1], string]>([
    ['the hosts that keep its data', TOKEN, {}, 'remain in /var/backups/etcd-wizard/lab on pi1.'],
    ['how to build it again', TOKEN, {}, 'The profile and CA remain on this computer.'],
    ['how to go on while a host is off', TOKEN, { findings: OFF }, 'lab was uninstalled, except on pi2.'],
    ['the token in the user’s own file', TOKEN, { isOwn: true }, 'Remove the "token" line under etcd from'],
    [
      'the snapshots that stay',
      'snapshots: { every: 1d }',
      { isOwn: true },
      'remain in /var/backups/etcd-snapshots/lab on pi1.',
    ],
    [
      'the copies that stay',
      'snapshots: { every: 1d, copies: { to: /mnt/usb } }',
      {},
      'The copies in /mnt/usb also remain.',
    ],
    [
      'logins of Vault',
      `ca: { source: vault, vault: { ${VAULT}, auth: approle, roleId: etcd } }`,
      {},
      'vault delete auth/approle/role/etcd',
    ],
  ])('the summary names %s', async (_, more, options, text) => {
    expect((await conclude(more, options)).summary).toContainEqual(expect.stringContaining(text));
  });

  it('the summary names no backups on hosts that had nothing installed', async () => {
    const { summary = [] } = await conclude('snapshots: { every: 1d }', { actions: [] });
    expect(summary[0]).toBe('lab is no longer installed on any host.');
    expect(summary.join()).not.toContain('/var/backups');
  });

  it('the token is forgotten once all hosts are done', async () => {
    const { profile, token } = await conclude('etcd: { token: lab-1, clientPort: 12379 }');
    expect([profile.etcd, token]).toEqual([{ clientPort: 12379 }, undefined]);
    expect(await conclude(TOKEN, { findings: OFF })).toMatchObject({
      profile: { etcd: { token: 'lab-1' } },
      token: 'lab-1',
    });
  });

  it('names the hosts whose etcd was stopped for it', async () => {
    await state.journal({ action: 'stop-foreign:pi2:etcd', state: 'done' });
    expect((await conclude('')).summary?.slice(2, 4)).toEqual([
      'Another etcd previously ran on pi2. If its data was not moved aside, run this there to start it again:',
      '  sudo systemctl enable --now etcd',
    ]);
  });

  it('the profile names the CA that is kept, if it named one', async () => {
    const { caPem } = await makeAuthority();
    await state.saveCa('client', { certificatePem: caPem });
    const { fingerprint } = inspectCertificate(caPem);
    expect((await conclude('ca: { fingerprint: "SHA256:AA:BB" }')).profile).toEqual({ ca: { fingerprint } });
    expect((await conclude('ca: { source: self-signed }')).profile).toEqual({ ca: { source: 'self-signed' } });
  });
});
