import { expect, it } from 'vitest';
import { buildConnectOptions } from '../../src/runner/connect-options.ts';

it.each([
  [{}, { sudoPassword: undefined, isPasswordPreset: false }],
  [{ sudoPassword: 'for sudo' }, { sudoPassword: 'for sudo', isPasswordPreset: false }],
  [{ sshPassword: '' }, { sudoPassword: undefined, isPasswordPreset: true }],
])('connections know of the given passwords %j', (secrets, expected) => {
  const io = { environment: {}, paths: {}, secrets } as never;
  expect(buildConnectOptions(io, {} as never, new AbortController().signal)).toMatchObject(expected);
});
