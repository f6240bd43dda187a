/** What a replay does to a running cluster after a setting of its profile has changed. */
import { expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { brief, healthyWorld, type World } from './fixtures.ts';
import { build, created, edited, pods, running } from './scenes.ts';
import { POD } from './worlds.ts';

function summarize({ input }: World): string {
  const { findings, actions } = planCluster(input);
  return [brief(findings), actions.map(({ id }) => id).join(' ')].filter(Boolean).join(' | ');
}

const FILES = 'files:pi2 files:pi3 files:pi1';
const RESTARTS = 'files:pi2 restart:pi2 files:pi3 restart:pi3 files:pi1 restart:pi1';
const app = (more: object) => ({ certificates: { clients: [{ commonName: 'root' }, { commonName: 'app', ...more }] } });

it.each<[string, Record<string, unknown>, added: string, removed: string]>([
  ['a flag of etcd', { etcd: { extraArgs: { 'auto-compaction-retention': '8h' } } }, RESTARTS, RESTARTS],
  ['a folder for certificates', { certificates: { directory: '/etc/pki/etcd' } }, RESTARTS, RESTARTS],
  ['plain HTTP', { etcd: { plainHttp: true } }, `warn plain-http | ${RESTARTS}`, RESTARTS],
  ['more names', { certificates: { extraSans: ['etcd.home', '10.0.0.9'] } }, FILES, FILES],
  [
    'a key algorithm',
    { certificates: { keyAlgorithm: 'rsa-2048' } },
    `issue-client:root ${FILES}`,
    `issue-client:root ${FILES}`,
  ],
  ['a shorter validity', { certificates: { validityDays: 90 } }, '', ''],
  ['a client', app({}), 'issue-client:app', ''],
  ['a token', { etcd: { token: 'own' } }, 'stop token-changed pi1,pi2,pi3', ''],
])('a replay plans only the necessary steps when the profile gains or loses %s', (_, settings, added, removed) => {
  expect(summarize(build([healthyWorld, edited(settings)]))).toBe(added);
  expect(summarize(build([running(settings), edited({})]))).toBe(removed);
});

it('a replay refuses to move running members between services and static pods', () => {
  const worlds = [build([healthyWorld, edited(POD)]), build([pods({}), created, edited({})])];
  const remedy = ['Restore the previous topology or runtime in the profile.'];
  expect(worlds.map(({ input }) => planCluster(input).findings)).toMatchObject([
    [
      {
        severity: 'stop',
        what: 'etcd runs as a service on pi1, pi2 and pi3, but the profile specifies static pods.',
        remedy,
      },
    ],
    [
      {
        severity: 'stop',
        what: 'etcd runs in a static pod on pi1, pi2 and pi3, but the profile specifies a service.',
        remedy,
      },
    ],
  ]);
});
