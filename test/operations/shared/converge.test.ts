/** What a run writes into a saved profile and when, and the secrets that it reads from files. Its plans are given. */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { forgetKnown } from '../../../src/base/secrets/known.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { convergeOverSsh, loadSecretFiles } from '../../../src/operations/shared/converge.ts';
import type { RunContext } from '../../../src/plan/interaction.ts';
import type { ProfileFile } from '../../../src/profile/schema.ts';
import { openProfile } from '../../../src/profile/store.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { MemoryCluster } from '../../commands/memory-cluster.ts';

const cluster = new MemoryCluster();
const environment = { HOME: cluster.path };
const paths = controllerPaths(environment);
const io = {
  environment,
  paths,
  secrets: {},
  flags: {},
  who: { user: 'me', pid: process.pid },
} as unknown as CommandIo;
afterEach(forgetKnown);

/** @returns the saved profile after a run whose first step fails */
async function record(more: string, plan: object, when?: 'planned' | 'signed' | 'verified'): Promise<ProfileFile> {
  await cluster.configure(more);
  await mkdir(join(paths.config, 'profiles'), { recursive: true });
  await writeFile(join(paths.config, 'profiles/lab.yaml'), await readFile(join(cluster.path, 'lab.yaml')));
  // Only this machine has a step.
  for (const host of Object.values(cluster.hosts)) host.refusesLogins = true;
  const actions = [{ id: 'mend', kind: 'mend', host: 'controller', commands: [] }];
  const operation = {
    allowed: {},
    plan: { replace: () => ({ findings: [], actions, resolved: { token: 'lab-1', versions: {} }, ...plan }) as never },
    steps: { mend: () => Promise.reject(new WizardError('remote', 'It ends here.')) },
  };
  const edit = when && { apply: (file: ProfileFile): ProfileFile => ({ ...file, consumers: ['k3s'] }), when };
  const request = { profile: await openProfile(io, 'lab'), profileName: 'lab', operation, edit };
  const run = { interaction: { acceptPlan: async () => true }, emit() {}, signal: new AbortController().signal };
  const running = convergeOverSsh(io, request, { acceptNewHostKeys: true }, run as unknown as RunContext);
  await expect(running).rejects.toThrow('It ends here.');
  return (await openProfile(io, 'lab')).file;
}

it.each([
  ['planned', true, true],
  ['signed', true, false],
  ['signed', false, true],
  ['verified', false, false],
] as const)(
  'a change for when it is %s, while certificates are missing: %s, is saved: %s',
  async (when, waits, isSaved) => {
    const { consumers, etcd } = await record('', waits ? { waiting: { missing: ['a'], total: 1 } } : {}, when);
    expect({ consumers, etcd }).toEqual({ consumers: isSaved ? ['k3s'] : undefined, etcd: { token: 'lab-1' } });
  },
);

it('an archive gets its checksum if it has none, and is the one that was examined', async () => {
  const [given, found] = ['a'.repeat(64), 'b'.repeat(64)];
  const toEntry = (arch: string) => ({ arch, path: `/srv/etcd-v3.5.33-linux-${arch}.tar.gz` });
  const entries = [toEntry('arm64'), { ...toEntry('amd64'), sha256: given }, toEntry('s390x'), toEntry('ppc64le')];
  const archives = Object.fromEntries(
    entries.slice(0, 3).map(({ arch, path }) => [arch, { source: arch === 's390x' ? '/other' : path, sha256: found }]),
  );
  const etcd = `etcd: ${JSON.stringify({ install: 'archive', archives: entries })}`;
  const saved = await record(etcd, { resolved: { token: 'lab-1', versions: {}, archives } });
  expect(saved.etcd?.archives?.map(({ sha256 }) => sha256)).toEqual([found, given, undefined, undefined]);
});

it('secrets of files replace those of the environment, one by one', async () => {
  const write = async (name: string, text: string) => {
    await writeFile(join(cluster.path, name), text, { mode: 0o600 });
    return join(cluster.path, name);
  };
  const [PI1, PI2] = ['ETCD_WIZARD_VAULT_PI1_TOKEN', 'ETCD_WIZARD_VAULT_PI2_TOKEN'];
  const vault = { token: 'given-1', byVariable: { [PI1]: 'given-2', [PI2]: 'given-3' } };
  const given = { ...io, secrets: { sudoPassword: 'given-4', sshPassword: 'given-5', caPassphrase: 'given-6', vault } };
  expect((await loadSecretFiles(given, {})).secrets).toEqual(given.secrets);
  const { secrets } = await loadSecretFiles(given, {
    sudoPasswordFile: await write('sudo', 'file-4\n'),
    sshPasswordFile: await write('ssh', 'file-5\n'),
    caPassphraseFile: await write('ca', 'file-6\n'),
    vaultCredentials: await write('vault', `VAULT_TOKEN=file-1\n${PI1}=file-2\n`),
  });
  expect(secrets).toEqual({
    ...{ sudoPassword: 'file-4', sshPassword: 'file-5', caPassphrase: 'file-6' },
    vault: { token: 'file-1', byVariable: { [PI1]: 'file-2', [PI2]: 'given-3' } },
  });
});
