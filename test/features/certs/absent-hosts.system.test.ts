/** Repairs of a cluster that is missing a host, on fake hosts. `test/lab/neglect.ts` has them on real ones. */
import { describe, expect, it } from 'vitest';
import { FakeCluster, type Name } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const CERTIFICATE = '/etc/etcd/ssl/server.pem';
const CA = '/etc/etcd/ssl/ca.pem';
const HOSTS = ['pi1', 'pi2', 'pi3'] as const;

const readAll = (path: string) => HOSTS.map((name) => cluster.hosts[name].files.get(path)?.text);
const listChanged = (path: string, before: readonly unknown[]) =>
  HOSTS.filter((_, index) => readAll(path)[index] !== before[index]);

async function switchOff(name: Name): Promise<void> {
  cluster.hosts[name].refusesLogins = true;
  await cluster.etcd.halt(name);
  cluster.refresh();
}

/** @returns the exit code, the ids of the last plan's findings, and the last event */
async function runJson(line: string) {
  const { code, stdout } = await cluster.run([...line.split(' '), '--yes', '--json']);
  const events = stdout.split('\n').flatMap((each) => (each === '' ? [] : JSON.parse(each)));
  const { findings = [] } = events.findLast(({ type }) => type === 'plan')?.plan ?? {};
  const ids: string[] = findings.map(({ id }: { id: string }) => id);
  return { code, ids, end: events.findLast(({ type }) => type === 'finished') };
}

describe('certs renew', () => {
  it('renews the members that it reaches, and names the other one', async () => {
    await switchOff('pi3');
    const before = readAll(CERTIFICATE);
    const { code, ids, end } = await runJson('certs renew lab --all');
    expect({ code, skipped: end.skipped }).toEqual({ code: 4, skipped: ['pi3'] });
    expect(ids).toContain('host-skipped');
    expect(listChanged(CERTIFICATE, before)).toEqual(['pi1', 'pi2']);
    expect((await cluster.state.read()).operations).toBeUndefined();
  });

  it('leaves a reinstalled host untouched, and leads to its replacement', async () => {
    await cluster.lose('pi3');
    await cluster.expectRun('certs renew lab --all --yes', 4, 'etcd-wizard member replace lab pi3');
    expect([...cluster.hosts.pi3.files.keys()]).toEqual([]);
  });

  it('renews the last member without a quorum, and says that nothing was verified', async () => {
    for (const name of ['pi2', 'pi3'] as const) await switchOff(name);
    const before = readAll(CERTIFICATE);
    await cluster.expectRun('certs renew lab --all --yes', 4, 'Nothing was verified');
    expect(listChanged(CERTIFICATE, before)).toEqual(['pi1']);
  });
});

describe('certs rotate-ca', () => {
  it('needs every host for an overlap', async () => {
    await switchOff('pi3');
    expect(await runJson('certs rotate-ca lab')).toMatchObject({ code: 1, ids: ['unreachable'] });
  });

  it('replaces a lost CA without a host, which the next unattended renewal brings up to date', async () => {
    cluster.hosts.pi3.refusesLogins = true;
    const before = readAll(CA);
    expect(await runJson('certs rotate-ca lab --lost')).toMatchObject({ code: 4, end: { skipped: ['pi3'] } });
    expect(listChanged(CA, before)).toEqual(['pi1', 'pi2']);
    await cluster.expectRun('certs renew lab --due', 4, 'pi3');

    cluster.hosts.pi3.refusesLogins = false;
    await cluster.expectRun('certs renew lab --due', 0, 'pi3');
    expect(new Set(readAll(CA)).size).toBe(1);
    await cluster.expectRun('plan lab', 0, 'nothing to do');
  });

  it('gives a host that was missing after a theft no keys in an unattended renewal', async () => {
    cluster.hosts.pi3.refusesLogins = true;
    const before = readAll(CA);
    expect(await runJson('certs rotate-ca lab --stolen')).toMatchObject({ code: 4, end: { skipped: ['pi3'] } });

    cluster.hosts.pi3.refusesLogins = false;
    await cluster.expectRun('certs renew lab --due', 4, 'etcd-wizard member remove lab pi3');
    expect(listChanged(CA, before)).toEqual(['pi1', 'pi2']);
  });

  it('does not take a minority away from the members that it cannot reach', async () => {
    for (const name of ['pi2', 'pi3'] as const) cluster.hosts[name].refusesLogins = true;
    const before = readAll(CA);
    expect((await runJson('certs rotate-ca lab --stolen')).code).toBe(1);
    expect(readAll(CA)).toEqual(before);
  });

  it('finishes at once with --lost if a host dies during the overlap', async () => {
    await cluster.expectRun('certs rotate-ca lab --yes', 0, 'phase 1 of 3');
    await cluster.lose('pi3');
    expect(await runJson('certs rotate-ca lab --lost')).toMatchObject({ code: 4, end: { skipped: ['pi3'] } });
    expect((await cluster.state.read()).rotation).toBeUndefined();
  });
});

it('a replay still needs every host, and names the repairs that do not', async () => {
  await switchOff('pi3');
  await cluster.expectRun('replay lab --yes', 1, ['etcd-wizard doctor lab --fix', 'etcd-wizard certs renew lab']);
});
