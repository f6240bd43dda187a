/** Forgotten clusters beyond the matrix: in the app, from other releases, and with other hosts and CAs. */
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { sleep } from '../setup/process.ts';
import type { Controller } from './controller.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { type Case, env, neglect, recover, servesEarlierKey, switchOn, WORST } from './neglect.ts';
import { findRelease, VERSION_1_0 } from './releases.ts';
import { Screen } from './screen.ts';

const released = await findRelease(VERSION_1_0);
const EXPIRED: Case = { hosts: 'one reflashed', certificates: 'expired', computer: 'new, without' };

async function startLab(): Promise<Lab> {
  const lab = await Lab.start({ etcd: '3.6' });
  onTestFinished(() => lab.stop());
  return lab;
}

const diagnose = async (computer: Controller): Promise<Diagnosis> =>
  JSON.parse((await computer.run(['doctor', 'homelab', '--json'], { env })).stdout);

describe('a forgotten cluster', { timeout: 600_000 }, () => {
  it('is recovered in the app from one login, with everything expired and a host off', async () => {
    const lab = await startLab();
    const computer = await neglect(lab, WORST);
    const screen = await Screen.shell(computer);
    onTestFinished(() => screen.close());
    // Screens ignore keys that arrive before they could have been read.
    const answer = async (pattern: RegExp, key: string) => {
      const orPrompt = new RegExp(`${pattern.source}|\\(Enter: same as`);
      for (;;) {
        await screen.shows(orPrompt, 90_000);
        await sleep(1000);
        if (pattern.test(await screen.visible())) break;
        // The password goes to another host only with the user's consent.
        if (orPrompt.test(await screen.visible())) await screen.press('Enter');
      }
      await screen.press(key);
    };
    await screen.type('$EW doctor');
    await screen.shows(/Diagnose endpoints/);
    await screen.press('Down', 'Down', 'Down', 'Enter');
    await screen.shows(/SSH logins/);
    await screen.type(`pat@${lab.host(0).address}`);
    await screen.shows(/sudo password for pat/);
    await screen.type(USERS.pat.password);
    await answer(/Press Enter to continue/, 'Enter');
    await answer(/save and repair/, 'Enter');
    await answer(/y apply/, 'y');
    await answer(/▲ The CA has been replaced on all members except pi2/, 'Enter');
    expect(await servesEarlierKey(lab.host(0))).toBe(true);

    await switchOn(lab.host(1));
    expect((await diagnose(computer)).findings.map(({ id }) => id)).not.toContain('intermediate-missing');
    await answer(/d (?:diagnose|doctor|troubleshoot)/, 'd');
    await answer(/Press f to fix it/, 'f');
    await answer(/y apply/, 'y');
    await screen.shows(/✓ homelab is healthy/, 120_000);
    expect(await computer.run(['plan', 'homelab'], { env })).toMatchObject({ code: 0 });
  });

  it('has its stopped member named before the host that is off', async () => {
    const lab = await startLab();
    await neglect(lab, { ...WORST, certificates: 'valid', computer: 'the same' });
    const [first] = (await diagnose(lab.controller)).findings;
    expect(first).toMatchObject({ id: 'member-down', hosts: ['pi3'] });
  });

  it('keeps its CA if the user has a copy of the keys', async () => {
    const lab = await startLab();
    const computer = await neglect(lab, { ...EXPIRED, hosts: 'one off' });
    const state = join(lab.controller.home, '.local/state/etcd-wizard/homelab');
    const keys = ['ca-key.pem', 'peer-ca-key.pem'].flatMap((name) => ['--ca-key', join(state, name)]);
    const before = await lab.host(0).read('/etc/etcd/ssl/ca.pem');
    const login = `pat@${lab.host(0).address}`;
    const recovered = await computer.run(['profile', 'recover', login, ...keys, '--json'], { env });
    expect(JSON.parse(recovered.stdout).next).toEqual(['etcd-wizard doctor homelab --fix']);
    await computer.run(['doctor', 'homelab', '--fix', '--yes'], { env });
    expect(await servesEarlierKey(lab.host(0))).toBe(true);
    expect(await lab.host(0).read('/etc/etcd/ssl/ca.pem')).toBe(before);
  });

  it.skipIf(released === undefined)('is recovered without a record, beside the package’s default member', () =>
    recover(EXPIRED, { cli: released, lab: { etcd: 'package-default' } }),
  );

  it('is recovered with one CA for clients and peers', () =>
    recover({ ...EXPIRED, hosts: 'one off and one stopped' }, { profile: { ca: { peers: 'same' } } }));
});
