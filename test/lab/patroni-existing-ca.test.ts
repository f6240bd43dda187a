/** Patroni under a CA that cannot sign another one, like mkcert's, and with certificate files of its own. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD, findEtcd } from '../setup/etcd.ts';
import { must } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { listSshCommands, pasteAll, runWizard } from './paste.ts';
import { Patroni, SERVICE } from './patroni.ts';

const isSkipped = (await findEtcd(DEFAULT_ETCD)) === undefined;

/** Creates `homelab` on pi1 with the default answers. */
async function createCluster(lab: Lab, consumers: string): Promise<void> {
  const { home } = lab.controller;
  const request = 'req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=mkcert -keyout ca-key.pem -out ca.pem';
  const extensions = '-addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext keyUsage=critical,keyCertSign';
  await must('openssl', `${request} ${extensions}`.split(' '), { cwd: home });
  const ca = `--ca-source existing --ca-file ${join(home, 'ca.pem')}`;
  await runWizard(
    lab,
    `new --name homelab --hosts pi1=pat@${lab.host(0).address} --consumers ${consumers} ${ca} --yes`,
  );
}

describe.skipIf(isSkipped)('Patroni with a CA of path length 0', { timeout: 400_000 }, () => {
  let lab: Lab;
  let patroni: Patroni;

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'db1', 'db2'], etcd: [DEFAULT_ETCD, 'consumers', 'consumers'] });
    patroni = new Patroni(lab);
  }, 300_000);
  afterAll(async () => {
    await patroni?.stop();
    await lab?.stop();
  });

  it('works with the default answers', async () => {
    await createCluster(lab, 'patroni');
    await patroni.connect();
    await patroni.expectAllRows();
  });

  it('keeps its rows in a restore, with its own certificate paths and the latest primary down', async () => {
    for (const host of patroni.hosts)
      await host.sh(`cp -a /etc/patroni/etcd-homelab /etc/patroni/own
        sed -i 's|/etcd-homelab/|/own/|' /etc/patroni/15-main.yml`);
    const restore = await patroni.saveSnapshot();
    const stale = await patroni.failOver();
    const latest = await patroni.findHost('primary');
    await patroni.loseEtcd();
    await latest.sh(`systemctl stop ${SERVICE}`);
    await stale.sh(`systemctl start ${SERVICE}`);
    await pasteAll(lab, await runWizard(lab, restore, 1));
    await patroni.start(await runWizard(lab, restore));
    await patroni.expectAllRows();
  });

  it('is connected again without a failover, and stopped after a disconnect', async () => {
    const term = await patroni.readTerm();
    const hosts = patroni.hosts.map(({ address }) => address).join();
    await pasteAll(lab, await runWizard(lab, `handoff patroni homelab --hosts ${hosts} --yes`));
    await patroni.expectAllRows();
    expect(await patroni.readTerm()).toBe(term);

    const primary = await patroni.findHost('primary');
    const printed = await runWizard(lab, 'handoff patroni homelab --disconnect --yes');
    expect(listSshCommands(printed)[1]).toContain(primary.address);
    await pasteAll(lab, printed);
    for (const host of patroni.hosts) expect((await host.exec(`systemctl is-active ${SERVICE}`)).code).not.toBe(0);
  });
});

describe.skipIf(isSkipped)('a cluster that requires a client name', () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1'], etcd: DEFAULT_ETCD });
    await createCluster(lab, 'etcdctl');
  }, 300_000);
  afterAll(async () => await lab?.stop());

  it('fails the check of Patroni’s settings, is still maintained, and passes once the name is removed', async () => {
    const { home } = lab.controller;
    const path = join(home, '.config/etcd-wizard/profiles/homelab.yaml');
    const profile = `${(await readFile(path, 'utf8')).replace(/^consumers:.*\n(?: .*\n)*/m, '')}consumers: [patroni]\n`;
    await writeFile(path, profile);
    await runWizard(lab, `certs export homelab --client root --out ${home}/files`);
    const files = `cacert: ${home}/files/ca.pem, cert: ${home}/files/root.pem, key: ${home}/files/root-key.pem`;
    const section = `{ host: "${lab.host(0).address}:2379", protocol: https, ${files} }`;
    await writeFile(join(home, 'patroni.yml'), `scope: db\netcd3: ${section}\n`);
    const check = `doctor --client ${home}/patroni.yml --json`;
    expect(JSON.parse(await runWizard(lab, check, 5)).findings).toMatchObject([{ id: 'client-name-not-allowed' }]);

    // Only a replay applies the edited list of consumers.
    for (const command of ['replay', 'certs renew', 'snapshot schedule'])
      expect(await runWizard(lab, `${command} homelab --yes --json`)).toContain('patroni-locked-out');
    await runWizard(lab, 'snapshot save homelab');
    await runWizard(lab, 'handoff patroni homelab --hosts pi1 --yes', 1);

    await writeFile(path, (await readFile(path, 'utf8')).replace(/client: clients\.homelab\.etcd,?/, ''));
    // The certificates keep the name until the second run.
    await runWizard(lab, 'replay homelab --yes', 4);
    await runWizard(lab, check);
    await runWizard(lab, 'replay homelab --yes');
  }, 300_000);
});
