import { expect, it } from 'vitest';
import { toFlagName } from '../../src/etcd/known-flags.ts';

it.each([
  ['client-transport-security', 'allowed-cn', 'client-cert-allowed-cn'],
  ['peer-transport-security', 'allowed-cn', 'peer-cert-allowed-cn'],
  ['peer-transport-security', 'key-file', 'peer-key-file'],
])('%s.%s is the flag %s', (section, key, flag) => expect(toFlagName(section, key)).toBe(flag));
