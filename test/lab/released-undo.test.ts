/** 1.3.0 saved a script to undo its repair of a hand-built cluster. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LAYOUTS } from './hand-built/layouts.ts';
import { buildBroken, type Case, listDoctorArguments, runStep, startLab } from './hand-built/repair.ts';
import type { Lab } from './lab.ts';
import { findRelease, VERSION_1_3 } from './releases.ts';

const cli = await findRelease(VERSION_1_3);

describe.skipIf(cli === undefined)('a repair by 1.3.0', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(LAYOUTS.flags, 1);
  });
  afterAll(async () => await lab?.stop());

  it('is undone by the script that "doctor --undo" names', async () => {
    const given: Case = { faults: [['expired', 'server']], caKey: 'hosts' };
    const cluster = await buildBroken(lab, LAYOUTS.flags, given);
    const read = () => lab.host(0).read(cluster.certificate('server'));
    const before = await read();
    const repair = await lab.run([...listDoctorArguments(lab, given), '--fix', '--yes'], { cli });
    expect(repair, repair.stdout + repair.stderr).toMatchObject({ code: 0 });
    expect(await read()).not.toBe(before);

    const { stderr } = await lab.run(['doctor', '--undo', '--yes']);
    const [command] = /\bsh \S+\.sh/.exec(stderr) ?? expect.fail(stderr);
    await runStep(cluster, command);
    expect(await read()).toBe(before);
  }, 400_000);
});
