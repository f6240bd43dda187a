/**
 * Clusters in three layouts get one or two random TLS faults, and the doctor repairs them: with its printed steps, and with `--fix`.
 * In a second family, working clusters get a trap, and neither the repair nor its undo may do harm.
 * ETCD_WIZARD_TEST_SEED chooses the cases, and LAB_CASES their number for each layout.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { chooseSeed, createRandom } from '../doctor/measures/random.ts';
import { FAULTS, type Fault, type FaultName } from './hand-built/faults.ts';
import { fix } from './hand-built/fix.ts';
import { expectNoHarm, type HarmCase, hasRevocations } from './hand-built/harm.ts';
import { LAYOUTS, type Layout } from './hand-built/layouts.ts';
import { buildBroken, type Case, repair, startLab } from './hand-built/repair.ts';
import { KNOWN_TRAPS, OTHER_TRAPS, TRAPS, type TrapName } from './hand-built/traps.ts';
import { hasKubelet } from './kubelet.ts';
import type { Lab } from './lab.ts';

const random = createRandom(chooseSeed(false));
const length = Number(process.env.LAB_CASES ?? 2);

function chooseCase({ user }: Layout): Case {
  const possible = (Object.entries(FAULTS) as [FaultName, Fault][]).filter(
    ([, { needsUser }]) => !needsUser || user !== 'root',
  );
  const chosen = random.shuffle(possible).slice(0, 1 + random.below(2));
  return {
    faults: possible
      .filter((each) => chosen.includes(each))
      .map(([name, { isOfOne }]) => {
        const kind = random.pick(['server', 'peer'] as const);
        return isOfOne || random.below(3) > 0 ? [name, kind, random.below(3)] : [name, kind];
      }),
    caKey: random.pick(['host', 'hosts', 'client', 'hidden'] as const),
    hasIntermediate: random.below(4) === 0,
    isShared: random.below(4) === 0,
  };
}

/** Only a run can ask for a passphrase or create a CA. Every third one is killed. */
function chooseRun(layout: Layout, index: number): Case & { killAt?: number } {
  const given = chooseCase(layout);
  return {
    ...given,
    caKey: random.pick([given.caKey, given.caKey, given.caKey, given.caKey, 'subfolder', 'lost'] as const),
    hasPassphrase: random.below(4) === 0,
    ...(index % 3 === 0 && { killAt: random.below(100) / 100 }),
  };
}

for (const name of ['flags', 'yaml', 'kubeadm'] as const) {
  const layout = LAYOUTS[name];
  const cases = Array.from({ length }, () => chooseCase(layout));
  const runs = Array.from({ length }, (_, index) => chooseRun(layout, index));
  describe.skipIf(name === 'kubeadm' && !hasKubelet)(name, () => {
    let lab: Lab;
    beforeAll(async () => {
      lab = await startLab(layout);
    });
    afterAll(async () => await lab?.stop());

    it.each(cases)('case %$: %j', { timeout: 400_000 }, async (given) => {
      expect(await repair(await buildBroken(lab, layout, given), given)).toBeGreaterThan(0);
    });

    it.each(runs)('--fix %$: %j', { timeout: 400_000 }, async ({ killAt, ...given }) => {
      expect(await fix(await buildBroken(lab, layout, given), given, killAt)).toContain('"type":"step"');
    });
  });
}

/** Known and other traps take turns, and none repeats before all have had theirs. */
function chooseTraps(layout: Layout): HarmCase[] {
  const pools = [KNOWN_TRAPS, OTHER_TRAPS].map((traps) =>
    random
      .shuffle(Object.keys(traps) as TrapName[])
      .filter((name) => hasRevocations(layout) || !TRAPS[name]?.needsList),
  );
  return Array.from({ length }, (_, index) => {
    const pool = pools[index % 2] ?? [];
    const trap = pool[Math.floor(index / 2) % pool.length] as TrapName;
    const restarts = ['expired CA file', 'other client CA'] as const;
    return {
      trap,
      fault: random.pick(TRAPS[trap]?.needsRestart ? restarts : ([...restarts, 'expired neighbor', 'none'] as const)),
      host: random.below(3),
      caKey: random.pick(['host', 'hosts', 'client'] as const),
      isShared: random.below(4) === 0,
    };
  });
}

for (const name of ['flags', 'yaml', 'variables'] as const) {
  const layout = LAYOUTS[name];
  describe(`no harm: ${name}`, () => {
    let lab: Lab;
    beforeAll(async () => {
      lab = await startLab(layout);
    });
    afterAll(async () => await lab?.stop());

    it.each(chooseTraps(layout))('trap %$: %j', { timeout: 600_000 }, async (given) => {
      expect(await expectNoHarm(lab, layout, given)).toContain('--fix');
    });
  });
}
