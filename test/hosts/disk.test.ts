/** What is made of the answers of dd; the script itself runs in local.test.ts. */
import { describe, expect, it } from 'vitest';
import { measureFsync } from '../../src/hosts/disk.ts';
import type { ExecOptions } from '../../src/hosts/transport.ts';
import { fakeTransport } from '../support/fake-transport.ts';

const copied = (...seconds: (number | string)[]) =>
  seconds.map((each) => `2300 bytes (2.3 kB) copied, ${each} s, 1.0 MB/s\n`).join('');

describe('measureFsync', () => {
  const measure = (answer: { code?: number; stdout?: string; stderr?: string }) =>
    measureFsync(
      fakeTransport('pi1', () => answer),
      '/var/lib/etcd',
    );

  it('takes median and 99th percentile of all writes, whatever their order', async () => {
    const times = Array.from({ length: 40 }, (_, index) => (40 - index) / 1000);
    expect(await measure({ stderr: copied(...times) })).toEqual({ p50Ms: 20, p99Ms: 40, samples: 40 });
    expect(await measure({ stderr: copied('5e-04') })).toEqual({ p50Ms: 0.5, p99Ms: 0.5, samples: 1 });
    expect(await measure({ stderr: copied('0.002', '0.001') })).toEqual({ p50Ms: 1, p99Ms: 2, samples: 2 });
  });

  // Hundredths of a second and number of writes, with and without a flush.
  it.each([
    ['notrunc,fsync 50 10\nnotrunc 10 10\n', { p50Ms: 40, p99Ms: 40, samples: 10 }],
    ['notrunc,fsync 10 10\nnotrunc 10 10\n', { p50Ms: 0.1, p99Ms: 0.1, samples: 10 }],
  ])('takes the mean of a dd that shows no times: %j', async (stdout, times) => {
    expect(await measure({ stdout })).toEqual(times);
  });

  it.each([
    ['a failure', { code: 1, stdout: copied(0.001), stderr: 'dd: No space left on device\n' }],
    ['no time', { stderr: 'warning\n\ndd: No space left on device\n' }],
    ['half a measurement', { stdout: 'notrunc,fsync 50 10\n', stderr: 'dd: No space left on device\n' }],
    ['no writes', { stdout: 'notrunc,fsync 50 0\nnotrunc 10 0\n', stderr: 'dd: No space left on device\n' }],
  ])('reports the last line of the host after %s', async (_, answer) => {
    await expect(measure(answer)).rejects.toMatchObject({
      code: 'remote',
      host: 'pi1',
      why: 'dd: No space left on device',
    });
  });

  it('names the folder, and quotes the last five lines', async () => {
    await expect(measure({ code: 1, stderr: '1\n2\n3\n4\n5\n6\n' })).rejects.toMatchObject({
      message: 'The disk under /var/lib/etcd could not be measured',
      ...{ step: 'measure the disk', evidence: [...'23456'] },
    });
  });

  it('takes the slowest of a hundred writes for an exception, and a single write for a measurement', async () => {
    expect((await measure({ stderr: copied(9, ...Array<number>(99).fill(0.001)) })).p99Ms).toBe(1);
    expect(await measure({ stdout: 'notrunc,fsync 5 1\nnotrunc 1 1\n' })).toEqual({ p50Ms: 40, p99Ms: 40, samples: 1 });
  });

  it('measures as root unless the folder needs none', async () => {
    const asked: (boolean | undefined)[] = [];
    const host = fakeTransport('pi1', (_, { privileged }: ExecOptions) => {
      asked.push(privileged);
      return { stderr: copied(0.001) };
    });
    await measureFsync(host, '/x');
    await measureFsync(host, '/x', { privileged: false });
    expect(asked).toEqual([true, false]);
  });
});
