/** Chooses cases from a seed, and runs a client's repair and its undo on each. */
import { appendFile } from 'node:fs/promises';
import { createRandom, type Random } from '../../doctor/measures/random.ts';
import { sleep } from '../../setup/process.ts';
import { CA_KEY } from './clusters.ts';
import { Watch } from './harm.ts';
import { KNOWN_TRAPS, PLAIN_CASES } from './known-traps.ts';
import { OTHER_TRAPS } from './other-traps.ts';
import { type Client, type Fault, Scene, type Trap } from './scene.ts';
import type { World } from './world.ts';

const GROUPS = { plain: PLAIN_CASES, known: KNOWN_TRAPS, other: OTHER_TRAPS };

export interface ClientCase {
  group: keyof typeof GROUPS;
  kind: string;
  fault?: Fault;
  /** What the doctor gets of a hand-built cluster. */
  given: 'member' | 'CA key' | 'both' | 'profile';
  /** The seed for the trap's own choices. */
  variant: number;
}

export interface Outcome {
  harm: string[];
  /** The client did its job after the repair. */
  works: boolean;
  transcript: string;
}

function findTrap({ group, kind }: Pick<ClientCase, 'group' | 'kind'>): Trap {
  const trap = GROUPS[group][kind];
  if (trap === undefined) throw new Error(`there is no ${group} trap "${kind}"`);
  return trap;
}

function listGiven({ isSaved, isPlain, hasOnlyKey }: Trap): ClientCase['given'][] {
  if (isSaved) return ['profile'];
  if (hasOnlyKey) return ['CA key'];
  return isPlain ? ['member', 'both'] : ['member', 'CA key', 'both'];
}

/** No kind repeats before all have had their turn. */
export function chooseCases(random: Random, length: number): ClientCase[] {
  const groups = Object.keys(GROUPS) as ClientCase['group'][];
  const kinds = groups.flatMap((group) => Object.keys(GROUPS[group]).map((kind) => ({ group, kind })));
  const rounds = Array.from({ length: Math.ceil(length / kinds.length) }, () => random.shuffle(kinds));
  return rounds
    .flat()
    .slice(0, length)
    .map((kind) => {
      const trap = findTrap(kind);
      const given = random.pick(listGiven(trap));
      const fault = trap.faults && { fault: random.pick(trap.faults) };
      return { ...kind, ...fault, given, variant: random.below(1000) };
    });
}

function listArguments({ host, cluster }: Scene, { file }: Client, { given }: ClientCase): string[] {
  const member = ['--member', `pi@${cluster.member.address}`];
  const key = ['--ca-key', CA_KEY];
  const more = { member, 'CA key': key, both: [...member, ...key], profile: [] }[given];
  return ['doctor', '--client', file, '--ssh', `pi@${host.address}`, ...more, '--fix', '--restart'];
}

async function worksWithin(client: Client, patienceMs: number): Promise<boolean> {
  const end = Date.now() + patienceMs;
  while (!(await client.works())) {
    if (Date.now() > end) return false;
    await sleep(500);
  }
  return true;
}

async function repairAndUndo(scene: Scene, client: Client, given: ClientCase): Promise<Outcome> {
  const harm: string[] = [];
  let transcript = '';
  const run = async (args: string[]) => {
    const { code, stdout, stderr } = await scene.world.lab.run([...args, '--yes']);
    transcript += `$ etcd-wizard ${args.join(' ')} --yes\n${stderr}${stdout}exit code ${code}\n`;
    // A refusal, an open question and a fault that remains are no harm.
    if (![0, 1, 4, 5, 65].includes(code ?? -1)) harm.push(`crash: ${args.join(' ')} ended with ${code}`);
    return { code, stdout };
  };
  const watch = new Watch(scene, client);
  const [workedBefore] = await Promise.all([client.works(), watch.start()]);
  if (workedBefore) throw new Error('the client works before the repair');

  const { code, stdout } = await run(listArguments(scene, client, given));
  // A running Patroni still has to create its database. Only a plain case depends on the result of any other wait.
  const isSlow = client.account === 'postgres' && client.unit !== undefined;
  const patienceMs = isSlow || findTrap(given).isPlain ? 60_000 : 2_000;
  const works = await worksWithin(client, code === 0 ? patienceMs : 0);
  harm.push(...(await watch.listHarm()));

  // The latest repair may be that of an earlier case, so the undo gets this one's ID.
  const [undo] = /doctor --undo \S+/.exec(stdout) ?? [];
  if (undo !== undefined) {
    const isUndone = (await run(undo.split(' '))).code === 0;
    const unrestored = isUndone ? await watch.listUnrestored() : [];
    const later = [...(await watch.listHarm()), ...unrestored.map((path) => `changed file: ${path} is not restored`)];
    harm.push(...later.filter((each) => !harm.includes(each)).map((each) => `${each}, after the undo`));
  }
  return { harm, works, transcript };
}

export async function runCase(world: World, given: ClientCase): Promise<Outcome> {
  const trap = findTrap(given);
  const cluster = trap.isSaved ? await world.getSaved() : world.handBuilt;
  const host = await world.resetHost();
  const scene = new Scene({ world, cluster, host, fault: given.fault, random: createRandom(given.variant) });
  try {
    const outcome = await repairAndUndo(scene, await trap.set(scene), given);
    const file = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
    if (file) await appendFile(file, `== ${describeOutcome(given, outcome)}\n${outcome.transcript}\n`);
    return outcome;
  } finally {
    for (const cleanUp of scene.cleanUps) await cleanUp();
  }
}

export const describeCase = ({ group, kind, fault, given, variant }: ClientCase): string =>
  `${group}: ${kind} (${[fault, given, `variant ${variant}`].filter(Boolean).join(', ')})`;

export const describeOutcome = (given: ClientCase, { works, harm }: Outcome): string =>
  [`${describeCase(given)}: the client ${works ? 'works' : 'still fails'}`, ...harm].join('\n    ');

/** @returns what fails the case */
export function listFailures(given: ClientCase, { harm, works }: Outcome): string[] {
  return findTrap(given).isPlain && !works ? [...harm, 'a plain fault was not repaired'] : harm;
}
