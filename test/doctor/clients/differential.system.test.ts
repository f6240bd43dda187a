/** A fixed part of what `npm run bench -- slips` runs in full. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findEtcd } from '../../setup/etcd.ts';
import { findServer } from '../../setup/servers.ts';
import { Home } from '../../support/home.ts';
import { Certificates } from './certificates.ts';
import { describeSlip, isMiss, trySlips } from './differential.ts';
import { PROGRAMS } from './programs.ts';

const isAvailable = (await findEtcd('3.5')) && (await findServer('haproxy'));
const folder = new Home().path;

it.skipIf(!isAvailable)(
  'agrees with the real programs on configurations with one slip',
  async () => {
    const results = await trySlips({
      seed: 1,
      clients: PROGRAMS.filter(({ id }) => ['etcdctl', 'etcdctl-env', 'curl', 'haproxy', 'nginx'].includes(id)),
      counts: { settings: 6, other: 0, code: 0 },
      certificates: new Certificates(join(folder, 'certificates')),
      folder,
    });
    expect(results).toHaveLength(30);
    expect(results.filter(isMiss).map(describeSlip)).toEqual([]);
    expect(results.filter(({ grade }) => grade === 'unchecked').length).toBeLessThanOrEqual(3);
  },
  180_000,
);
