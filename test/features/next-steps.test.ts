/** A user who does what a failed or blocked command prints gets another result. */
import { createPrivateKey } from 'node:crypto';
import { appendFile, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { EXIT } from '../../src/base/errors.ts';
import { archive, elf, sumOf, usual } from '../engine/archive/fixtures.ts';
import { FakeCluster } from '../support/fake-cluster.ts';
import { typing } from '../support/home.ts';
import { listRows } from '../support/variants.ts';

const cluster = new FakeCluster('built', { members: ['pi1', 'pi2'] });
const { files } = cluster.hosts.pi1;
const RESTORE = `snapshot restore lab ${join(cluster.path, 'lab.db')}`;
const UPGRADE = 'upgrade lab --archive ./etcd-v3.9.2-linux-arm64.tar.gz';
const CONF = '/etc/etcd/etcd.conf';
const EXPORT = 'certs export lab --client root --out out';
const WRONG = '--ca-passphrase-file wrong';

const breakLink = (name: string) => files.set(`/etc/etcd/ssl/${name}`, { text: '', target: `.current/${name}` });
const removeState = (...paths: string[]) => Promise.all(paths.map((path) => rm(join(cluster.state.folder, path))));

async function forgetPassphrase(): Promise<void> {
  // During a rotation, the folder also has the keys of the next CAs.
  const keys = (await readdir(cluster.state.folder)).filter((name) => name.endsWith('ca-key.pem'));
  for (const key of keys) {
    const path = join(cluster.state.folder, key);
    // Node derives the key in far fewer rounds than the wizard does.
    const encryption = { cipher: 'aes-256-cbc', passphrase: 'long forgotten' };
    await writeFile(
      path,
      createPrivateKey(await readFile(path)).export({ type: 'pkcs8', format: 'pem', ...encryption }),
    );
  }
  await writeFile(join(cluster.path, 'wrong'), 'a wrong guess\n', { mode: 0o600 });
}

async function loseHostAndPassphrase(): Promise<void> {
  await writeFile(join(cluster.path, 'lab.db'), cluster.etcd.formatSnapshot());
  await forgetPassphrase();
  await cluster.lose('pi1');
  await cluster.lose('pi2');
}

async function provideArchive(): Promise<void> {
  const name = 'etcd-v3.9.2-linux-arm64';
  const bytes = await archive(usual(name, elf('arm64')));
  await writeFile(join(cluster.path, `${name}.tar.gz`), bytes);
  await appendFile(join(cluster.path, 'SHA256SUMS'), `${sumOf(bytes)}  ${name}.tar.gz\n`);
}

function configureOtherCluster(): void {
  const text = files.get(CONF)?.text.replace(/(cluster )lab\b/, '$1attic') ?? '';
  files.set(CONF, { ...files.get(CONF), text });
}

/** @returns the next steps of a command that fails */
async function readNext(line: string): Promise<string[]> {
  const { stdout, code } = await cluster.run([...line.split(' '), '--yes', '--json']);
  expect(code, stdout).not.toBe(0);
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '').error.next;
}

/** `command` fails and prints `step`. That works, and afterward so does `after`, by default the command's own plan. */
const FALLBACKS: Record<string, { fault(): unknown; command: string; step: string; after?: string }> = {
  'a key is gone behind its link': {
    fault: () => breakLink('peer-key.pem'),
    command: 'restart lab',
    step: 'replay lab',
  },
  'a CA file is gone behind its link': {
    fault: () => breakLink('ca.pem'),
    command: 'certs renew lab',
    step: 'replay lab',
  },
  'nothing is set up': {
    fault: () => cluster.wipe(),
    command: 'restart lab --accept-new-host-keys',
    step: 'replay lab',
  },
  'the host has another cluster’s configuration': {
    fault: configureOtherCluster,
    command: 'certs renew lab',
    step: 'replay lab --take-over pi1',
  },
  'a removal meets that configuration': {
    fault: configureOtherCluster,
    command: 'member remove lab pi2',
    step: 'replay lab --take-over pi1',
  },
  'there is no CSR to import for': {
    fault: () => undefined,
    command: 'certs import lab signed.pem',
    step: 'certs renew lab --all',
    after: 'plan lab',
  },
  'a client’s certificate is missing': {
    fault: () => removeState('clients/root.pem'),
    command: EXPORT,
    after: EXPORT,
    step: 'replay lab',
  },
  'a client’s certificate and the CA’s key are missing': {
    fault: () => removeState('clients/root.pem', 'ca-key.pem', 'peer-ca-key.pem'),
    command: EXPORT,
    after: EXPORT,
    step: 'certs rotate-ca lab --lost',
  },
  'a renewal’s passphrase is forgotten': {
    fault: forgetPassphrase,
    command: `certs renew lab --all ${WRONG}`,
    step: 'certs rotate-ca lab --lost',
  },
  'the passphrase is forgotten between two phases of a rotation': {
    fault: () => cluster.expectRun('certs rotate-ca lab --yes', 0, []).then(forgetPassphrase),
    command: `certs rotate-ca lab ${WRONG}`,
    step: `certs rotate-ca lab --stolen ${WRONG}`,
    after: 'plan lab',
  },
  'a restore’s passphrase is forgotten': {
    fault: loseHostAndPassphrase,
    command: `${RESTORE} ${WRONG}`,
    step: `${RESTORE} --new-ca ${WRONG}`,
    after: 'plan lab',
  },
};

const VARIANTS = [
  'the passphrase is forgotten between two phases of a rotation',
  'a restore’s passphrase is forgotten',
];

it.each(listRows(FALLBACKS, VARIANTS))(
  'the printed step helps if %s',
  async (_, { fault, command, step, after = `${command} --dry-run` }) => {
    await fault();
    expect(await readNext(command)).toContain(`etcd-wizard ${step}`);
    const stepCode = step.includes('--stolen') ? EXIT.partly : EXIT.ok;
    await cluster.expectRun(`${step} --yes`, stepCode, [], { env: { ETCD_WIZARD_CA_PASSPHRASE: 'a wrong guess' } });
    const { code, stderr } = await cluster.run(after.split(' '));
    expect([EXIT.ok, EXIT.changes], stderr).toContain(code);
  },
);

it('a restore offers a new CA after three wrong passphrases', async () => {
  await loseHostAndPassphrase();
  await cluster.expectRun(RESTORE, 1, ['Type the cluster name', '--new-ca'], typing('y', 'one', 'two', 'three', ''));
});

it('an upgrade’s plan replaces an etcd that was installed by hand', async () => {
  await provideArchive();
  files.set('/usr/local/bin/etcd', { text: 'built by hand' });
  await cluster.expectRun(`${UPGRADE} --dry-run --json`, EXIT.changes, '"id":"programs-replaced"');
});

it('a failed step without advice says what comes before the retry', async () => {
  await provideArchive();
  cluster.failures.set('pi1', 'sha256sum');
  expect((await readNext(UPGRADE))[0]).toMatch(/^Fix /);
});
