/** A fixed part of the matrix that `npm run bench -- clients` runs in full. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findEtcd } from '../../setup/etcd.ts';
import { findServer } from '../../setup/servers.ts';
import { Home } from '../../support/home.ts';
import { Certificates } from './certificates.ts';
import { FAULTS, type Fault } from './faults.ts';
import { listMisses, tryFault } from './matrix.ts';
import { PROGRAMS } from './programs.ts';

const isAvailable = (await findEtcd('3.4')) && (await findEtcd('3.5')) && (await findServer('haproxy'));

describe.skipIf(!isAvailable)('the doctor with real clients', () => {
  const folder = new Home().path;
  const certificates = new Certificates(join(folder, 'certificates'));

  // Only faults whose etcd has a loopback address of its own: other tests take ports on 127.0.0.1.
  it.each([
    ['3.5', 'healthy-intermediate', { etcdctl: 'no fault', curl: 'no fault', haproxy: 'no fault', nginx: 'no fault' }],
    ['3.5', 'other-ca', { curl: 'works', haproxy: 'works', nginx: 'works' }],
    ['3.4', 'no-client-certificate', { curl: 'works', haproxy: 'works', nginx: 'works' }],
    ['3.5', 'files-swapped', { etcdctl: 'works', haproxy: 'no fault', nginx: 'works' }],
    ['3.4', 'key-encrypted', { 'etcdctl-env': 'works', curl: 'works' }],
    ['3.5', 'client-expired', { curl: 'works' }],
    ['3.5', 'peer-port', { curl: 'works', haproxy: 'works' }],
    ['3.4', 'server-no-clientauth', { etcdctl: 'no fault', curl: 'words' }],
    ['3.4', 'gateway-common-name', { etcdctl: 'no fault', curl: 'works', nginx: 'works' }],
    ['3.5', 'healthy-auth', { curl: 'no fault', nginx: 'no fault' }],
  ] as const)('etcd %s, %s: --client names the cause, and its fix works', async (version, id, expected) => {
    const fault = FAULTS.find((each) => each.id === id) as Fault;
    const clients = PROGRAMS.filter((client) => client.id in expected);
    const results = await tryFault({ version, fault, clients, certificates, folder });
    // Not the output: whether a client reports etcd's alert or a broken pipe is a race.
    expect(results.flatMap((result) => listMisses(result, false).map((miss) => `${result.client}: ${miss}`))).toEqual(
      [],
    );
    expect(Object.fromEntries(results.map(({ client, cell }) => [client, cell?.fix.grade ?? 'no fault']))).toEqual(
      expected,
    );
  });
});
