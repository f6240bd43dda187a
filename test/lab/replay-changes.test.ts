/** Edits of a running cluster's profile, and changes that it does not know about. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { RECORD_FILE } from '../../src/plan/applied/record.ts';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { DEFAULT_ETCD, findEtcd } from '../setup/etcd.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { buildCluster, runWizard } from './paste.ts';
import { findRelease, VERSION_1_1 } from './releases.ts';

const PROFILE = '.config/etcd-wizard/profiles/homelab.yaml';
const BACKUPS = '/var/backups/etcd-snapshots/homelab';
const TIMER = 'etcd-wizard-snapshot.timer';
const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };

describe.skipIf((await findEtcd(DEFAULT_ETCD)) === undefined)('a changed profile', { timeout: 180_000 }, () => {
  let lab: Lab;
  const plan = async (code: number) => JSON.parse(await runWizard(lab, 'plan homelab --json', code));
  const replay = async () => {
    await runWizard(lab, 'replay homelab --yes');
    await plan(0);
  };
  const readProfile = async ({ home } = lab.controller): Promise<ProfileFile> =>
    parse(await readFile(join(home, PROFILE), 'utf8'));
  const edit = async (fields: Partial<ProfileFile>) => {
    const old = await readProfile();
    const edited = { ...old, ...fields, etcd: { ...old.etcd, ...fields.etcd } };
    await writeFile(join(lab.controller.home, PROFILE), stringify(edited));
  };
  const countBackups = async () => Number(await lab.host(0).sh(`ls ${BACKUPS}/*.db | wc -l`));

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: DEFAULT_ETCD });
    await buildCluster(lab, {
      snapshots: { keep: 30 },
      certificates: { validityDays: 500, clients: [{ commonName: 'root' }, { commonName: 'laptop' }] },
    });
  }, 300_000);
  afterAll(() => lab?.stop());

  it('is recorded for root alone, and can be recovered from there', async () => {
    expect((await lab.host(1).sh(`stat -c '%a %U' ${RECORD_FILE}`)).trim()).toBe('600 root');
    const other = await lab.newController('other');
    const result = await other.run(['profile', 'recover', `pat@${lab.host(0).address}`, '--yes'], { env });
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    const { certificates, snapshots } = await readProfile();
    expect(await readProfile(other)).toMatchObject({ certificates, snapshots });
  });

  it('counts the backups that it deletes, and a fix leaves them alone', async () => {
    const copy = 'cp -p "$1" "$(echo "$1" | sed "s/-20[0-9][0-9]/-$year/")"';
    for (const host of lab.hosts)
      await host.sh(`set -- ${BACKUPS}/*.db; for year in $(seq 2001 2011); do ${copy}; done`);
    await edit({ snapshots: {} });
    expect((await plan(2)).changes).toEqual([
      { field: 'snapshots.keep', from: 30, to: 7, loss: expect.stringContaining('deletes 5 backups') },
    ]);
    await lab.host(0).sh('systemctl stop etcd');
    await runWizard(lab, 'doctor homelab --fix --yes');
    expect(await countBackups()).toBe(12);
    await replay();
    expect(await countBackups()).toBe(7);
  });

  it('starts a stopped timer', async () => {
    await lab.host(1).sh(`systemctl stop ${TIMER}`);
    await plan(2);
    await replay();
    expect(await lab.host(1).exec(`systemctl is-active ${TIMER}`)).toMatchObject({ code: 0 });
  });

  it('works after 1.1.0 has changed the cluster without updating the record', async () => {
    const released = (await findRelease(VERSION_1_1)) ?? expect.fail('1.1.0 is not in the history');
    await edit({ snapshots: { keep: 20 }, etcd: { extraArgs: { 'snapshot-count': 9000 } } });
    const result = await lab.controller.exec(process.execPath, [released, 'replay', 'homelab', '--yes'], { env });
    expect(result, result.stdout).toMatchObject({ code: 0 });
    await edit({ snapshots: { keep: 10 } });
    expect((await plan(2)).changes).toEqual([{ field: 'snapshots.keep', from: 20, to: 10 }]);
    await replay();
  });

  it('moves to a new client port one member at a time', async () => {
    await edit({ etcd: { clientPort: 2479 } });
    await replay();
    const times = ['ActiveExitTimestamp', 'ActiveEnterTimestamp'].map(
      (name) => `date +%s%3N -d "$(systemctl show etcd --timestamp=us --value -p ${name})"`,
    );
    const outages = await Promise.all(lab.hosts.map((host) => host.sh(times.join('; '))));
    const moments = outages.sort().flatMap((text) => text.trim().split('\n'));
    expect(moments).toEqual([...moments].sort());
  });

  it('is not met while a drop-in overrides it', async () => {
    const folder = '/etc/systemd/system/etcd.service.d';
    const restart = 'systemctl daemon-reload; systemctl restart etcd';
    await lab.host(2).sh(`mkdir -p ${folder}; echo ETCD_SNAPSHOT_COUNT=7000 >/etc/own.env
      printf '[Service]\\nEnvironmentFile=/etc/own.env\\n' >${folder}/own.conf; ${restart}`);
    const { findings } = await plan(2);
    await lab.host(2).sh(`rm ${folder}/own.conf; ${restart}`);
    expect(findings).toContainEqual(expect.objectContaining({ id: 'drop-in-overrides', hosts: ['pi3'] }));
    await plan(0);
  });

  it('removes a member whose line was deleted first', async () => {
    await edit({ hosts: (await readProfile()).hosts.slice(0, 2) });
    await runWizard(lab, 'member remove homelab pi3 --yes');
    await plan(0);
  });
});
