/** Everything by which hosts work by themselves, as it is written there. After a change: npx vitest run test/hosts/timers.test.ts -u */
import { expect, it } from 'vitest';
import { renderHostRenewal } from '../../src/ca/vault/host-renewal.ts';
import type { VaultProfile } from '../../src/ca/vault/identity.ts';
import type { HostTimerFiles } from '../../src/etcd/host-timers.ts';
import { SNAPSHOTS } from '../../src/etcd/host-timers.ts';
import { renderHostSnapshots } from '../../src/features/snapshots/schedule/host-files.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { ALPINE, type Changes, DEBIAN, expectFiles, GENTOO, list, present, type Row } from './timer-files.ts';

it('hosts renew their certificates as in the file', async () => {
  const VAULT = {
    address: 'https://vault.home:8200',
    auth: 'approle',
    roleId: 'id-of-{host}',
    renewOnHosts: true,
    roles: { server: 'server', peer: 'peer', client: 'client' },
  };
  const vault = (changes: Changes): Row => ({ profile: { ca: { source: 'vault', vault: { ...VAULT, ...changes } } } });
  const write = ({ profile: changes, facts, renewal }: Row) => {
    const profile = profileOf({ ...vault({}).profile, ...changes });
    const {
      init,
      package: { manager },
    } = { ...DEBIAN, ...facts };
    return list(
      renderHostRenewal({
        profile,
        vault: profile.ca.vault as VaultProfile,
        host: 'pi1',
        init,
        isAlpine: manager === 'apk',
        ...renewal,
      }),
    );
  };
  await expectFiles('timers-renewal.txt', write, {
    'a name and password in a mount of its own': vault({
      auth: 'userpass',
      roleId: undefined,
      username: 'etcd {host}',
      authMount: 'hosts/{host}/',
      namespace: 'my team',
    }),
    'an address, a path and the usual port': vault({ address: 'https://10.0.0.5/vault/' }),
    'an IPv6 address': vault({ address: 'https://[fd00::5]:8200' }),
    'a mount and roles for each host': vault({
      mount: 'pki-{host}/',
      roles: { server: '{host}', peer: '{host}', client: 'clients/{host}' },
    }),
    'a CA of its own for Vault': { renewal: { caPem: 'the CA\n' } },
    'RSA keys for clients': { renewal: { keyAlgorithms: { 'pi1/client': 'rsa-3072' } } },
    'keys on P-384 for 30 days': { profile: { certificates: { keyAlgorithm: 'ecdsa-p384', validityDays: 30 } } },
    Alpine: ALPINE,
    'another OpenRC': GENTOO,
  });
});

it('hosts save and copy snapshots as in the file', async () => {
  const copies = (to: string, more: Changes = {}) => ({ profile: { snapshots: { copies: { to, ...more } } } });
  const write = ({ profile: changes, facts }: Row) => {
    const profile = profileOf({ snapshots: {}, ...changes });
    const all = [{ ...DEBIAN, ...facts }];
    const files = renderHostSnapshots(profile, profile.snapshots || expect.fail(), all, {
      password: 'word',
    });
    return list(files.pi1 as HostTimerFiles);
  };
  const NAS = copies('ssh://backup@nas.home:2222/srv/etcd', { keep: 5 });
  await expectFiles('timers-snapshots.txt', write, {
    'other times and another folder': { profile: { snapshots: { every: '6h', keep: 3, directory: '/mnt/my-disk' } } },
    'DNS names, one CA and a program of its own': {
      profile: {
        addressing: 'dns',
        ca: { peers: 'same' },
        etcd: { install: 'present', program: '/opt/etcd/bin/etcd' },
      },
    },
    'copies at another computer': NAS,
    'copies at another computer, of Alpine': { ...NAS, ...ALPINE },
    'copies at another computer, of Fedora': { ...NAS, facts: { package: { manager: 'dnf' }, files: {} } },
    'copies at another computer, of an unknown system': { ...NAS, ...GENTOO },
    'copies on a disk': copies('/mnt/usb'),
    'copies in a bucket': copies('s3:https://s3.home:9000/etcd'),
    'copies until now': {
      facts: {
        files: {
          [SNAPSHOTS.settings]: { ...present('x').x, path: SNAPSHOTS.settings, content: 'copy_to=/mnt\n' } as never,
        },
      },
    },
    Alpine: ALPINE,
    'another OpenRC': GENTOO,
  });
});
