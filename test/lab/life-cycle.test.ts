/**
 * Features in combination: a seed draws a sequence of operations, faults and outside events, and the same invariants are checked after each step.
 * ETCD_WIZARD_TEST_STEPS=12 draws that many steps from a new seed and prints it; ETCD_WIZARD_TEST_SEED repeats a seed.
 * A seed repeats the operations and the faults, but not the exact timing of a fault.
 *
 * The invariants: no acknowledged write is missing, `plan` has nothing to do, `health` passes, `doctor` finds nothing, every
 * member rejects revoked clients, no member starts empty under an ID that has voted, and all members come back when they are
 * restarted at once. After a fault, the test continues with the command that the wizard prints.
 */

import { afterAll, expect, it } from 'vitest';
import { chooseSeed, createRandom } from '../doctor/measures/random.ts';
import { Cluster } from './life-cycle/cluster.ts';
import { EVENTS } from './life-cycle/events.ts';
import { type Fault, runWithFault, runWithOutage } from './life-cycle/faults.ts';
import { expectInvariants, expectRestartAtOnce } from './life-cycle/invariants.ts';
import { setUpOldComputer } from './life-cycle/old-computer.ts';
import { exportPack, FEATURES, STEPS, type StepContext } from './life-cycle/steps.ts';

const asked = Number(process.env.ETCD_WIZARD_TEST_STEPS ?? 0);
const seed = chooseSeed(asked > 0);
const random = createRandom(seed);
// The short run always has every feature on, and ends with the step that depends on all of them.
const features = (['users', 'alerts', 'copies'] as const).filter(() => asked === 0 || random.below(3) > 0);
const drawn = Array.from({ length: asked || 2 }, () => random.pick(Object.keys(STEPS)));
const steps = asked > 0 ? drawn : [...drawn, 'fire'];
const events = asked > 0 ? steps.map(() => random.pick(Object.keys(EVENTS))) : ['package', 'cable', 'dhcp'];
const install = asked > 0 && random.below(3) === 0 ? 'package' : 'archive';
// Most other lab tests use OpenSSH.
const hasDropbear = asked === 0 || seed % 2 === 0;
// Not from `random`, so that a seed keeps its steps. Neighboring seeds share a CA, and differ in the SSH server.
const CAS = ['self-signed', 'vault', 'direct', 'intermediate'] as const;
const ca = CAS[Math.floor(seed / 2) % CAS.length] ?? CAS[0];

let cluster: Cluster;
afterAll(() => cluster?.stop());

/** Two of three commands meet a fault. */
function drawFault(): Fault | undefined {
  const kind = random.pick(['none', 'kill', 'power']);
  const after = 1 + random.below(random.pick([3, 12]));
  const host = random.pick(cluster.members);
  return kind === 'none' ? undefined : { after, ...(kind === 'power' && { host }) };
}

// With draws of its own, like the old computer below.
const outageRandom = createRandom(seed + 2);

/** In a random run, half of the commands that add or remove members lose all etcds after their plan. */
function runCommand(args: readonly string[], fault: Fault | undefined): Promise<string> {
  const changesMembers = args[0] === 'member' && args[1] !== 'update';
  const hasOutage = asked > 0 && changesMembers && outageRandom.below(2) === 0;
  return hasOutage ? runWithOutage(cluster, args) : runWithFault(cluster, args, fault);
}

it(
  `keeps its data and its promises through ${steps.join(', ')} (seed ${seed}, ${ca} CA)`,
  async () => {
    const begun = Date.now();
    const log = (text: string) =>
      asked > 0 && process.stderr.write(`seed ${seed}, ${Math.round((Date.now() - begun) / 1000)} s: ${text}\n`);
    cluster = await Cluster.start(install, hasDropbear, ca);
    const createContext = (draw: () => Fault | undefined): StepContext => ({
      cluster,
      random,
      change: async (...args) => void log(`${args.join(' ')}: ${await runCommand(args, draw())}`),
    });
    await cluster.run('replay', 'homelab', '--yes');
    await exportPack(cluster);
    // With draws of its own, a seed has the same steps with and without it.
    const oldRandom = createRandom(seed + 1);
    const runOldComputer = await setUpOldComputer(cluster, oldRandom);
    for (const feature of features) await FEATURES[feature](createContext(() => undefined));
    await exportPack(cluster);
    log(await runOldComputer());
    await expectInvariants(cluster);
    for (const [index, step] of steps.entries()) {
      const event = events[index] ?? '';
      log(`── ${event}, then ${step} (${install})`);
      cluster.startWriting();
      await EVENTS[event]?.(createContext(drawFault));
      // The pack has the profile, with the hosts' addresses.
      if (event === 'dhcp' || event === 'cable') await exportPack(cluster);
      await STEPS[step]?.(createContext(drawFault));
      // The settings for the new version stay pending through operations that change nothing else.
      if (event === 'package') await cluster.run('replay', 'homelab', '--yes');
      if (oldRandom.below(3) > 0) log(await runOldComputer());
      // As a user does whom the wizard tells so. A later fire fails if it did not.
      if ((await expectInvariants(cluster)).isPackOutdated) await exportPack(cluster);
      if (asked > 0 || index === steps.length - 1) await expectRestartAtOnce(cluster);
    }
    expect(cluster.acknowledged.length).toBeGreaterThan(steps.length);
    log(`passed, with ${cluster.acknowledged.length} acknowledged writes`);
  },
  (3 + 5 * steps.length) * 60_000,
);
