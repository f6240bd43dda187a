/** The README's pictures: `npm run pictures`. Real frames of a real run on the lab's hosts, from the first key to a fault that the doctor names. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { labObstacle } from '../../scripts/prerequisites.mjs';
import { Lab } from '../lab/lab.ts';
import { serveReleases } from '../lab/mirror.ts';
import { Screen } from '../lab/screen.ts';
import { DEFAULT_ETCD } from '../setup/etcd.ts';
import { sleep } from '../setup/process.ts';
import { recordFirstEvening } from './record.ts';
import { svg } from './svg.ts';

const folder = fileURLToPath(new URL('../../docs/pictures', import.meta.url));

/** Alternative texts, in the order in which the pictures are taken. */
const TITLES = {
  hosts: 'The hosts of a new cluster, with what was found on each',
  wizard: 'The topology question, with a diagram of the hosts',
  plan: 'The plan: every change on every host, not applied yet',
  progress: 'A cluster starting: one host per row, one step per column',
  dashboard: 'The dashboard: members, latency, recent events, certificates, backups and alerts',
  home: 'The home screen with a saved cluster and its status',
  fault: 'The compact dashboard reports that a member is down',
  doctor: 'The doctor names the cause: a member is using another member’s certificate',
} as const;

const obstacle = labObstacle();
if (obstacle !== undefined) throw new Error(`pictures are taken of real hosts: ${obstacle}`);
await mkdir(folder, { recursive: true });
await writeFile(join(folder, 'first-evening.svg'), await recordFirstEvening());
console.error('docs/pictures/first-evening.svg');
const lab = await Lab.start({ hosts: 3, etcd: 'none' });
const mirror = await serveReleases(lab, DEFAULT_ETCD);
const screen = await Screen.shell(lab.controller, { env: { FORCE_COLOR: '1', ...mirror } });

async function take(name: keyof typeof TITLES, columns?: number): Promise<void> {
  await writeFile(join(folder, `${name}.svg`), svg(await screen.styled(), TITLES[name], columns));
  console.error(`docs/pictures/${name}.svg`);
}

/** Takes what stands there, and goes on to the next question. */
async function next(shows: RegExp, name?: keyof typeof TITLES): Promise<void> {
  await screen.shows(shows);
  if (name !== undefined) await take(name);
  await screen.press('Enter');
}

/** Answers every question; ends with the plan agreed to. */
async function answer(): Promise<void> {
  await next(/❯ New cluster/);
  await screen.shows(/Which hosts will run etcd/);
  await screen.paste(...lab.hosts.map(({ name, address }) => `${name}=pi@${address}`));
  await screen.shows(/pi1 .*●[\s\S]*pi2 .*●[\s\S]*pi3 .*●/);
  await next(/3 members/, 'hosts');
  await next(/on its own or inside Kubernetes/, 'wizard');
  await next(/Which CA signs the certificates/);
  await screen.shows(/Press y to apply/);
  await take('plan');
  await screen.press('y');
}

/** A member that shows another one's certificate: nobody who dials its address accepts it. */
async function breakOne(): Promise<void> {
  const [, two, three] = lab.hosts;
  if (two === undefined || three === undefined) throw new Error('three hosts are needed');
  for (const file of ['peer.pem', 'peer-key.pem']) {
    const text = await two.sh(`cat /etc/etcd/ssl/${file}`);
    await three.sh(`cat > /etc/etcd/ssl/${file}`, { input: text });
  }
  await three.sh('systemctl restart --no-block etcd');
}

try {
  await screen.type('clear; $EW');
  await answer();
  await screen.shows(/[3-9]\d %/);
  await take('progress');
  await next(/✓ \S+ is healthy: /);
  await screen.resize(110, 32);
  await screen.shows(/Recent events/);
  // Fills the latency graph.
  await sleep(120_000);
  await take('dashboard', 110);
  await screen.resize(80, 24);
  await screen.press('Escape');
  await screen.shows(/❯ homelab +● healthy/);
  await take('home');
  await breakOne();
  await screen.press('h');
  await screen.shows(/pi3 +✗ down[\s\S]*d diagnose/, 60_000);
  await sleep(5000);
  await take('fault');
  await screen.press('d');
  await screen.shows(/Press f[\s\S]*esc back/, 60_000);
  await take('doctor');
} finally {
  await screen.close();
  await lab.stop();
}
