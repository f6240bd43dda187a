/** What the records of the facts script say of etcd's processes, file systems and packages. */
import { expect, it } from 'vitest';
import { type Records, record, reportOf } from './discovery/report.ts';

const read = (...records: Records) => reportOf(...records).facts;

it('an address counts as leased by a lease only', () => {
  const { addresses } = read(
    ...['2: eth0 inet 10.0.0.1/24', '3: eth1 inet 10.0.1.1/24'].map((line) => record('ip', [line])),
    ...[record('lease', ['name', 'eth0']), record('other', ['name', 'eth1'])],
  );
  expect(addresses.map(({ dynamic }) => dynamic)).toEqual([true, false]);
});
