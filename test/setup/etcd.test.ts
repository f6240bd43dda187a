/** The tests must run the releases that users get. docs/testing.md says how to update them. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { NEW_CLUSTER_RELEASE } from '../../src/etcd/new-cluster-release.ts';
import { RELEASE_TABLE } from '../../src/etcd/release-table.ts';
import { getMinorVersion } from '../../src/etcd/versions.ts';
import { DEFAULT_ETCD } from './etcd.ts';

it('tests the minor version that new clusters get', () => {
  expect(DEFAULT_ETCD).toBe(getMinorVersion(NEW_CLUSTER_RELEASE));
});

const supported = RELEASE_TABLE.lines.filter(({ ended }) => ended === undefined).map(({ latest }) => latest);

it.each(supported)('pins the Go modules of etcd %s', (version) => {
  const pins = readFileSync(new URL(`etcd-modules/${getMinorVersion(version)}/go.mod`, import.meta.url), 'utf8');
  for (const program of ['server', 'etcdctl', 'etcdutl'])
    expect(pins).toContain(`go.etcd.io/etcd/${program}/v3 v${version} `);
});
