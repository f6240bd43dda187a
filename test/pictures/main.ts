/** The README's pictures: `npm run pictures`. Real frames of a real run on the lab's hosts, from the first key to a fault that the doctor names. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { labObstacle } from '../../scripts/prerequisites.mjs';
import { Lab } from '../lab/lab.ts';
import { Screen } from '../lab/screen.ts';
import { sleep } from '../setup/process.ts';
import { svg } from './svg.ts';

const folder = fileURLToPath(new URL('../../docs/pictures', import.meta.url));

/** Taken in this order; the README's words for those who do not see them. */
const TITLES = {
  wizard: 'A question of the wizard: what each answer means for failure, as a picture and in words',
  hosts: 'The hosts of a new cluster, with what was found on each as it was typed',
  names: 'Every name and address in each certificate before anything is issued, and one that may be missing',
  plan: 'The plan: every change on every host, and nothing done yet',
  progress: 'A cluster coming up: a host a row, a step a column, the share done',
  dashboard: 'The dashboard: members, latency, recent events, certificates, backups and alerts',
  health: 'The live health pane: three members, roles, latency, certificates',
  member: 'Everything known of one member, with a graph of its latency',
  home: 'The home screen: what can be done, and the saved cluster with how it is',
  fault: 'The health pane says that a member is down, and offers to diagnose',
  doctor: 'The doctor names the cause: a certificate that does not cover the address that is dialled',
} as const;

const obstacle = labObstacle();
if (obstacle !== undefined) throw new Error(`pictures are taken of real hosts: ${obstacle}`);
await mkdir(folder, { recursive: true });
const lab = await Lab.start({ hosts: 3 });
const screen = await Screen.shell(lab.controller, { env: { FORCE_COLOR: '1' } });

async function take(name: keyof typeof TITLES): Promise<void> {
  await writeFile(join(folder, `${name}.svg`), svg(await screen.styled(), TITLES[name]));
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
  await screen.shows(/Which CA signs the certificates/);
  await screen.press('n');
  await next(/pi2 also has/, 'names');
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
  // Another network that the wizard remarks on.
  await lab.hosts[1]?.sh('ip addr add 192.168.1.7/24 dev eth0');
  await screen.type('clear; $EW');
  await answer();
  await screen.shows(/[3-9]\d %/);
  await take('progress');
  await next(/✓ \S+ is healthy: /);
  await screen.shows(/● healthy/);
  await sleep(9000);
  await take('health');
  await screen.press('Enter');
  await screen.shows(/1 of 3/);
  await take('member');
  await screen.press('Escape');
  await screen.shows(/esc home/);
  // Two Esc that follow each other at once are one.
  await sleep(500);
  await screen.press('Escape');
  await screen.shows(/❯ homelab +● healthy/);
  await take('home');
  await breakOne();
  await screen.press('h');
  await screen.shows(/pi3 +✗ down[\s\S]*d diagnose/, 60_000);
  await sleep(5000);
  await take('fault');
  await screen.press('d');
  await screen.shows(/press e[\s\S]*esc back/, 60_000);
  await take('doctor');
} finally {
  await screen.close();
  await lab.stop();
}
