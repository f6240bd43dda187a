/** Which pending edits a run sets aside, so that it works with their old values. */
import { describe, expect, it } from 'vitest';
import { canWait, listPendingEdits, takeFields, withoutBypassed } from '../../src/plan/applied/pending-edits.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { hostsOf } from './scenes.ts';

function listHostsOfRun(edited: Record<string, unknown>) {
  const [applied, wanted] = [profileOf(hostsOf(3)), profileOf(edited)];
  return takeFields(wanted, applied, listPendingEdits(applied, wanted).filter(canWait)).hosts;
}

describe('a run that owns no field', () => {
  it('uses a changed address at once, while another edit of that host waits', () => {
    const [host] = listHostsOfRun(hostsOf(3, { address: '10.0.99.1', clientPort: 2479 }));
    expect(host?.address).toBe('10.0.99.1');
    expect(host?.clientPort).toBeUndefined();
  });

  it.each([
    ['a host that was removed', 2, ['pi1', 'pi2']],
    ['a host that was added', 4, ['pi1', 'pi2', 'pi3']],
  ])('leaves out %s', (_name, count, names) => {
    expect(listHostsOfRun(hostsOf(count)).map(({ name }) => name)).toEqual(names);
  });
});

type Settings = Record<string, unknown>;

const listEdits = (applied: Settings, wanted: Settings) => listPendingEdits(profileOf(applied), profileOf(wanted));
const patroni = (fields: Settings) => ({ consumers: [{ kind: 'patroni', ...fields }] });
const connected = (...members: string[]) => patroni({ connected: true, members });
const archive = (folder: string, version: string) => ({
  etcd: { install: 'archive', archives: [{ arch: 'arm64', path: `${folder}/etcd-v${version}-linux-arm64.tar.gz` }] },
});
const vault = (address: string) => ({
  ca: { source: 'vault', vault: { address, roles: { server: 'server', peer: 'peer', client: 'client' } } },
});

it.each<[string, Settings, Settings, string[]]>([
  ['the cluster token', { etcd: { token: 'one' } }, { etcd: { token: 'other' } }, []],
  ['the folder of an archive', archive('/a', '3.5.21'), archive('/b', '3.5.21'), []],
  ['the release of an archive', archive('/a', '3.5.21'), archive('/a', '3.5.22'), ['etcd.archives']],
  ['Vault’s address', vault('https://a.home'), vault('https://b.home'), []],
  ['the hosts of installed files', patroni({ members: ['pi1'] }), patroni({ members: ['pi2'] }), []],
  ['the hosts of a connected program', connected('pi1'), connected('pi2'), ['consumers.patroni.members']],
  ['a program without hosts', { consumers: [] }, { consumers: ['patroni'] }, ['consumers.patroni']],
])('tells an edit from a change of access: %s', (_title, applied, wanted, fields) => {
  expect(listEdits(applied, wanted).map(({ path }) => path.join('.'))).toEqual(fields);
});

it('counts the CA’s access fields as edits if the kind of CA changes, too', () => {
  const { ca } = vault('https://a.home');
  expect(listEdits({}, { ca: { ...ca, dedicated: true } }).map(({ path }) => path.join('.'))).toContain('ca.dedicated');
});

it('lists an archive once if it has another URL and release', () => {
  const at = (version: string) => {
    const url = `https://mirror.home/etcd-v${version}-linux-arm64.tar.gz`;
    return { etcd: { install: 'archive', archives: [{ arch: 'arm64', url }] } };
  };
  expect(listEdits(at('3.5.21'), at('3.5.22'))).toHaveLength(1);
});

it.each<[string, Settings, Settings, boolean]>([
  ['a program gets another host', connected('pi1'), connected('pi1', 'pi2'), true],
  ['a program loses one of its hosts', connected('pi1', 'pi2'), connected('pi1'), false],
  ['a program is removed', connected('pi1'), { consumers: [] }, false],
  ['a program has another setting', patroni({ client: 'root' }), patroni({}), true],
  ['a field of etcd changes', { etcd: { clientPort: 2479 } }, {}, true],
  ['a host loses a field', hostsOf(3, { clientPort: 2479 }), hostsOf(3), true],
])('lets an edit wait unless a host would still get keys: %s', (_title, applied, wanted, waits) => {
  expect(listEdits(applied, wanted).map(canWait)).toEqual([waits]);
});

it('does not take what a profile file has applied for an edit of the saved profile', () => {
  const [profile, saved] = [profileOf({ snapshots: {} }), profileOf()];
  const edits = listPendingEdits(profile, saved);
  expect(withoutBypassed(edits, { serial: 1, profile, saved })).toEqual([]);
  expect(withoutBypassed(edits, { serial: 1, profile })).toEqual(edits);
});

describe('putting old values back', () => {
  function putBack(applied: Settings, wanted: Settings, ...fields: string[]) {
    const edits = fields.map((field) => ({ path: field.split('.'), from: undefined, to: undefined }));
    return takeFields(profileOf(wanted), profileOf(applied), edits);
  }

  it('takes the fields of a release together', () => {
    const wanted = { etcd: { install: 'package', clientPort: 2479 } };
    const applied = archive('/a', '3.5.21');
    expect(putBack(applied, wanted, 'etcd.install', 'etcd.clientPort')).toEqual(profileOf(applied));
  });

  it('keeps the order of the flags, and does not bring back one whose removal applies', () => {
    const applied = { etcd: { extraArgs: { 'log-level': 'debug', 'max-wals': '9', 'max-snapshots': '9' } } };
    const wanted = { etcd: { extraArgs: { 'max-wals': '9' } } };
    const { extraArgs } = putBack(applied, wanted, 'etcd.extraArgs.log-level').etcd;
    expect(Object.keys(extraArgs)).toEqual(['log-level', 'max-wals']);
  });

  it('takes fields of two sections that are valid only together', () => {
    const applied = { addressing: 'dns', ...hostsOf(1, { dnsNames: ['etcd.home'] }) };
    expect(putBack(applied, hostsOf(1), 'addressing', 'hosts.pi1.dnsNames')).toEqual(profileOf(applied));
  });

  it('skips only the section that would make the profile invalid', () => {
    const applied = { ...hostsOf(2, { address: '10.0.21.1' }, { address: '10.0.11.1' }), snapshots: {} };
    const profile = putBack(applied, hostsOf(2), 'hosts.pi1.address', 'snapshots');
    expect(profile).toEqual(profileOf({ ...hostsOf(2), snapshots: {} }));
  });
});
