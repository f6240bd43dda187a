/** `npm run bench [-- PART…]`: prints the results. A run of `timed` or `width` also updates docs/benchmarks.md. */

import { mkdtemp, rm } from 'node:fs/promises';
import { cpus, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { labObstacle } from '../scripts/prerequisites.mjs';
import { CLI } from '../test/lab/cli.ts';
import { must } from '../test/setup/process.ts';
import { clients } from './clients.ts';
import { explain } from './explain.ts';
import { firstEvening } from './first-evening.ts';
import { homeScreen } from './home-screen.ts';
import { manyHosts } from './many-hosts.ts';
import { defaultPath, newCluster } from './new-cluster.ts';
import { writeSection } from './page.ts';
import { healthPane } from './pane.ts';
import { formatTable, type Row, table } from './report.ts';
import { restoreKeys } from './restore-keys.ts';
import { runningCluster } from './running-cluster.ts';
import { slips } from './slips.ts';
import { ctrlC } from './width/ctrl-c.ts';
import { keyBrowser } from './width/key-browser.ts';
import { openScreens } from './width/open-screens.ts';
import { outageOfOne, outageOfRescue, outageOfThree } from './width/outage.ts';
import { readers } from './width/readers.ts';
import { renewal } from './width/renewal.ts';
import { snapshots } from './width/snapshots.ts';
import { upkeep } from './width/upkeep.ts';
import { withoutProfile } from './without-profile.ts';

type Section = 'speed' | 'pi' | 'width';

interface Part {
  /** The section of docs/benchmarks.md that gets its rows. Without one, the part writes its own or none. */
  section?: Section;
  needsLab?: boolean;
  measure(folder: string): Promise<Row[]>;
}

const PI = { isPiLike: true };
const PARTS: Record<string, Part> = {
  archive: { section: 'speed', needsLab: true, measure: () => defaultPath(7) },
  cluster: { section: 'speed', needsLab: true, measure: () => newCluster(15) },
  running: { section: 'speed', needsLab: true, measure: () => runningCluster(15) },
  'no-profile': { section: 'speed', needsLab: true, measure: () => withoutProfile(15) },
  hosts: { section: 'speed', needsLab: true, measure: () => manyHosts(7) },
  frame: { section: 'speed', measure: (folder) => homeScreen(21, folder) },
  pane: { section: 'speed', needsLab: true, measure: () => healthPane(120) },
  evening: { section: 'speed', needsLab: true, measure: firstEvening },
  explain: { section: 'speed', measure: (folder) => explain(11, folder) },
  'restore-keys': { section: 'speed', measure: restoreKeys },
  'pi-archive': { section: 'pi', needsLab: true, measure: () => defaultPath(15, PI) },
  pi: {
    section: 'pi',
    needsLab: true,
    measure: async () => [...(await newCluster(5, PI)), ...(await runningCluster(5, PI))],
  },
  readers: { section: 'width', measure: readers },
  'ctrl-c': { section: 'width', measure: ctrlC },
  upkeep: { section: 'width', needsLab: true, measure: () => upkeep(30) },
  renewal: { section: 'width', needsLab: true, measure: () => renewal(3) },
  'key-browser': { section: 'width', needsLab: true, measure: () => keyBrowser(5, 100_000) },
  snapshots: { section: 'width', needsLab: true, measure: snapshots },
  'outage-three': { section: 'width', needsLab: true, measure: outageOfThree },
  'outage-one': { section: 'width', needsLab: true, measure: outageOfOne },
  'outage-rescue': { section: 'width', needsLab: true, measure: outageOfRescue },
  clients: { measure: clients },
  slips: { measure: slips },
  heap: { section: 'width', needsLab: true, measure: openScreens },
};

async function measurePart({ needsLab, measure }: Part): Promise<Row[]> {
  const obstacle = needsLab ? labObstacle() : undefined;
  if (obstacle !== undefined) throw new Error(obstacle);
  const folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-bench-'));
  return measure(folder).finally(() => rm(folder, { recursive: true }));
}

async function describeRun(): Promise<string> {
  const version = (await must(process.execPath, [CLI, '--version'])).trim();
  const machine = `${cpus().length} × ${cpus()[0]?.model.trim()}, ${(totalmem() / 2 ** 30).toFixed(0)} GiB`;
  return `Version ${version}, measured on ${new Date().toISOString().slice(0, 10)} with Node ${process.versions.node} on ${machine}.`;
}

/** The README's table: the medians of what was measured with both controllers. */
function summarize({ speed, pi }: Record<'speed' | 'pi', Row[]>): string {
  const getMedian = (row?: Row) => row?.measured.replace(/ \(.*/, '') ?? '';
  const rows = pi
    .filter(({ what }) => what.startsWith('**'))
    .map((row) => [
      row.what.replaceAll('**', ''),
      getMedian(speed.find(({ what }) => what === row.what)),
      getMedian(row),
    ]);
  return formatTable(['', 'from a server', 'from a Pi-like controller'], rows);
}

const listParts = (...sections: Section[]): string[] =>
  Object.entries(PARTS).flatMap(([name, { section }]) => (section && sections.includes(section) ? name : []));
const GROUPS: Record<string, string[]> = { timed: listParts('speed', 'pi'), width: listParts('width') };
const asked = process.argv.slice(2).flatMap((name) => GROUPS[name] ?? name);
const unknown = asked.filter((name) => !(name in PARTS));
if (unknown.length > 0) {
  console.error(
    `Unknown part: ${unknown.join(', ')}. The parts are ${Object.keys({ ...PARTS, ...GROUPS }).join(', ')}.`,
  );
  process.exit(64);
}
const sections: Record<Section, Row[]> = { speed: [], pi: [], width: [] };
const measured = new Set<string>();
let hasFailed = false;
for (const [name, part] of Object.entries(PARTS)) {
  if (asked.length > 0 && !asked.includes(name)) continue;
  console.log(`\n${name}\n`);
  try {
    const rows = await measurePart(part);
    console.log(table(rows));
    if (part.section) sections[part.section].push(...rows.filter((row) => !row.comparesReleases));
    measured.add(name);
  } catch (error) {
    console.log(`Not measured: ${error instanceof Error ? error.message : error}`);
    hasFailed = true;
  }
}
const isComplete = (...wanted: Section[]): boolean => listParts(...wanted).every((name) => measured.has(name));
if (isComplete('speed', 'pi')) {
  await writeSection('speed', `${await describeRun()}\n\n${table(sections.speed)}`);
  await writeSection('pi', table(sections.pi));
  await writeSection('figures', summarize(sections), 'README.md');
}
if (isComplete('width')) await writeSection('width', `${await describeRun()}\n\n${table(sections.width)}`);
process.exit(hasFailed ? 1 : 0);
