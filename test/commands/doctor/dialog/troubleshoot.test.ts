/** How `doctor --fix` hands over between a client and the members of a fake cluster. */
import { writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { ADDRESSES, FakeCluster, type Name, PORTS } from '../../../support/fake-cluster.ts';
import { replying, typing } from '../../../support/home.ts';
import { variant, variants } from '../../../support/variants.ts';

const cluster = new FakeCluster('built');

async function writeClient(member: Name, keySuffix = ''): Promise<void> {
  const { ca, cert, key } = cluster.state.clients.paths('root');
  const line = `etcdctl --endpoints https://${ADDRESSES[member]}:${PORTS.client} --cacert ${ca} --cert ${cert} --key ${key}${keySuffix} get a`;
  await writeFile(join(cluster.path, 'job.sh'), `${line}\n`);
}

describe('with a stopped member', () => {
  beforeEach(async () => {
    await cluster.etcd.halt('pi2');
    cluster.refresh();
  });

  it('a script’s --yes for a client does not repair the cluster', async () => {
    await writeClient('pi2');
    await cluster.expectRun('doctor lab --client job.sh --fix --yes', 5, 'etcd-wizard doctor lab --fix');
    expect([cluster.etcd.isRunning('pi2'), cluster.hosts.pi2.connections]).toEqual([false, 0]);
  });

  it('a user goes on from the client to the members', async () => {
    await writeClient('pi2');
    await cluster.expectRun('doctor lab --client job.sh --fix', 5, 'Plan for lab', typing('n'));
  });
});

it.each([
  [0, 'sound', false],
  [5, 'still faulty', true],
])('exits with %i after a working client if the members are %s', async (code, _, isStopped) => {
  await writeClient('pi1');
  if (isStopped) await cluster.etcd.halt('pi2');
  cluster.refresh();
  await cluster.expectRun(
    `doctor --explain 'dial tcp ${ADDRESSES.pi2}:${PORTS.client}: connect: connection refused'`,
    code,
    'Endpoints: https:',
    typing('y', ...(isStopped ? ['n', 'y'] : []), 'Another client', './job.sh'),
  );
});

describe('the test of a client after a pasted error', () => {
  const EXPIRED = 'x509: certificate has expired or is not yet valid';

  it.each([
    [EXPIRED, '', 'did not occur'],
    ['curl: (60) SSL certificate problem: unable to get local issuer certificate', '', 'did not occur'],
    ...variants(['Error: open /etc/app/key.pem: no such file or directory', '.missing', undefined]),
    ...variants(['Error: context deadline exceeded', '.missing', undefined]),
  ])('compares "%s" with key%s', async (error, suffix, notice) => {
    await writeClient('pi1', suffix);
    const { stdout, stderr } = await cluster.run(
      ['doctor', '--explain', error],
      typing('y', 'Another client', './job.sh'),
    );
    expect(stdout + stderr).toMatch(/etcdctl’s (?:settings work|key does not exist)/);
    expect(/did not occur|fails differently/.exec(stdout)?.[0]).toBe(notice);
  });

  variant('names no cause for another failure until the user has confirmed how the client runs', async () => {
    await writeClient('pi1', '.missing');
    const answer = async (...more: string[]) => {
      const typed = replying('y', 'Another client', './job.sh', ...more);
      const { stdout, stderr } = await cluster.run(['doctor', '--explain', EXPIRED], typed);
      return [/fails differently/, /key does not exist/].map((pattern) => pattern.test(stdout + stderr));
    };
    expect(await answer()).toEqual([true, false]);
    expect(await answer('Yes')).toEqual([true, true]);
  });

  variant('asks for the folder of relative paths, and tests the client there', async () => {
    const { ca, cert, key } = cluster.state.clients.paths('root');
    const files = `--cacert ${relative(dirname(key), ca)} --cert ${basename(cert)} --key ${basename(key)}`;
    await writeFile(
      join(cluster.path, 'job.sh'),
      `etcdctl --endpoints https://${ADDRESSES.pi1}:${PORTS.client} ${files} get a\n`,
    );
    const typed = replying('y', 'Another client', './job.sh', '', dirname(key));
    const { code, stdout, stderr } = await cluster.run(['doctor', '--explain', EXPIRED], typed);
    expect([code, /does not exist/.test(stdout + stderr)], stdout + stderr).toEqual([0, false]);
    expect(stdout).toContain('settings work');
  });
});
