/** Hosts that this computer knows, as suggestions while the user types. */
import { expect, it } from 'vitest';
import { importHosts, listOfferedHosts, suggestHosts } from '../../src/wizard/import.ts';
import type { HostAnswer } from '../../src/wizard/types.ts';

const host = (name: string, address: string, more: Partial<HostAnswer> = {}): HostAnswer => ({
  name,
  address,
  dnsNames: [],
  ssh: {},
  ...more,
});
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

it('offers no address that the list has in other letters', () => {
  expect(listOfferedHosts(KNOWN, [host('a', 'FD00::A')])).toEqual(KNOWN.hosts.slice(0, 3));
});

it('gives a free name to a host whose name is taken in other letters', () => {
  const present = [host('ATTIC', '10.0.0.8'), host('PI3', '10.0.0.9')];
  expect(importHosts([ATTIC], present)).toEqual({ hosts: [...present, { ...ATTIC, name: 'pi4' }], refused: [] });
});

it('takes 99 hosts, and no more', () => {
  const many = Array.from({ length: 100 }, (_, index) => host('', `10.0.1.${index + 1}`));
  const { hosts, refused } = importHosts(many, []);
  expect([hosts.length, refused]).toEqual([99, ['More than 99 hosts are not taken.']]);
});
