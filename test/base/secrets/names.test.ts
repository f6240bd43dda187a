import { expect, it } from 'vitest';
import { dropSecretVariables } from '../../../src/base/secrets/names.ts';

it('other programs get no variable with a secret, a proxy or a setting of etcdctl', () => {
  const kept = { PATH: '/bin', SSH_AUTH_SOCK: '/agent', VAULT_TOKEN_FILE: '/a' };
  const dropped = { VAULT_TOKEN: 'a', DB_PASS: 'b', https_proxy: 'c', ETCDCTL_USER: 'd' };
  expect(dropSecretVariables({ ...kept, ...dropped })).toEqual(kept);
});
