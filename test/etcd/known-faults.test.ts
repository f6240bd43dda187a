import { describe, expect, it } from 'vitest';
import { renderReleasesTable } from '../../src/etcd/docs.ts';
import { findKnownFaults, rateRelease } from '../../src/etcd/known-faults.ts';
import { KNOWN_FAULTS } from '../../src/etcd/known-faults-table.ts';
import { LATEST_RELEASES } from '../../src/etcd/release-table.ts';

const idsOf = (version: string, situation = {}): string[] => findKnownFaults(version, situation).map(({ id }) => id);

describe('the table of known faults', () => {
  it('has a source and one sentence for each, under a name of its own', () => {
    expect(new Set(KNOWN_FAULTS.map(({ id }) => id)).size).toBe(KNOWN_FAULTS.length);
    for (const { id, harm, source } of KNOWN_FAULTS) {
      expect(id).toMatch(/^[a-z]+(-[a-z]+)*$/);
      expect(harm).toMatch(/^[A-Z].{20,58}\.$/);
      expect(source).toMatch(
        /^https:\/\/github\.com\/etcd-io\/etcd\/(issues\/\d+|security\/advisories\/GHSA(-\w{4}){3})$/,
      );
    }
  });

  it('names releases that exist, the one with the fault before the one that mends it', () => {
    const latest = new Map(LATEST_RELEASES.map((each) => [each.slice(0, 3), Number(each.slice(4))]));
    for (const { id, affected } of KNOWN_FAULTS)
      for (const [minor, [first, mended = latest.get(minor) ?? -1]] of Object.entries(affected)) {
        expect(first, `${id} ${minor}`).toBeLessThanOrEqual(mended);
        expect(mended, `${id} ${minor}`).toBeLessThanOrEqual(latest.get(minor) ?? -1);
      }
  });
});

describe('findKnownFaults', () => {
  it.each([
    ['3.3.20', 'log-checksum', false],
    ['3.3.21', 'log-checksum', true],
    ['3.3.22', 'log-checksum', false],
    ['3.4.8', 'log-checksum', true],
    ['3.5.3', 'auth-start', true],
    ['3.6.3', 'promoted-learners', true],
    ['3.6.4', 'promoted-learners', false],
    ['3.4.45', 'unfinished-handshakes', true],
    ['3.7.2', 'unfinished-handshakes', false],
    ['3.10.0', 'lost-writes', false],
  ])('%s: %s is %s', (version, id, isAffected) => {
    expect(idsOf(version).includes(id)).toBe(isAffected);
  });

  it('begins with the worst', () => {
    expect(findKnownFaults('3.5.3').map(({ severity }) => severity)).toEqual(
      ['data', 'start', 'security', 'other'].flatMap((each) =>
        findKnownFaults('3.5.3').flatMap(({ severity }) => (severity === each ? [each] : [])),
      ),
    );
  });

  it('leaves out what cannot matter', () => {
    expect(idsOf('3.5.3', { auth: false })).not.toContain('auth-start');
  });
});

describe('rateRelease', () => {
  it.each(['3.5.37', '3.6.18', '3.7.4', '3.7.5', '3.8.0'])('finds nothing against %s', (version) => {
    expect(rateRelease(version)).toEqual({ version, faults: [], isRecommended: true });
  });

  it.each([
    ['3.2.1', '3.3.27'],
    ['3.3.27', '3.4.45'],
    ['3.4.45', '3.5.37'],
    ['3.5.16', '3.5.37'],
    ['3.6.0', '3.6.18'],
    ['3.7.0', '3.7.5'],
  ])('names a better release than %s: %s', (version, recommendedVersion) => {
    expect(rateRelease(version)).toMatchObject({ recommendedVersion, isRecommended: false });
  });

  it('counts a fault that concerns few clusters only where it is known to concern this one', () => {
    expect(rateRelease('3.5.35').isRecommended).toBe(true);
    expect(rateRelease('3.5.35', { auth: true })).toMatchObject({ isRecommended: false, recommendedVersion: '3.5.37' });
  });

  it('says since when a minor version gets no fixes', () => {
    expect(rateRelease('3.4.45').endOfLifeDate).toBe('2026-06-01');
  });
});

it('the table in the documentation has each fault below its severity', () => {
  const table = renderReleasesTable();
  expect(table.split('\n')).toHaveLength(2 + 4 + KNOWN_FAULTS.length);
  expect(table).toContain(
    '| **Data loss, corruption or inconsistency** | | | |\n| 3.5.0 to 3.5.2 | Members killed under load can lose writes. | 3.5.3 | [13766](https://github.com/etcd-io/etcd/issues/13766) |',
  );
});
