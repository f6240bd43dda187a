import { spawn } from 'node:child_process';
import type { WizardError } from '../../../src/base/errors.ts';
import { Output } from '../../../src/hosts/output.ts';
import type { Transport } from '../../../src/hosts/transport.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

/** A host whose programs are those of `path`; scripts run here. */
export const shellTransport = (path: string): Transport =>
  fakeTransport('pi1', async (script, { args = [], onLine }) => {
    const child = spawn('sh', ['-c', script, 'sh', ...args], { env: { PATH: path } });
    const [stdout, stderr] = (['stdout', 'stderr'] as const).map((name) => {
      const output = new Output((line) => onLine?.(line, name));
      child[name].on('data', (chunk: Buffer) => output.take(chunk));
      return output;
    });
    const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
    return { code, stdout: String(stdout?.all()), stderr: String(stderr?.all()) };
  });

export const failureOf = (promise: Promise<void>): Promise<WizardError> =>
  promise.then(
    () => {
      throw new Error('did not fail');
    },
    (thrown: WizardError) => thrown,
  );
