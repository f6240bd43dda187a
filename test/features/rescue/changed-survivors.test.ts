/** Whether a resumed rescue is still needed, by the disks of its survivors. No member answers. */
import { expect, it } from 'vitest';
import { assertRescueNeeded } from '../../../src/features/rescue/survey.ts';
import { openProfile } from '../../../src/profile/store.ts';
import { fakeIo } from '../../commands/app/fake-io.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { Disaster } from './disaster.ts';

const cluster = new Disaster('empty');
const interrupted = { begunAt: Date.UTC(2026, 0, 1), survivors: ['pi1', 'pi2'] };

/** pi1 has its data, and pi3 is gone. @param stdout what the survey prints on pi2 */
async function survey(stdout: string) {
  const { state } = cluster;
  const { profile } = await openProfile(fakeIo(cluster.path), 'lab');
  const transports = new Map([
    ['pi1', fakeTransport('pi1', () => ({ stdout: 'data' }))],
    ['pi2', fakeTransport('pi2', () => ({ stdout }))],
  ]);
  const rescue = { loaded: { profile }, wanted: profile, reference: 'lab', options: {}, state, run: {} };
  return assertRescueNeeded(rescue as never, transports, interrupted as never);
}

it.each([
  ['restored', 'data\nrestored'],
  ['moved aside', 'data\naside 20260101T000000Z'],
])('does not count a host toward quorum whose data the rescue has %s', async (_title, stdout) => {
  expect(await survey(stdout)).toEqual({ gone: ['pi3'], withData: ['pi1', 'pi2'], changed: ['pi2'], answering: [] });
});

it('counts a host whose data was moved aside only before the rescue', async () => {
  await expect(survey('data\naside 20251231T235959Z')).rejects.toMatchObject({ code: 'preflight' });
});
