/** What is made of the answers of dd; the script itself runs in local.test.ts. */
import { describe, expect, it } from 'vitest';
import { measureFsync } from '../../src/hosts/disk.ts';
import { fakeTransport } from '../support/fake-transport.ts';

const copied = (...seconds: (number | string)[]) =>
  seconds.map((each) => `2300 bytes (2.3 kB) copied, ${each} s, 1.0 MB/s\n`).join('');

describe('measureFsync', () => {
  const measure = (answer: { code?: number; stdout?: string; stderr?: string }) =>
    measureFsync(
      fakeTransport('pi1', () => answer),
      '/var/lib/etcd',
    );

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
});
