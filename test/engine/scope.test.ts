/** Which pending edits are taken out of a run's profile before it logs in to any host. */
import { expect, it, vi } from 'vitest';
import type { ConvergeOptions } from '../../src/engine/options.ts';
import { findWaitingEdits, withoutWaitingEdits } from '../../src/engine/scope.ts';
import type { History } from '../../src/plan/applied/history.ts';
import { ownFields } from '../../src/profile/owned-fields.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { hostsOf } from '../plan/scenes.ts';

type Settings = Record<string, unknown>;

const toProfile = (settings: Settings) => profileOf({ ...hostsOf(3), ...settings });
const toRecord = (settings: Settings = {}) => ({ serial: 1, profile: toProfile(settings) });
const FLAG = { etcd: { extraArgs: { 'log-level': 'debug' } } };
const FLAG_FIELD = 'etcd.extraArgs.log-level';
/** A run with a profile file has applied the flag, which the saved profile lacks. */
const BYPASSED = { ...toRecord(FLAG), saved: toProfile({}) };

function createOptions(settings: Settings, history: Partial<History> = {}): ConvergeOptions {
  const profile = toProfile(settings);
  return {
    profile,
    history: { wantedProfile: profile, savedProfile: profile, seenRecord: toRecord(), ...history },
    state: { read: async () => ({ ca: {}, issued: {}, clients: {} }), clients: { read: async () => undefined } },
    prepare: async (profile: Profile) => ({ profile }),
  } as unknown as ConvergeOptions;
}

it.each<[string, Settings, Partial<History>, string[]]>([
  ['no edit', {}, {}, []],
  ['a flag', FLAG, {}, [FLAG_FIELD]],
  ['a flag that the operation owns', FLAG, { owns: ownFields('etcd.extraArgs') }, []],
  ['a flag without a record', FLAG, { seenRecord: undefined }, []],
  ['a flag after an unfinished setup', FLAG, { seenRecord: undefined, firstSetup: toRecord() }, [FLAG_FIELD]],
  ['a removed host', hostsOf(2), {}, []],
  ['a first backup schedule', { snapshots: {} }, {}, []],
  ['a removed backup schedule', {}, { seenRecord: toRecord({ snapshots: {} }) }, ['snapshots']],
  ['a saved profile that a profile file has bypassed', {}, { seenRecord: BYPASSED }, []],
  ['a profile file after another', {}, { seenRecord: BYPASSED, savedProfile: undefined }, [FLAG_FIELD]],
])('decides what waits, and reads the hosts only then, for %s', async (_title, settings, history, fields) => {
  const connect = vi.fn(async () => new Map());
  const { waitingEdits } = await findWaitingEdits(createOptions(settings, history), connect);
  expect(waitingEdits.map(({ path }) => path.join('.'))).toEqual(fields);
  expect(connect).toHaveBeenCalledTimes(fields.length);
});

it('neither logs in to a host that waits to be added, nor plans for it', async () => {
  const options = createOptions(hostsOf(4));
  const connect = vi.fn(async (_options: ConvergeOptions) => new Map());
  const { profile, history } = await withoutWaitingEdits(options, await findWaitingEdits(options, connect));
  const profiles = [connect.mock.lastCall?.[0].profile, profile, history?.wantedProfile];
  expect(profiles.map((each) => each?.hosts.length)).toEqual([3, 3, 3]);
});

it('keeps the run’s profile and connections if every edit is needed', async () => {
  const options = { ...createOptions(FLAG), prepare: vi.fn() };
  const neededEdits = [{ path: FLAG_FIELD.split('.'), from: undefined, to: 'debug' }];
  const { history } = await withoutWaitingEdits(options, { waitingEdits: [], neededEdits });
  expect(history).toMatchObject({ neededEdits, wantedProfile: options.profile });
  expect(options.prepare).not.toHaveBeenCalled();
});

it('sets nothing aside for an embedded cluster, which has no history', async () => {
  const { history: _history, prepare: _prepare, ...options } = createOptions(FLAG);
  const edits = await findWaitingEdits(options, () => expect.fail());
  expect(await withoutWaitingEdits(options, edits)).toBe(options);
});
