/** PostgreSQL through the life of its etcd, with only the commands that the wizard prints. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD, findEtcd } from '../setup/etcd.ts';
import { Lab } from './lab.ts';
import { buildCluster, listSshCommands, pasteAll, runWizard } from './paste.ts';
import { Patroni, SERVICE } from './patroni.ts';

const MEMBERS = ['pi1', 'pi2', 'pi3', 'pi4'];

describe.skipIf((await findEtcd(DEFAULT_ETCD)) === undefined).each([
  { nodes: ['db1', 'db2'], isSynchronous: false },
  { nodes: ['db1', 'db2', 'db3'], isSynchronous: true },
])('Patroni on $nodes, synchronous: $isSynchronous', { timeout: 400_000 }, ({ nodes, isSynchronous }) => {
  let lab: Lab;
  let patroni: Patroni;

  beforeAll(async () => {
    const hosts = [...MEMBERS, ...nodes];
    lab = await Lab.start({ hosts, etcd: hosts.map((name) => (nodes.includes(name) ? 'consumers' : DEFAULT_ETCD)) });
    await buildCluster(lab);
    patroni = new Patroni(lab);
    await patroni.backportRetry();
    await patroni.connect({ isSynchronous });
  }, 300_000);
  afterAll(async () => {
    await patroni?.stop();
    await lab?.stop();
  });

  it('has no failover during a CA rotation and a member replacement', async () => {
    const term = await patroni.readTerm();
    expect(listSshCommands(await runWizard(lab, 'certs rotate-ca homelab --all-phases --yes'))).toEqual([]);
    await pasteAll(
      lab,
      await runWizard(lab, `member replace homelab pi3 --name pi4 --address ${lab.host(3).address} --yes`),
    );
    await patroni.expectAllRows();
    await patroni.expectTerm(term);
  });

  it('loses no row in a restore from before a failover', async () => {
    const restore = await patroni.saveSnapshot();
    const stale = await patroni.failOver();
    await patroni.loseEtcd();
    await stale.sh(`systemctl start ${SERVICE}`);
    await runWizard(lab, restore);
    await patroni.expectAllRows();
  });

  it('is stopped for a restore if the latest primary is down, and that one is started first', async () => {
    if (isSynchronous) await patroni.findHost('sync');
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
});
