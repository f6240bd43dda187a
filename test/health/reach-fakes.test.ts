/** Dials between fake hosts, on a fake clock: what is measured, dialled again, and handed to a script. */
import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { dialMatrix } from '../../src/health/connectivity.ts';
import { DialError, type ExecOptions, type Transport } from '../../src/hosts/transport.ts';
import { loopback } from '../support/fake-transport.ts';

const MEMBERS = [1, 2].map((number) => ({
  name: `pi${number}`,
  address: `10.0.0.${number}`,
  clientPort: 1,
  peerPort: 2,
}));
const dialFromFirst = (fake: Pick<Transport, 'dial'> & Partial<Transport>, timeoutMs = 1000) =>
  dialMatrix(new Map([['pi1', { ...loopback('pi1'), ...fake }]]), MEMBERS, { controller: false, timeoutMs });

it.each([
  [100, 1, 99],
  [100.26, 1, 99.3],
  [100, 200, 0],
])(
  'gives a way of %d ms from a host that is %d ms away as %d ms, and closes each connection',
  async (there, here, roundTripMs) => {
    let now = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
    onTestFinished(() => clock.mockRestore());
    const connections: PassThrough[] = [];
    let last: Promise<unknown> = Promise.resolve();
    // One after the other, so that each dial alone moves the clock.
    const dial: Transport['dial'] = (address) => {
      const dialling = last.then(async () => {
        await new Promise(setImmediate);
        now += address === '10.0.0.1' ? here : there;
        const connection = new PassThrough();
        connections.push(connection);
        return connection;
      });
      last = dialling;
      return dialling;
    };
    const facts = await dialFromFirst({ dial });
    expect(facts.map((fact) => fact.roundTripMs)).toEqual([roundTripMs, roundTripMs]);
    expect(connections.filter(({ destroyed }) => !destroyed)).toEqual([]);
  },
);

it('keeps the reason of a failed dial', async () => {
  const [fact] = await dialFromFirst({ dial: () => Promise.reject(new DialError('unreachable', '')) });
  expect(fact).toMatchObject({ outcome: 'unreachable', detail: expect.stringContaining('no route to 10.0.0.2') });
});

it.each([
  [0, '1'],
  [1001, '2'],
])('gives its script a timeout of %i ms as %s s, and waits 10 s longer for it', async (timeoutMs, seconds) => {
  const seen: (ExecOptions | undefined)[] = [];
  const exec: Transport['exec'] = async (_script, options) => {
    seen.push(options);
    return { code: 0, stdout: Buffer.from('1 open\n0 refused\n'), stderr: Buffer.alloc(0), elapsedMs: 0 };
  };
  const facts = await dialFromFirst({ dial: () => Promise.reject(new DialError('prohibited', '')), exec }, timeoutMs);
  expect(seen).toMatchObject([{ args: [seconds], timeoutMs: timeoutMs + 10_000 }]);
  expect(String(seen[0]?.input)).toMatch(/^0 10\.0\.0\.2 \d\n1 10\.0\.0\.2 \d\n$/);
  expect(facts.map(({ outcome }) => outcome)).toEqual(['refused', 'open']);
});
