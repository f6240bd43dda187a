/** Hosts that this computer knows, as suggestions while the user types. */

import { describe, expect, it } from 'vitest';
import { importHosts, listOfferedHosts, suggestHosts } from '../../src/wizard/import.ts';
import type { HostAnswer } from '../../src/wizard/types.ts';
import { host } from './walk.ts';

const ATTIC = host('Attic', '10.0.0.1', { dnsNames: ['roof.home'], ssh: { host: 'top.lan', user: 'pi' } });
const KNOWN = {
  hosts: [
    { from: 'config', host: ATTIC, model: 'Pi 4' },
    { from: 'neighbours', host: host('', '10.0.0.2'), model: 'Pi 5' },
    { from: 'known_hosts', host: host('', '10.0.0.3') },
    { from: 'hosts', host: host('cellar', 'fd00::a') },
  ],
  warnings: [],
};
const [NAMED, MODEL, BARE, CELLAR] = ['Attic: config', '10.0.0.2 (Pi 5): -', '10.0.0.3: known_hosts', 'cellar: hosts'];

it.each([
  ['', [NAMED, MODEL, CELLAR]],
  ['10.', [NAMED, MODEL, BARE]],
  [' aT ', [NAMED]],
  ['roof', [NAMED]],
  ['top', [NAMED]],
  ['ann@c', [CELLAR]],
  ['tic', []],
  ['attic, c', []],
])('suggests for %j the hosts that begin so, with their source', (typed, expected) => {
  expect(suggestHosts(KNOWN, [], typed).map(({ label, from = '-' }) => `${label}: ${from}`)).toEqual(expected);
});

it('gives a suggestion the typed login, else leaves its own', () => {
  expect(suggestHosts(KNOWN, [], 'ann@at')[0]?.host).toEqual({ ...ATTIC, ssh: { host: 'top.lan', user: 'ann' } });
  expect(suggestHosts(KNOWN, [], 'at')[0]?.host).toEqual(ATTIC);
});

it('takes 99 hosts, and no more', () => {
  const many = Array.from({ length: 100 }, (_, index) => host('', `10.0.1.${index + 1}`));
  const { hosts, refused } = importHosts(many, []);
  expect([hosts.length, refused]).toEqual([99, ['You can add at most 99 hosts.']]);
});

describe('importing hosts', () => {
  const from = (each: HostAnswer) => ({ from: '~/.ssh/config', host: each });
  const found = {
    hosts: [host('pi1', '10.0.0.1'), host('again', '10.0.0.1'), host('self', '127.0.0.1'), host('', '10.0.0.2')].map(
      from,
    ),
    warnings: [],
  };

  it('offers each new address once, except those that other hosts cannot reach', () => {
    expect(listOfferedHosts(found, []).map((each) => each.host.name)).toEqual(['pi1', '']);
    expect(listOfferedHosts(found, [host('x', '10.0.0.1')]).map((each) => each.host.address)).toEqual(['10.0.0.2']);
    const v6 = { warnings: [], hosts: [{ from: 'known_hosts', host: host('pi6', 'fd00::ab') }] };
    expect(listOfferedHosts(v6, [host('x', 'FD00::AB')])).toEqual([]);
  });

  it('replaces missing and duplicate names and rejects duplicate addresses', () => {
    const { hosts, refused } = importHosts(
      [host('PI1', '10.0.0.5'), host('', '10.0.0.6'), host('y', '10.0.0.1')],
      [host('pi1', '10.0.0.1')],
    );
    expect(hosts.map(({ name }) => name)).toEqual(['pi1', 'pi2', 'pi3']);
    expect(refused).toEqual(['10.0.0.1 is already used by pi1.']);
  });
});
