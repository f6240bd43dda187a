/** `plan` over 50 hosts against 3, where every host takes half a second to answer a command. */
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { findPrevious, previousRow } from './previous.ts';
import { alternate, factorRow, getRatio, type Row, ratioRow, timeRow } from './report.ts';
import { type Setup, withSetup } from './setup.ts';

const [FEW, MANY] = [3, 50];
const DELAY_S = 0.5;

/** Kernel limits that the containers share: every systemd holds inotify instances, and every host has all others as neighbors. */
const LIMITS = {
  '/proc/sys/fs/inotify/max_user_instances': 2048,
  '/proc/sys/net/ipv4/neigh/default/gc_thresh3': 16384,
  '/proc/sys/net/ipv4/neigh/default/gc_thresh2': 8192,
};

export async function manyHosts(runs: number): Promise<Row[]> {
  const before = new Map<string, string>();
  try {
    for (const [path, needed] of Object.entries(LIMITS)) {
      // Inside a network namespace, the neighbor limits are hidden: raise them before entering it.
      if (!existsSync(path)) continue;
      before.set(path, await readFile(path, 'utf8'));
      await writeFile(path, String(Math.max(Number(before.get(path)), needed)));
    }
    return await withSetup({ hosts: MANY }, (setup) => measure(runs, setup));
  } finally {
    for (const [path, value] of before) await writeFile(path, value);
  }
}

async function measure(runs: number, { lab, wizard, onHosts }: Setup): Promise<Row[]> {
  await Promise.all(lab.hosts.map((host) => host.sh(`sed -i '1i sleep ${DELAY_S}' /home/pi/.bashrc`)));
  const plan = (count: number, cli?: string) => async () => {
    const hosts = lab.hosts.slice(0, count).map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } }));
    const profile = await lab.controller.profile(
      { name: `hosts${count}`, hosts, snapshots: {} },
      { file: `hosts${count}.yaml` },
    );
    return wizard(['plan', profile, '--json'], 2, cli);
  };
  const { few, many, previous, fewLogins, manyLogins } = await alternate(runs, {
    few: plan(FEW),
    many: plan(MANY),
    previous: plan(MANY, await findPrevious()),
    fewLogins: () => onHosts('true', FEW),
    manyLogins: () => onHosts('true', MANY),
  });
  return [
    timeRow(`baseline: \`plan\` for ${FEW} slow hosts`, few),
    timeRow(`**\`plan\` for ${MANY} slow hosts**`, many),
    ratioRow(`… against ${FEW}`, many, few),
    ratioRow(`… for comparison, ${MANY} parallel ssh logins against ${FEW}`, manyLogins, fewLogins),
    factorRow('… its growth against theirs', getRatio(many, few) / getRatio(manyLogins, fewLogins), 1.2),
    previousRow(many, previous),
  ];
}
