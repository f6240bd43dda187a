/** Who a repaired client becomes, and where its files go. A real etcdctl judges, as the client's own account. */
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { sleep } from '../setup/process.ts';
import { HandBuiltCluster } from './hand-built/cluster.ts';
import { LAYOUTS } from './hand-built/layouts.ts';
import type { Pair } from './hand-built/pki.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { pasteCommand, runWizard } from './paste.ts';
import { Screen } from './screen.ts';

const SCRIPT = '/home/app/backup.sh';
const [CA, CERTIFICATE, KEY] = ['/home/app/ca.pem', '/home/app/client.pem', '/home/app/client-key.pem'];

let lab: Lab;
let host: Host;

async function startLab(): Promise<void> {
  lab = await Lab.start({ hosts: ['pi1', 'db1'], etcd: '3.5' });
  host = lab.host(1);
  await host.sh('useradd -m app && useradd -m bob');
}

async function writeScript(flags: string, account = 'app'): Promise<void> {
  const command = `etcdctl --endpoints=https://${lab.host(0).address}:2379 ${flags} --command-timeout=3s get kept\n`;
  await host.write(`/home/${account}/backup.sh`, command, { owner: `${account}:${account}`, mode: 0o755 });
}

async function writeClient(ca: string, { certificate, key }: Pair): Promise<void> {
  await host.write(CA, ca, { owner: 'app:app' });
  await host.write(CERTIFICATE, certificate, { owner: 'app:app' });
  await host.write(KEY, key, { owner: 'app:app', mode: 0o600 });
  await writeScript(`--cacert=${CA} --cert=${CERTIFICATE} --key=${KEY}`);
}

const works = async (account = 'app') => (await host.exec(`su - ${account} -c 'sh backup.sh'`)).code === 0;
const formatFix = (script = SCRIPT) => `doctor --client ${script} --ssh pi@${host.address} --fix`;
const findCommand = (output: string) => /To agree:\s+etcd-wizard (.*)/.exec(output)?.[1];

describe('the repair of a hand-built cluster’s client', { timeout: 300_000 }, () => {
  let cluster: HandBuiltCluster;
  let fix: string;
  beforeAll(async () => {
    await startLab();
    await LAYOUTS.flags.prepare(lab.host(0));
    cluster = new HandBuiltCluster(lab, LAYOUTS.flags, { caKey: 'hosts', members: 1 });
    await cluster.build();
    fix = `${formatFix()} --member pi@${lab.host(0).address}`;
  }, 300_000);
  afterAll(async () => await lab?.stop());
  beforeEach(() => host.sh('rm -rf /etc/etcd-clients /home/app/*'));

  async function writeStagingClient(): Promise<void> {
    const staging = await cluster.issue({ name: 'staging-ca' });
    await writeClient(
      staging.certificate,
      await cluster.issue({ name: 'root', signer: staging, usages: 'clientAuth' }),
    );
  }

  it('leaves staging’s root alone with --yes, admits it with the printed command, and is undone', async () => {
    await writeStagingClient();
    const before = await host.tree('/home/app');
    const command = findCommand(await runWizard(lab, `${fix} --yes`, 5));
    expect(await host.tree('/home/app', '/etc/etcd-clients')).toBe(before);

    const script = await host.read(SCRIPT);
    await pasteCommand(lab, `$EW ${command}`);
    expect(await works()).toBe(true);
    expect(await host.sh('stat -c %U:%a /etc/etcd-clients /etc/etcd-clients/* /etc/etcd-clients/*/*key.pem')).toMatch(
      /^root:755\nroot:755\napp:600/,
    );
    await runWizard(lab, 'doctor --undo --yes');
    expect(await host.read(SCRIPT)).toBe(script);
    expect(await host.sh('find /etc/etcd-clients -type f')).toBe('');
  });

  it('offers a member’s login, and asks about the identity if that is declined', async () => {
    const expired = await cluster.issue({ name: 'app', signer: cluster.signer, usages: 'clientAuth', isExpired: true });
    await writeClient(cluster.root.certificate, expired);
    const screen = await Screen.shell(lab.controller);
    onTestFinished(() => screen.close());
    await screen.type(`$EW ${formatFix()} --ca-key tls/etcd-ca.secret`);
    await screen.shows(/Log in to pi@/, 60_000);
    await screen.type('n');
    await screen.shows(/Let etcdctl connect as "app"\?/, 60_000);
    await screen.type('n');
    await screen.shows(/To agree/, 60_000);
    expect(await works()).toBe(false);

    await runWizard(lab, `${fix} --yes`);
    expect(await works()).toBe(true);
    expect(await host.sh(`stat -c %U ${CERTIFICATE} ${SCRIPT}`)).toMatch(/^app\napp/);
  });

  it.each([
    ['three files', 'chmod 600 *'],
    ['a folder and the files in it', 'chmod 600 * && chmod 700 .'],
  ])('opens %s that only root can read in one run, and is undone', async (_what, close) => {
    const folder = '/etc/app-tls';
    onTestFinished(async () => void (await host.sh(`rm -r ${folder}`)));
    const { certificate, key } = await cluster.issue({ name: 'app', signer: cluster.signer, usages: 'clientAuth' });
    for (const [name, text] of Object.entries({ ca: cluster.root.certificate, certificate, key }))
      await host.write(`${folder}/${name}.pem`, text);
    await host.sh(`cd ${folder} && ${close}`);
    const script = '/usr/local/bin/job.sh';
    const files = `--cacert=${folder}/ca.pem --cert=${folder}/certificate.pem --key=${folder}/key.pem`;
    await host.write(script, `sudo -u app etcdctl --endpoints=https://${lab.host(0).address}:2379 ${files} get kept\n`);
    const listAccess = () => host.sh(`stat -c '%U:%G:%a %n' ${folder} ${folder}/*`);
    const before = await listAccess();

    const output = await runWizard(lab, `${formatFix(script)} --yes`, 5);
    const command = findCommand(output);
    expect(command, output).toBeDefined();
    expect(await listAccess()).toBe(before);
    await pasteCommand(lab, `$EW ${command}`);
    expect(await host.exec(`sh ${script}`)).toMatchObject({ code: 0 });
    await runWizard(lab, 'doctor --undo --yes');
    expect(await listAccess()).toBe(before);
  });

  it('does not write through a link that the account plants while the plan is shown', async () => {
    await writeScript('');
    // A copy passes the check that the file is still the one that was read.
    await host.sh(`cp ${SCRIPT} /etc/decoy && chmod 644 /etc/decoy`);
    const decoy = await host.read('/etc/decoy');
    const screen = await Screen.shell(lab.controller);
    onTestFinished(() => screen.close());
    await screen.type(`$EW ${fix}; echo "status $?"`);
    await screen.shows(/Repair the client\?/, 60_000);
    await host.sh(`su app -c 'ln -sf /etc/decoy ${SCRIPT}'`);
    await sleep(500);
    await screen.type('y');
    await screen.shows(/status \d/, 120_000);
    expect(await screen.text()).toMatch(/status 5/);
    expect(await host.read('/etc/decoy')).toBe(decoy);
  });

  it('says that a new name has no permissions, and works after the printed commands', async () => {
    const administer = async (command: string) =>
      expect(await cluster.etcdctl(lab.host(0), command)).toMatchObject({ code: 0 });
    for (const command of [
      'user add root --no-password',
      'user grant-role root root',
      'auth enable',
      'role add reader',
    ])
      await administer(command);
    await administer('role grant-permission reader read kept');
    await writeScript('');
    const output = await runWizard(lab, `${fix} --yes`, 5);
    expect(await works()).toBe(false);

    for (const [, command = ''] of output.matchAll(/ etcdctl (user .*)$/gm))
      await administer(command.replace('<role>', 'reader'));
    expect(await works()).toBe(true);
    await runWizard(lab, `${fix} --yes`);
  });
});

describe('the repair of a saved cluster’s client', { timeout: 300_000 }, () => {
  beforeAll(async () => {
    await startLab();
    const { name, address } = lab.host(0);
    const profile = await lab.controller.profile({ hosts: [{ name, address, ssh: { user: 'pi' } }] });
    await runWizard(lab, `profile import ${profile} --yes`);
    await runWizard(lab, 'replay homelab --yes');
  }, 300_000);
  afterAll(async () => await lab?.stop());

  it('gives a script a client of its own, and asks before another account’s script shares it', async () => {
    await writeScript('');
    await runWizard(lab, `${formatFix()} --yes`);
    expect(await works()).toBe(true);
    expect(await host.sh('openssl x509 -noout -subject -in /etc/etcd-clients/*/client.pem')).not.toMatch(/root/);

    await writeScript('', 'bob');
    const command = findCommand(await runWizard(lab, `${formatFix('/home/bob/backup.sh')} --yes`, 5));
    expect(await works('bob')).toBe(false);
    await pasteCommand(lab, `$EW ${command}`);
    expect([await works('app'), await works('bob')]).toEqual([true, true]);
  });
});
