/** Everything by which hosts work by themselves, as it is written there. After a change: npx vitest run test/hosts/timers.test.ts -u */
import { expect, it } from 'vitest';
import type { HostFacts } from '../../src/base/facts.ts';
import { renderHostRenewal } from '../../src/ca/vault/host-renewal.ts';
import type { VaultProfile } from '../../src/ca/vault/identity.ts';
import type { HostTimerFiles } from '../../src/etcd/host-timers.ts';
import { SNAPSHOTS } from '../../src/etcd/host-timers.ts';
import { renderHostNotices } from '../../src/features/alerts/host-files.ts';
import { renderHostSnapshots } from '../../src/features/snapshots/schedule/host-files.ts';
import type { Profile } from '../../src/profile/schema.ts';
import { type Files, showFiles } from '../compare-files.ts';
import { profileOf } from '../etcd/fixtures.ts';

type Changes = Record<string, unknown>;
type Facts = Pick<HostFacts, 'host' | 'init' | 'package' | 'files'>;
interface Row {
  profile?: Changes;
  facts?: Partial<Facts>;
  renewal?: Partial<Parameters<typeof renderHostRenewal>[0]>;
}

const PROGRAMS = ['curl', 'openssl', 'restic', 'ssh'].map((name) => `/usr/bin/${name}`);
const present = (...paths: string[]): HostFacts['files'] =>
  Object.fromEntries(
    paths.map((path) => [path, { path, kind: 'file', mode: 0o755, owner: 'root', group: 'root', size: 1 }]),
  );
const DEBIAN: Facts = { host: 'pi1', init: 'systemd', package: { manager: 'apt' }, files: present(...PROGRAMS) };
const ALPINE: Row = { facts: { init: 'openrc', package: { manager: 'apk' }, files: {} } };
const GENTOO: Row = { facts: { init: 'openrc', package: { manager: 'none' }, files: {} } };

/** The scripts are the same everywhere: tests run them. */
const list = ({ files, start }: HostTimerFiles): Files =>
  new Map([
    ...files.map(({ path, text, mode }) => {
      const shown = path.endsWith('.sh') ? `${text.split('\n', 1)[0]}\n…\n` : text.replaceAll(/issues\/\d+/g, '…');
      return [`${path} ${mode.toString(8)}`, shown] as const;
    }),
    ['then', start.map((line) => `$ ${line}\n`).join('')],
  ]);

async function expectFiles(name: string, write: (row: Row) => Promise<Files> | Files, rows: Record<string, Row>) {
  const others: Record<string, Files> = {};
  for (const [title, row] of Object.entries(rows)) others[title] = await write(row);
  await expect(showFiles(await write({}), others)).toMatchFileSnapshot(`timers-${name}.txt`);
}

it('hosts renew their certificates as in the file', async () => {
  const VAULT = {
    address: 'https://vault.home:8200',
    ...{ auth: 'approle', roleId: 'id-of-{host}', renewOnHosts: true },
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
        ...{ profile, vault: profile.ca.vault as VaultProfile, host: 'pi1', init, isAlpine: manager === 'apk' },
        ...renewal,
      }),
    );
  };
  await expectFiles('renewal', write, {
    'a name and password in a mount of its own': vault({
      ...{
        auth: 'userpass',
        roleId: undefined,
        username: 'etcd {host}',
        authMount: 'hosts/{host}/',
        namespace: 'my team',
      },
    }),
    'an address, a path and the usual port': vault({ address: 'https://10.0.0.5/vault/' }),
    'an IPv6 address': vault({ address: 'https://[fd00::5]:8200' }),
    'a mount and roles for each host': vault({
      ...{ mount: 'pki-{host}/', roles: { server: '{host}', peer: '{host}', client: 'clients/{host}' } },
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
    const files = renderHostSnapshots(profile, profile.snapshots as NonNullable<Profile['snapshots']>, all, {
      password: 'word',
    });
    return list(files.pi1 as HostTimerFiles);
  };
  const NAS = copies('ssh://backup@nas.home:2222/srv/etcd', { keep: 5 });
  await expectFiles('snapshots', write, {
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

it('hosts watch each other and write as in the file', async () => {
  const to = (text: string, more: Changes = {}): Row => ({ profile: { notify: { to: text, ...more } } });
  const write = async ({ profile: changes, facts }: Row) => {
    const profile = profileOf({ ...to('ntfy:https://ntfy.home/etcd').profile, ...changes });
    const { pi1 } = await renderHostNotices(profile, profile.notify as NonNullable<Profile['notify']>, [
      { ...DEBIAN, ...facts },
    ]);
    return list(pi1 as HostTimerFiles);
  };
  await expectFiles('notify', write, {
    'a room of Matrix': to('matrix:https://matrix.home/!room:home'),
    'mail by a login': to('mail:me@home.org', { server: 'smtp://mail.home', login: 'etcd@home.org' }),
    'mail from server to server': to('mail:me@home.org', { server: 'smtp://mail.home:26' }),
    'mail by TLS': to('mail:me@home.org', { server: 'smtps://mail.home', login: 'etcd' }),
    'a webhook': to('webhook'),
    'a command': to('command:/usr/local/bin/tell'),
    'a log on a disk of its own': { profile: { etcd: { walDir: '/mnt/log/wal' } } },
    'Debian without programs': { facts: { files: {} } },
    Alpine: ALPINE,
    'another OpenRC': GENTOO,
  });
});
