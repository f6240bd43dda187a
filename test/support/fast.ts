/** Takes deliberate slowness out of tests that are about something else. */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { beforeAll, onTestFinished, vi } from 'vitest';

const { scrypt } = crypto;

/** scrypt derives keys at a low cost in this file. test/compatibility/ opens files that were packed at the real one. */
export function cheapenScrypt(): void {
  beforeAll(() => {
    type Arguments = Parameters<typeof scrypt>;
    const spy = vi
      .spyOn(crypto, 'scrypt')
      .mockImplementation((...[password, salt, bytes, cost, done]: Arguments) =>
        scrypt(password, salt, bytes, { ...cost, N: 16 }, done),
      );
    syncBuiltinESMExports();
    return () => {
      spy.mockRestore();
      syncBuiltinESMExports();
    };
  });
}

/** Moves the clock of deadlines forward by that much at each reading, until the test ends. */
export function hurryDeadlines(stepMs: number): void {
  const now = performance.now.bind(performance);
  let ahead = 0;
  const spy = vi.spyOn(performance, 'now').mockImplementation(() => {
    ahead += stepMs;
    return now() + ahead;
  });
  onTestFinished(() => spy.mockRestore());
}
