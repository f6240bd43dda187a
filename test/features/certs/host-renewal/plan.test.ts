/** Hosts that renew their certificates by themselves. */
import { describe, expect, it } from 'vitest';
import { LOGIN_FILE } from '../../../../src/features/certs/host-renewal/plan.ts';
import { selectFindings } from '../../../../src/plan/groups.ts';
import { planCluster } from '../../../../src/plan/plan.ts';
import { factsOf, healthyWorld, rootFile, type World } from '../../../plan/fixtures.ts';

const SETTINGS = '/etc/etcd-wizard/renewal/settings';
const LAST = '/etc/etcd-wizard/renewal/last';
const wanted = { files: [{ path: SETTINGS, text: 'host=vault.home\n', mode: 0o600 }], start: ['start it'] };

/** pi1 renews by itself; `files` are there already. */
function worldWith(files: Record<string, string>, isAsked = true): World {
  const world = healthyWorld();
  if (isAsked) world.input.hostRenewals = { pi1: wanted };
  for (const [path, text] of Object.entries({ '/usr/bin/openssl': '', ...files }))
    factsOf(world, 'pi1').files[path] = rootFile(path, text, { mode: 0o600 });
  return world;
}
const actionsOf = (world: World) => planCluster(world.input).actions.map(({ id }) => id);
const DONE = { [SETTINGS]: 'host=vault.home\n', [LOGIN_FILE]: '' };

describe('the renewal by a host', () => {
  it.each<[string, Record<string, string>, string[]]>([
    ['is set up where the profile asks for it', {}, ['host-renewal:pi1']],
    ['is written again when a setting differs', { ...DONE, [SETTINGS]: 'host=other\n' }, ['host-renewal:pi1']],
    [
      'gets its login again when Vault refused it',
      { ...DONE, [LAST]: 'failed 1 Vault refuses the login of this host (400): \n' },
      ['host-renewal:pi1'],
    ],
    ['is set up again when that was interrupted', { ...DONE, [LAST]: '' }, ['host-renewal:pi1']],
    ['is left alone once it is there', { ...DONE, [LAST]: 'ok 1 The certificates of this host were renewed.\n' }, []],
  ])('%s', (_, files, expected) => {
    expect(actionsOf(worldWith(files))).toEqual(expected);
  });

  it('begins when the cluster is up, and restarts no member', () => {
    const { actions } = planCluster(worldWith({}).input);
    expect(actions).toMatchObject([{ kind: 'host-renewal', round: 2 }]);
  });

  it('is removed when the profile no longer asks for it', () => {
    const { actions } = planCluster(worldWith(DONE, false).input);
    expect(actions).toMatchObject([{ kind: 'mend', host: 'pi1' }]);
    expect(actions[0]?.commands.join('\n')).toMatch(/rm -rf \/etc\/etcd-wizard\/renewal /);
  });

  it('is reported with its reason when it fails', () => {
    const world = worldWith({ ...DONE, [LAST]: 'failed 1 Vault at vault.home:8200 does not answer: \n' });
    const finding = planCluster(world.input).findings.find(({ id }) => id === 'host-renewal-failed');
    expect(finding).toMatchObject({
      severity: 'warn',
      hosts: ['pi1'],
      why: 'Vault at vault.home:8200 does not answer.',
    });
    expect(actionsOf(world)).toEqual([]);
    // By the dates of its certificates, if it never tried.
    Object.assign(factsOf(world, 'pi1').files, { [LAST]: rootFile(LAST, 'ok 1 Done.\n') });
    const listIds = () => planCluster(world.input).findings.map(({ id }) => id);
    expect(listIds()).not.toContain('host-renewal-failed');
    world.input.now += 1300 * 86_400_000;
    expect(listIds()).toContain('host-renewal-failed');
  });
});

it.each<[string, Record<string, string>, string, string[]]>([
  ['a setting differs', { ...DONE, [SETTINGS]: '', [LAST]: 'ok 1 Done.' }, 'Enabled in the profile', [`# ${SETTINGS}`]],
  ['the login is gone', { [SETTINGS]: 'host=vault.home\n', [LAST]: 'ok 1 Done.' }, 'Enabled in the profile', []],
  [
    'Vault refused it',
    { ...DONE, [LAST]: 'failed 1 Vault refuses the login' },
    'Vault rejected the existing login',
    [],
  ],
])('the setup of a renewal names only files that differ when %s', (_, files, why, comments) => {
  expect(planCluster(worldWith(files).input).actions).toMatchObject([
    { why: expect.stringContaining(why), commands: [...comments, 'start it'] },
  ]);
});

it.each([
  ['works', [], [], []],
  ['refused', [], ['host-renewal:pi1'], ['host-login-refused']],
  ['refused', ['pi1'], [], ['host-login-refused']],
  ['unknown', [], [], ['host-login-untested']],
] as const)('a host login that tests as "%s", with no better one for %j', (state, withoutLogin, actions, findings) => {
  const world = worldWith({ ...DONE, [LAST]: 'ok 1 Done.' });
  Object.assign(world.input, { hostLogins: { pi1: state }, withoutLogin });
  expect(actionsOf(world)).toEqual(actions);
  const ids = planCluster(world.input).findings.map(({ id }) => id);
  expect(ids.filter((id) => id.startsWith('host-login'))).toEqual(findings);
});

it.each([
  ['limited', undefined],
  ['unknown', 'host-login-untested'],
] as const)('the screens mention an untested login only if the reason is temporary: %s', (state, id) => {
  const world = worldWith({ ...DONE, [LAST]: 'ok 1 Done.' });
  Object.assign(world.input, { hostLogins: { pi1: state } });
  const shown = selectFindings(planCluster(world.input).findings);
  expect(shown.find((each) => each.id.startsWith('host-login'))?.id).toBe(id);
});
