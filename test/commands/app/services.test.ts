/** The services behind the app's screens, with a cluster on hosts in memory. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { RunResult } from '../../../components/services.ts';
import { asWizardError, WizardError } from '../../../src/base/errors.ts';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { getUnitName } from '../../../src/features/certs/render/renewal-timer.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import type { Interaction } from '../../../src/plan/interaction.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import type { WizardDraft } from '../../../src/wizard/types.ts';
import { pretendPlatform } from '../../setup/platform.ts';
import { describeHost, FakeCluster } from '../../support/fake-cluster.ts';
import { FakeVault } from '../../support/fake-vault.ts';
import { CAUTIOUS, fakeIo } from './fake-io.ts';

const cluster = new FakeCluster('serving');
const at = (name: string) => join(cluster.path, name);
const open = (variables?: Record<string, string>) => createAppServices(fakeIo(cluster.path, variables));
const { signal } = new AbortController();
const named = (value: unknown) => JSON.parse(cluster.nameWords(JSON.stringify(value)));
const refusal = (work: Promise<unknown>) => work.then(undefined, asWizardError);
const pi1 = () => ({ name: 'pi1', ...describeHost('pi1') });

beforeEach(async () => {
  const services = open();
  await services.saveProfile((await services.loadProfile(at('lab.yaml'))).file);
});
afterEach(() => void vi.unstubAllEnvs());

describe('files of this computer', () => {
  it('give the wizard the names that are taken and the address of Vault', async () => {
    const { takenNames, vaultAddress } = await open({ VAULT_ADDR: 'https://vault.example' }).loadWizardContext();
    expect([takenNames, vaultAddress]).toEqual([['lab'], 'https://vault.example']);
  });

  it('hold a list of hosts, or it is said why not', async () => {
    await writeFile(at('hosts.txt'), Buffer.from('\ufeffpi@10.0.11.1', 'utf16le'));
    expect(await open().readHostFile('~/hosts.txt')).toEqual({ text: 'pi@10.0.11.1' });
    expect(named(await open().readHostFile('~/none.txt'))).toEqual({
      problem: 'The host list file cannot be read. It does not exist.',
    });
  });

  it('are replaced by another text only on request, and stay private', async () => {
    const file = at('notes');
    const save = async (text: string, replace: boolean) => [
      await open().saveText(file, text, replace),
      await readFile(file, 'utf8'),
    ];
    expect(await save('one', false)).toEqual([{ files: [file] }, 'one\n']);
    expect(await save('one\n', false)).toEqual([{ files: [file] }, 'one\n']);
    expect(await save('two', false)).toEqual([{ existing: file }, 'one\n']);
    expect(await save('two', true)).toEqual([{ files: [file] }, 'two\n']);
    expect((await stat(file)).mode & 0o777).toBe(0o600);
  });

  it('have the last draft once the app has cleaned up', async () => {
    const services = open();
    const draft = (name: string): WizardDraft => ({
      version: 1,
      answers: { name },
      answered: ['name'],
      typed: {},
      current: 'hosts',
    });
    for (const name of ['a', 'ab', 'abc']) void services.saveDraft(draft(name));
    await services.waitForCleanup();
    expect([await open().loadDraft(), services.isStopping()]).toEqual([draft('abc'), false]);
  });
});

describe('the timer of a cluster', () => {
  const timer = (name: string) => at(`.config/systemd/user/${getUnitName(name)}.timer`);
  beforeEach(async () => {
    pretendPlatform('linux');
    await mkdir(at('bin'));
    await writeFile(at('bin/systemctl'), '#!/bin/sh\n', { mode: 0o755 });
    vi.stubEnv('PATH', `${at('bin')}:${process.env.PATH}`);
    await mkdir(at('.config/systemd/user'), { recursive: true });
    for (const name of ['lab', 'other']) await writeFile(timer(name), '');
  });

  it('goes with its profile, and stays if there is no such profile', async () => {
    expect(await refusal(open().deleteProfile('other'))).toMatchObject({ code: 'no-such-profile' });
    expect(await open().deleteProfile('lab')).toBe(at('.config/etcd-wizard/profiles/lab.yaml'));
    expect([existsSync(timer('lab')), existsSync(timer('other'))]).toEqual([false, true]);
  });

  it('is removed once', async () => {
    expect(await open().removeTimer('lab')).toEqual(['This computer no longer renews certificates for lab.']);
    expect(await open().removeTimer('lab')).toEqual(['There is no timer for lab.']);
  });
});

describe('the state on the home screen', () => {
  const check = async (name = 'lab', given = signal) => named(await open().checkStatus(name, given));

  it('is unknown without a profile, with damaged records, and after a stop', async () => {
    const found = [await check('none'), await check('lab', AbortSignal.abort())];
    await writeFile(join(cluster.state.folder, 'cluster.json'), '{');
    expect([...found, await check()]).toEqual(
      [
        'There is no saved profile named none.',
        'stopped before the check finished',
        '~/.local/state/etcd-wizard/lab/cluster.json is corrupt.',
      ].map((remark) => ({ state: 'unknown', text: 'not checked', remark })),
    );
  });

  it('tells a cluster that is new from one that was taken down, and from one without a certificate here', async () => {
    const read = async () => {
      const { state, text, expiry } = await check();
      return [state, text, expiry?.whose].join(' | ');
    };
    const record = (fields: object) => writeFile(join(cluster.state.folder, 'cluster.json'), JSON.stringify(fields));
    for (const member of cluster.etcd.members) member.isDown = true;
    const found: string[] = [];
    for (const fields of [
      {},
      { resolved: { token: 'lab-1' } },
      { resolved: {} },
      { resolved: {}, bootstrappedAt: 1 },
    ]) {
      await record(fields);
      found.push(await read());
    }
    cluster.clear('.local/state/etcd-wizard/lab/clients');
    found.push(await read());
    await record({});
    expect([...found, await read()]).toMatchInlineSnapshot(`
      [
        "new | setup incomplete | ",
        "new | setup incomplete | ",
        "new | taken down | ",
        "no-quorum | 0 of 2 up | certificate for client root",
        "unknown | no local client certificate | the CA",
        "new | not set up yet | the CA",
      ]
    `);
  });
});

describe('the test of a host', () => {
  it('says whether another user may help', async () => {
    cluster.hosts.pi1.refusesLogins = true;
    const refused = await open().probeHost(pi1(), CAUTIOUS, signal);
    cluster.clear();
    const unknown = await open().probeHost(pi1(), { ...CAUTIOUS, acceptHostKey: async () => false }, signal);
    expect(named([refused, unknown])).toMatchObject([
      { state: 'failed', refusesLogin: true, what: 'pi1 (10.0.11.1:SSH) denied the login for USER.' },
      { state: 'failed', refusesLogin: false, what: 'The host key for pi1 (10.0.11.1:SSH) is unknown.' },
    ]);
  });
});

describe('the check of a CA', () => {
  const vault = new FakeVault();
  beforeAll(async () => {
    await vault.start();
    cluster.words.set(vault.address, 'http://VAULT');
  });
  afterAll(vault.stop);
  const profile = (): ProfileFile => ({
    schemaVersion: 1,
    name: 'attic',
    hosts: [{ name: 'pi1', address: '10.0.11.1' }],
    ca: {
      source: 'vault',
      vault: {
        address: vault.address,
        plainHttp: true,
        mount: 'pki',
        roles: { server: 'etcd', peer: 'etcd', client: 'etcd' },
      },
    },
  });

  it('sends the token to the typed address unasked, and asks for it again after a failure', async () => {
    const asked: string[] = [];
    const person: Interaction = {
      ...CAUTIOUS,
      secret: async ({ kind }) => `${kind}-${asked.push(kind)}`,
    };
    const services = open();
    const { lines } = await services.probeAuthority(profile(), person, signal);
    expect(named(lines.map(({ state, text }) => `${state}: ${text}`))).toMatchInlineSnapshot(`
      [
        "ok: Vault at http://VAULT is reachable and unsealed (version 1.20.0).",
        "ok: The token is logged in as token (policy root).",
        "failed: Mount pki has no role named etcd. It is needed to sign server certificates (ca.vault.roles.server).",
        "failed: Path pki/issuer/default/json does not exist in Vault. It returned status 404.",
        "warn: The connection to Vault at http://VAULT does not use TLS. Anyone on the network can read the token or password and use it to get certificates signed, or return certificates from a different CA. Private keys are never sent.",
      ]
    `);
    await services.probeAuthority(profile(), person, signal);
    expect(asked).toEqual(['vault-token', 'vault-token']);
  });

  it('shows an error as its result', async () => {
    expect(await open().probeAuthority({ ...profile(), hosts: [] }, CAUTIOUS, signal)).toMatchObject({
      lines: [{ state: 'failed', text: 'These answers do not form a valid profile yet. hosts: at least one host' }],
    });
  });
});

describe('a run', () => {
  async function run(start: (context: Parameters<ReturnType<typeof open>['operate']>[2]) => Promise<unknown>) {
    const events: RunEvent[] = [];
    const result = await start({ interaction: CAUTIOUS, emit: (event) => events.push(event), signal });
    const { outcome, summary } = result as RunResult;
    expect(events.at(-1)).toEqual({ type: 'finished', elapsedMs: expect.any(Number), outcome, summary });
    return named(result);
  }

  it('ends with its outcome as an event, whatever stops it', async () => {
    const failing = (error: WizardError) =>
      run((context) =>
        open().operate(
          'lab',
          {
            kind: 'settings',
            apply: () => {
              throw error;
            },
          },
          context,
        ),
      );
    expect([
      await run((context) => open().operate('lab', { kind: 'defrag' }, context)),
      await failing(new WizardError('state', 'It broke.', { why: 'It was old.', next: ['mend it'] })),
      await failing(new WizardError('interrupted', 'Stopped.')),
      await failing(new WizardError('waiting', 'Not signed yet.')),
    ]).toMatchObject([
      { outcome: 'nothing-to-do', summary: ['No member of lab has much space to reclaim.'] },
      {
        outcome: 'failed',
        summary: ['✗ It broke.', '  It was old.', '  Next:', '    mend it'],
      },
      { outcome: 'interrupted', summary: ['✗ Stopped.'] },
      { outcome: 'waiting', summary: ['✗ Not signed yet.'] },
    ]);
  });

  it('fails for the practice cluster if none runs', async () => {
    const { outcome, summary } = await run((context) => open().fixEmbedded({ kind: 'replay' }, context));
    expect([outcome, summary.join('\n')]).toEqual([
      'failed',
      expect.stringContaining('the sandbox is no longer running'),
    ]);
  });

  it('is refused beforehand for what cannot work', async () => {
    expect([
      await refusal(open().checkOperation('lab', { kind: 'copies', to: 'nowhere' })),
      await refusal(open().importCertificates('lab', '~/a.pem, ~/b.pem')),
      await refusal(open().listUpgrades('none')),
    ]).toMatchObject(['usage', 'bad-input', 'no-such-profile'].map((code) => ({ code })));
  });
});

it('the page of certificates names hosts that could not be checked, and when it tried', async () => {
  const recorded = await open().listCertificates('lab');
  expect({ ...recorded, rows: [] }).toEqual({ rows: [], failed: [] });
  cluster.hosts.pi2.refusesLogins = true;
  const before = Date.now();
  const { failed, inspectedAt } = await open().listCertificates('lab', { interaction: CAUTIOUS, signal });
  expect(inspectedAt).toBeGreaterThanOrEqual(before);
  expect(named(failed)).toEqual([{ host: 'pi2', what: 'pi2 (10.0.11.2:SSH) denied the login for USER.' }]);
});
