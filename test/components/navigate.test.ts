/** Where choices and finished runs lead, without drawing a screen. */
import { describe, expect, test } from 'vitest';
import { type Destination, findStart, followAction, followRun } from '../../components/navigate.ts';
import type { RunOptions } from '../../components/places.ts';
import type { RunResult, StartAt } from '../../components/services.ts';
import { CLUSTER_MENU } from '../../src/commands/app/cluster-menu.ts';
import type { WizardDraft } from '../../src/wizard/types.ts';

const DRAFT: WizardDraft = { version: 1, answers: {}, answered: [], typed: {}, current: 'hosts' };

const endWith = (outcome: RunResult['outcome'], options: RunOptions = {}) =>
  followRun('homelab', options, { outcome, summary: [] });

describe('a choice on the page of a cluster', () => {
  test('leads from every entry of its menu to something about that cluster', () => {
    for (const { id } of CLUSTER_MENU)
      expect(JSON.stringify(followAction(CLUSTER_MENU, id, 'homelab', false)), id).toContain('"homelab"');
  });

  test('opens the editor where the settings cannot be read, and otherwise their page', () => {
    expect(followAction(CLUSTER_MENU, 'settings', 'homelab', true)).toEqual({
      to: 'terminal',
      aside: { run: 'edit', name: 'homelab' },
    });
    expect(followAction(CLUSTER_MENU, 'settings', 'homelab', false)).toEqual({
      to: 'page',
      page: { name: 'homelab', page: 'settings' },
    });
  });
});

describe('the end of a run', () => {
  const back = { to: 'back' };
  const health = { to: 'health', name: 'homelab' };
  test.each<[string, RunResult['outcome'], RunOptions, object]>([
    ['health after a success', 'healthy', {}, { ...health, leaveAfter: false }],
    ['health after a success, and out of the app from there', 'healthy', { leaveAfter: true }, { leaveAfter: true }],
    ['back if a replay had nothing to do', 'nothing-to-do', {}, back],
    ['health if the new cluster was there already', 'nothing-to-do', { leaveAfter: true }, health],
    ['health if settings were there already', 'nothing-to-do', { operation: { kind: 'settings' } as never }, health],
    ['back to the certificates after a renewal', 'healthy', { operation: { kind: 'replay', renew: 'all' } }, back],
    ['back to the certificates after a new CA', 'healthy', { operation: { kind: 'rotate-ca' } as never }, back],
    ['back to the certificates after a revocation', 'healthy', { operation: { kind: 'revoke' } as never }, back],
    ['home after an uninstall', 'removed', { operation: { kind: 'uninstall' } }, { to: 'home' }],
    ['back if the plan was declined', 'declined', {}, { ...back, message: 'Nothing was changed.' }],
    ['back without a word after a failure', 'failed', {}, back],
  ])('leads to %s', (_, outcome, options, wanted) => {
    expect(endWith(outcome, options)).toMatchObject(wanted);
  });

  test('says that a declined new cluster is saved', () => {
    expect(endWith('declined', { leaveAfter: true })).toMatchObject({
      message: 'Nothing was changed. homelab is saved; Enter sets it up whenever you like.',
    });
  });
});

test.each<[StartAt, Destination]>([
  [
    { start: 'new', draft: DRAFT },
    { to: 'wizard', draft: DRAFT },
  ],
  [
    { start: 'cluster', name: 'lab' },
    { to: 'health', name: 'lab' },
  ],
  [
    { start: 'home', message: 'Saved.' },
    { to: 'back', message: 'Saved.' },
  ],
])('the app that starts at %j opens %j', (start, expected) => {
  expect(findStart(start)).toEqual(expected);
});

test.each([
  ['declined', undefined, false],
  ['failed', true, true],
  ['healthy', undefined, true],
] as const)(
  'a fix that ends %s leads back to the doctor; the fault revealed before: %s, after: %s',
  (outcome, before, after) => {
    const fixes = { findings: [] } as never;
    const pane = { source: { title: 'practice' } as never, leaveAfter: false, isFaultRevealed: before };
    const target = { embedded: 'practice' };
    expect(endWith(outcome, { operation: { kind: 'replay', fixes }, pane })).toEqual({
      to: 'doctor',
      start: outcome === 'declined' ? { at: 'report', target, report: fixes } : { at: 'look', target, before: fixes },
      pane: { ...pane, isFaultRevealed: after },
    });
  },
);

const name = 'lab';
const run = (kind: string) => ({ to: 'run', name, options: { operation: { kind } } });

test.each<[string, object]>([
  ['replay', { to: 'run', name }],
  ['snapshot', run('save-snapshot')],
  ['uninstall', run('uninstall')],
  ['defrag', run('defrag')],
  ['drill', run('drill')],
  ['health', { to: 'health', name }],
  ['diagnose', { to: 'doctor', start: { at: 'look', target: { profile: name } } }],
  ['clone', { to: 'clone', name }],
  ['delete', { to: 'forget', name }],
  ['shell', { to: 'terminal', aside: { run: 'shell', name } }],
  ['more', { to: 'page', page: { name } }],
  ['backups', { to: 'page', page: { name, page: 'backups' } }],
])('the action %s leads to %j', (action, expected) => {
  expect(followAction(CLUSTER_MENU, action, name, false)).toEqual(expected);
});
