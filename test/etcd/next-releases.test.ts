import { expect, it } from 'vitest';
import { listNextReleases } from '../../src/etcd/next-releases.ts';

it('proposes the latest fixes first, then the next minor version', () => {
  expect(listNextReleases('3.5.33')).toEqual(['3.5.37', '3.6.18']);
  expect(listNextReleases('3.7.5')).toEqual([]);
});

it('proposes no minor version for which the present patch release is too old', () => {
  expect(listNextReleases('3.5.16')).toEqual(['3.5.37']);
});

it('proposes a minor version without further fixes only where the way leads through it', () => {
  expect(listNextReleases('3.4.23')).toEqual(['3.5.37']);
  expect(listNextReleases('3.3.27')).toEqual(['3.4.45']);
});

it('proposes only archives that are there, the latest patch release first', () => {
  expect(listNextReleases('3.4.23', ['3.5.16', '3.4.23', '3.5.33', '3.6.14', '3.3.27'])).toEqual(['3.5.33', '3.5.16']);
});
