/** Patroni's own command with what `handoff patroni` prints, on members with TLS. PostgreSQL itself is not needed for that. */
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestCluster } from '../../../health/cluster.ts';
import { findEtcd } from '../../../setup/etcd.ts';
import { must } from '../../../setup/process.ts';
import { findServer } from '../../../setup/servers.ts';
import { Home } from '../../../support/home.ts';
import { runningCluster } from '../../../support/running-cluster.ts';

const [etcd, patroni] = [await findEtcd('3.5'), await findServer('patroni')];

describe.skipIf(etcd === undefined || patroni === undefined)('Patroni', () => {
  const home = new Home();
  const at = (name: string) => join(home.path, name);
  let cluster: TestCluster;
  let printed: string;

  beforeAll(async () => {
    cluster = await runningCluster(home, etcd?.etcd ?? '', ['patroni']);
    await home.run(['certs', 'export', './lab.yaml', '--client', 'patroni', '--out', 'files']);
    printed = (await home.run(['handoff', 'patroni', './lab.yaml'])).stdout;
  }, 90_000);
  afterAll(async () => await cluster?.remove());

  it('reads and changes its settings in this etcd', async () => {
    const { program, env } = patroni ?? expect.fail();
    // The printed places need root.
    const files = { 'ca.pem': 'ca.pem', 'client.pem': 'patroni.pem', 'client-key.pem': 'patroni-key.pem' };
    const section = Object.entries(files).reduce(
      (text, [from, to]) => text.replace(`/etc/patroni/etcd-lab/${from}`, at(`files/${to}`)),
      printed,
    );
    await writeFile(at('patroni.yml'), `scope: pg\nname: pg1\n${section}\n`);
    const patronictl = (...args: string[]) =>
      must(program('usr/bin/patronictl'), ['-c', at('patroni.yml'), ...args], { env });
    // As the first server of a PostgreSQL cluster leaves them.
    const shell = (await home.run(['handoff', 'etcdctl', './lab.yaml', '--client', 'patroni'])).stdout;
    const put = `eval "$1"; command etcdctl put /service/pg/config '{"ttl":30}'`;
    await must('sh', ['-c', put, 'sh', shell], {
      env: { PATH: `${dirname(etcd?.etcdctl ?? '')}:${process.env.PATH}` },
    });
    await patronictl('edit-config', '--force', '--quiet', '--set', 'ttl=45', 'pg');
    expect(await patronictl('show-config', 'pg')).toContain('ttl: 45');
  });
});
