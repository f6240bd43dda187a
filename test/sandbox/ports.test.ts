import { expect, it } from 'vitest';

/** A copy of the module with its own state, like another process that starts its search at the same port. */
const load = (copy: string): Promise<typeof import('../../src/sandbox/ports.ts')> =>
  import(/* @vite-ignore */ `${import.meta.dirname}/../../src/sandbox/ports.ts?${copy}`);

it('two programs never get the same port, even before either listens on it', async () => {
  const [one, other] = [await load('one'), await load('other')];
  const ports = [await one.findFreePorts(60), await other.findFreePorts(60), await one.findFreePorts(60)];
  expect(new Set(ports.flat()).size).toBe(180);
});
