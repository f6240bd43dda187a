import { describe, expect, it } from 'vitest';
import { listLoginRemovals } from '../../../src/ca/vault/unused-logins.ts';
import { profileFor } from './under-test.ts';

const roles = { server: 'etcd', peer: 'etcd', client: 'etcd' };
const profileOf = (vault: object) => profileFor({ address: 'https://vault.home:8200' }, { roles, ...vault });
const perHost = { auth: 'approle', roleId: 'homelab-{host}' };

describe('listLoginRemovals', () => {
  it('names the login of a host that has left, unless its successor has the same', () => {
    expect(listLoginRemovals(profileOf(perHost), 'pi3')).toEqual(['vault delete auth/approle/role/homelab-pi3']);
    expect(listLoginRemovals(profileOf(perHost), 'pi2')).toEqual([]);
    expect(listLoginRemovals(profileOf({ ...perHost, roleId: 'homelab' }), 'pi3'), 'shared by all').toEqual([]);
  });

  it('names all logins of a cluster that has ended', () => {
    const users = { auth: 'userpass', username: 'etcd-{host}', authMount: 'home/{host}', namespace: 'team a' };
    expect(listLoginRemovals(profileOf(users))).toEqual(
      ['pi1', 'pi2', 'root'].map((name) => `vault delete '-namespace=team a' auth/home/${name}/users/etcd-${name}`),
    );
    expect(listLoginRemovals(profileOf({ auth: 'token' }))).toEqual([]);
    const random = { auth: 'approle', roleId: '0a1b2c3d-0000-4000-8000-0123456789ab' };
    expect(listLoginRemovals(profileOf(random))).toEqual(['vault delete auth/approle/role/ROLE']);
  });
});
