import type { Connections } from '../../src/runner/check-timers.ts';
import { fakeTransport } from '../support/fake-transport.ts';

/** @param results by host: what its timer reported; the others cannot be reached */
export const reporting = (results: Record<string, string>): Connections => ({
  async open(name) {
    if (results[name] === undefined) throw new Error('no route');
    return fakeTransport(name, () => ({ stdout: results[name] }));
  },
});
