/** What measured disks lead to: one remark for all of them, at the end of the last measurement. */

import { expect, it } from 'vitest';
import { measureDisk } from '../../../src/engine/apply/host-actions.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import type { ActionOf } from '../../../src/plan/types.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

type Measure = ActionOf<'measure-disk'>;

/** What dd prints for forty writes of that many milliseconds. */
const printed = (ms: number) => `2300 bytes (2.3 kB) copied, ${ms / 1000} s, 1 MB/s\n`.repeat(40);

async function notesOf(milliseconds: Record<string, number>, extraArgs: Record<string, number> = {}) {
  const actions = Object.keys(milliseconds).map(
    (host): Measure => ({ id: host, host, kind: 'measure-disk', title: '', why: '', commands: [], folder: '/data' }),
  );
  const events: RunEvent[] = [];
  const transports = new Map(
    Object.entries(milliseconds).map(([host, ms]) => [host, fakeTransport(host, () => ({ stdout: printed(ms) }))]),
  );
  const context = {
    profile: profileOf({ etcd: { extraArgs } }),
    // Other steps are not waited for.
    plan: {
      cluster: 'homelab',
      state: 'new',
      findings: [],
      actions: [...actions, { kind: 'mend' } as never],
      resolved: { token: 't', versions: {} },
    },
    transports,
    emit: (event) => void events.push(event),
    signal: new AbortController().signal,
  } as Partial<ApplyContext> as ApplyContext;
  await Promise.all(actions.map((action) => measureDisk(context, action)));
  return events.flatMap((event) => (event.type === 'note' ? [event.text] : []));
}

it('fast disks cause no note', async () => expect(await notesOf({ pi1: 0.9, pi2: 2, pi3: 1.4 })).toEqual([]));

it('slow disks cause one note, with the same timing values for all members', async () => {
  const [text = '', ...more] = await notesOf({ pi1: 140, pi2: 2, pi3: 30 });
  expect(more).toEqual([]);
  expect(text.split('\n')).toEqual([
    'Slow disks: syncing one write takes pi1 140 ms, pi3 30 ms (99th percentile); etcd needs under 10 ms.',
    'Every etcd write waits for the disk. An SSD helps more than any setting.',
    'To keep a slow write from being mistaken for a failed leader:',
    'Add this to the profile, with the same values for all members:',
    'etcd:',
    '  extraArgs:',
    '    heartbeat-interval: 150',
    '    election-timeout: 1500',
  ]);
});

it('the note about a slow disk has no timing values if the profile’s suffice', async () => {
  const [text] = await notesOf({ pi1: 140 }, { 'heartbeat-interval': 200, 'election-timeout': 2000 });
  expect(text).toContain('pi1 140 ms');
  expect(text).not.toContain('extraArgs');
});
