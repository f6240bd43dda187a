/** What the app does to a saved cluster, and the hand-off to Ansible, on hosts in memory. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import type { AppOperation } from '../../../components/operations.ts';
import { asWizardError } from '../../../src/base/errors.ts';
import { checkOperation, operate } from '../../../src/commands/app/operate.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import { AcceptedSecrets } from '../../../src/hosts/prompter.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { FakeCluster, type Moment } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster();
const ANSIBLE = 'handoff ansible lab --out ansible';

let built: Moment;
beforeAll(async () => {
  await cluster.run(['replay', 'lab', '--accept-new-host-keys', '--yes']);
  built = await cluster.keep();
}, 120_000);
// Members of a new cluster start in any order, and so any of them leads.
beforeEach(() => cluster.return(built));

const environment = { HOME: cluster.path, PATH: process.env.PATH };
const io = {
  environment,
  paths: controllerPaths(environment),
  secrets: { accepted: new AcceptedSecrets() },
  flags: { plain: false, json: false, yes: false, color: false, verbose: false },
  interactive: true,
  signal: new AbortController().signal,
  who: { user: 'pi', pid: 7 },
  program: ['etcd-wizard'],
  out: () => {},
  err: () => {},
} as unknown as CommandIo;

/** Agrees to every plan. @returns what the app shows of it, and what it came to */
async function run(operation: AppOperation, isAgreed = true): Promise<string> {
  const lines: string[] = [];
  const emit = (event: RunEvent) => {
    if (event.type === 'plan') lines.push(...event.plan.actions.map(({ host, title }) => `plan ${host}: ${title}`));
    if (event.type === 'note') lines.push(`note ${event.text}`);
  };
  const interaction = {
    acceptHostKey: async () => true,
    acceptPlan: async () => isAgreed,
    typeName: async (name: string) => isAgreed && name === 'lab',
    readsPlans: true,
  };
  try {
    await checkOperation(io, 'lab', operation);
    const { outcome, summary } = await operate(io, 'lab', operation, { interaction, emit, signal: io.signal } as never);
    lines.push(`${outcome}:`, ...summary);
  } catch (thrown) {
    const { message, why, next } = asWizardError(thrown);
    lines.push(`✗ ${message}`, `${why}`, ...next);
  }
  const { apply: _, ...shown } = { apply: undefined, ...operation };
  return cluster.nameWords([`=== ${JSON.stringify(shown)}`, ...lines, ''].join('\n'));
}

it('the app does what its screens offer', async () => {
  const shown = [await run({ kind: 'replay' }), await run({ kind: 'replay', renew: 'all' }, false)];
  const folder = process.cwd();
  process.chdir(cluster.path);
  try {
    shown.push(await run({ kind: 'save-snapshot' }));
    const file = (await readdir(cluster.path)).find((name) => name.endsWith('.db')) ?? '';
    shown.push(
      await run({ kind: 'restore', file }, false),
      await run({ kind: 'restore', file: 'none.db' }),
      await run({ kind: 'restore-keys', file, keys: ['none'], prefixes: [] }),
    );
  } finally {
    process.chdir(folder);
  }
  shown.push(
    await run({ kind: 'save-daily' }, false),
    await run({ kind: 'copies', to: '/mnt/disk' }, false),
    await run({ kind: 'copies', to: 'nowhere' }),
    await run({ kind: 'notify', to: 'command:/usr/local/bin/tell' }, false),
    await run(
      {
        kind: 'settings',
        apply: (file) => ({ ...file, etcd: { ...file.etcd, extraArgs: { 'snapshot-count': '7' } } }),
      },
      false,
    ),
    await run({ kind: 'upgrade' }),
    await run({ kind: 'defrag' }),
    await run({ kind: 'revoke', client: 'root' }, false),
    await run({ kind: 'rotate-ca' }, false),
    await run({ kind: 'members', edit: { verb: 'remove', name: 'pi3' } }, false),
    await run({ kind: 'members', edit: { verb: 'replace', name: 'pi3', newName: 'x y' } }, false),
    await run({ kind: 'uninstall' }, false),
  );
  await expect(shown.join('\n')).toMatchFileSnapshot('operations.txt');
});

it('Ansible gets the cluster as it stands, and a folder that nobody has changed', async () => {
  const shown = [await cluster.show(ANSIBLE), await cluster.show(`${ANSIBLE} --json`)];
  const folder = join(cluster.path, 'ansible');
  const files = (await readdir(folder, { recursive: true })).filter((name) => /\.(?:md|cfg|yml|j2)$/.test(name));
  for (const name of files.sort())
    shown.push(cluster.nameWords(`${name}\n${await readFile(join(folder, name), 'utf8')}`));
  await writeFile(join(folder, 'playbook.yml'), 'mine');
  shown.push(await cluster.show(ANSIBLE), await cluster.show(`${ANSIBLE} --force`));
  cluster.hosts.pi1.files.delete('/etc/etcd/etcd.conf');
  shown.push(await cluster.show(ANSIBLE));
  await expect(shown.join('\n')).toMatchFileSnapshot('../../features/handoff/ansible.txt');
});

it('revokes a client with certificates that were made elsewhere, however many', async () => {
  const read = (name: 'pi1' | 'pi2', file: string) =>
    cluster.hosts[name].files.get(`/etc/etcd/ssl/${file}`)?.text ?? '';
  const { caPem } = await makeAuthority('other');
  const files = { one: read('pi1', 'client.pem'), two: read('pi2', 'client.pem'), other: caPem, text: 'hello' };
  for (const [name, text] of Object.entries(files)) await writeFile(join(cluster.path, `${name}.pem`), text);
  const shown: string[] = [];
  for (const options of [
    '',
    '--certificate one.pem two.pem',
    '--remove --certificate one.pem',
    '--certificate one.pem other.pem',
    '--certificate text.pem',
  ])
    shown.push(await cluster.show(`certs revoke lab root --dry-run ${options}`.trim()));
  shown.push(await cluster.show('certs revoke lab nobody --dry-run'));
  await expect(shown.join('\n')).toMatchFileSnapshot('../../features/certs/revoke.txt');
});
