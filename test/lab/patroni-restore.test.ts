/** A snapshot from before a failover names a PostgreSQL primary that is now stale. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD, findEtcd } from '../setup/etcd.ts';
import { Lab } from './lab.ts';
import { switchOff } from './neglect.ts';
import { buildCluster, listSshCommands, runWizard } from './paste.ts';
import { Patroni, SERVICE } from './patroni.ts';

describe.skipIf((await findEtcd(DEFAULT_ETCD)) === undefined)('a restore under Patroni', () => {
  let lab: Lab;
  let patroni: Patroni;

  beforeAll(async () => {
    lab = await Lab.start({
      hosts: ['pi1', 'pi2', 'pi3', 'db1', 'db2'],
      etcd: [DEFAULT_ETCD, DEFAULT_ETCD, DEFAULT_ETCD, 'consumers', 'consumers'],
    });
    await buildCluster(lab);
    patroni = new Patroni(lab);
    await patroni.connect();
  }, 300_000);
  afterAll(async () => {
    await patroni?.stop();
    await lab?.stop();
  });

  it('keeps the latest primary and all of its rows', async () => {
    const restore = await patroni.saveSnapshot();
    const stale = await patroni.failOver();
    const keys = `${restore.replace('restore', 'restore-keys')} --prefix / --without-lease --dry-run --json`;
    const { plan } = JSON.parse(await runWizard(lab, keys, 2));
    expect(plan.findings).toContainEqual(expect.objectContaining({ id: 'stale-keys' }));
    expect(JSON.stringify(plan.actions)).not.toContain('/leader');

    await patroni.loseEtcd();
    await stale.sh(`systemctl start ${SERVICE}`);
    const printed = await runWizard(lab, restore);
    await patroni.expectAllRows();
    expect((await patroni.findHost('primary')).name).not.toBe(stale.name);
    expect(printed).toContain('latest primary');
    expect(listSshCommands(printed)).toEqual([]);
  }, 400_000);

  it('keeps them through a rescue from a member that missed a failover', async () => {
    const [survivor, ...lost] = [lab.host(0), lab.host(1), lab.host(2)];
    await survivor.sh('systemctl stop etcd');
    const stale = await patroni.failOver();
    await patroni.loseQuorum(() => Promise.all(lost.map(switchOff)));
    await stale.sh(`systemctl start ${SERVICE}`);

    const printed = await runWizard(lab, 'rescue homelab --without pi2 --without pi3 --yes');
    await patroni.expectAllRows();
    expect((await patroni.findHost('primary')).name).not.toBe(stale.name);
    expect(printed).toContain('latest primary');
  }, 400_000);
});
