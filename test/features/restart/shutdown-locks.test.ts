import { beforeEach, expect, it } from 'vitest';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variant, variants } from '../../support/variants.ts';
import { type FakeReboots, fakeReboots, formatLocks } from './fake-reboots.ts';

const cluster = new FakeCluster('built');
const APT = '"shutdown" "APT" "APT is installing or removing packages" "block" 0 4711';

let fake: FakeReboots;

beforeEach(() => {
  fake = fakeReboots(cluster);
});

async function reboot(...words: string[]) {
  const { code, stdout } = await cluster.run(['restart', 'lab', ...words, '--reboot', '--yes', '--json']);
  const events = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const waits = events.filter(({ type }) => type === 'waiting').map(({ reason }) => reason);
  return { code, error: events.at(-1).error, waits: waits.join('\n') };
}

it.each([
  ['holds its lock', [true, true, false, false]],
  ['takes its lock again during the last checks', [true, false, true, false, false]],
])('waits for a package manager that %s, and names it', async (_, readings) => {
  fake.locks.set('pi2', () => (readings.shift() ? formatLocks(APT) : formatLocks()));
  expect(await reboot('pi2')).toMatchObject({ code: 0, waits: expect.stringMatching(/APT.*4711/) });
  expect([readings, fake.reboots]).toEqual([[], ['pi2']]);
});

it.each([APT, ...variants('"sleep:shutdown:idle" "APT" "" "block-weak" 0 4711')])(
  'gives up without a change, and leaves the leader alone: %s',
  async (lock) => {
    const { leader } = cluster.etcd;
    fake.locks.set('pi1', () => formatLocks(lock));
    expect(await reboot('pi1', '--timeout', '1')).toMatchObject({
      code: 1,
      error: { code: 'locked', host: 'pi1', why: expect.stringMatching(/APT.*4711/) },
    });
    expect([fake.reboots, cluster.etcd.leader]).toEqual([[], leader]);
  },
);

variant('reads the locks of each host at its turn, and resumes there', async () => {
  fake.locks.set('pi3', () => (fake.reboots.length > 0 ? formatLocks(APT) : formatLocks()));
  const { code, error } = await reboot('--timeout', '1');
  expect([code, error.host, fake.reboots]).toEqual([4, 'pi3', ['pi2']]);
  expect(error.why).toMatch(/: pi2\.$/);
  fake.locks.clear();
  expect([(await reboot()).code, fake.reboots]).toEqual([0, ['pi2', 'pi3', 'pi1']]);
});

it('does not wait for locks that only delay a shutdown, or are about something else', async () => {
  fake.locks.set('pi2', () =>
    formatLocks(
      '"shutdown" "Unattended Upgrades Shutdown" "Stop ongoing upgrades" "delay" 0 300',
      '"sleep:handle-power-key" "shutdown" "\\" \\"block\\" 0 1 \\"shutdown" "block" 1000 301',
    ),
  );
  expect([(await reboot('pi2', '--timeout', '1')).code, fake.reboots]).toEqual([0, ['pi2']]);
});

it.each([
  ['fails', { code: 1, stderr: 'Call failed: Connection timed out\n' }],
  ...variants(['is empty', {}], ['is cut off', { stdout: 'a(ssssuu) 1 "shutdown" "AP' }]),
] as const)('does not reboot a host whose list of locks %s', async (_, reply) => {
  fake.locks.set('pi2', () => reply);
  expect(await reboot('pi2')).toMatchObject({ code: 1, error: { code: 'remote' } });
  expect(fake.reboots).toEqual([]);
});

it('shows a holder’s name as harmless, short text', async () => {
  const who = `caf\\303\\251 \\"\\033[2J\\342\\200\\256${'x'.repeat(5000)}`;
  fake.locks.set('pi2', () => formatLocks(`"shutdown" "${who}" "" "block" 1000 7`));
  const shown = await cluster.expectRun('restart lab pi2 --reboot --yes --timeout 1', 1, 'café "\\x1b[2J\\u{202e}');
  expect(shown).not.toMatch(/x{100}/);
});

variant('checks the quorum again after the wait', async () => {
  const readings = [true];
  fake.locks.set('pi2', async () => {
    if (!readings.shift()) return formatLocks();
    await cluster.lose('pi3');
    return formatLocks(APT);
  });
  expect(await reboot('pi2')).toMatchObject({ error: { code: 'quorum' } });
  expect(fake.reboots).toEqual([]);
});
