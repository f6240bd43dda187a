/** What the end of a run closes: requests for certificates that it was waiting for, and unfinished operations. */
import { expect, it } from 'vitest';
import { endOperations, listOwnRequests } from '../../src/engine/journal.ts';
import type { ConvergeOptions, Operation } from '../../src/engine/options.ts';
import { FEATURE_HOOKS } from '../../src/features/index.ts';
import type { UnfinishedOperation } from '../../src/plan/controller-state.ts';

const REQUESTS = {
  'client/root': {},
  'pi1/server': {},
  'pi3/server': { command: 'etcd-wizard member add homelab pi3' },
  'pi30/server': { command: 'etcd-wizard member add homelab pi30' },
};
const journal = { kind: 'members' as const, members: ['pi3'], decided: {} };

it.each<[string, Operation, string[]]>([
  ['a replay', { allowed: {} }, ['client/root', 'pi1/server']],
  ['a new member', { allowed: { postpones: true }, journal }, ['pi3/server']],
  ['other addresses', { allowed: { postpones: true, peerUrls: 'profile' } }, Object.keys(REQUESTS)],
  ['a restart', { allowed: { postpones: true } }, []],
])('the end of %s closes its own requests', (_, operation, expected) => {
  expect(listOwnRequests(operation, REQUESTS)).toEqual(expected);
});

it.each<[string, Operation, string[]]>([
  ['a replay', { allowed: {} }, ['members pi3', 'members pi4', 'packages ']],
  ['a renewal', { allowed: { renews: 'due' } }, ['addresses ', 'members pi3', 'members pi4', 'packages ']],
  ['a restart', { allowed: { postpones: true } }, ['addresses ', 'members pi3', 'members pi4', 'packages ']],
  ['the same change', { allowed: { postpones: true }, journal }, ['addresses ', 'members pi4', 'packages ']],
  ['a restore', { allowed: { newToken: 'lab-1' } }, []],
])('after %s these operations are still open', async (_, operation, expected) => {
  const begun = [
    { kind: 'addresses', members: [] },
    { kind: 'members', members: ['pi3'] },
    { kind: 'members', members: ['pi4'] },
    { kind: 'packages', members: [] },
  ].map((each) => ({ ...each, decided: {} })) as UnfinishedOperation[];
  let open: string[] = [];
  const end = async (isOver: (each: UnfinishedOperation) => boolean) => {
    open = begun.filter((each) => !isOver(each)).map(({ kind, members }) => `${kind} ${members}`);
  };
  await endOperations({
    operation,
    journalKinds: FEATURE_HOOKS.journalKinds,
    state: { operations: { end } },
  } as unknown as ConvergeOptions);
  expect(open).toEqual(expected);
});
