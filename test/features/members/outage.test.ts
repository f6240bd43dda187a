/** No member is emptied, started empty or revoked because the cluster did not answer. The hosts and etcd are fakes. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { RECORD_FILE } from '../../../src/plan/applied/record.ts';
import { FakeCluster, type Name } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built');
const ACTION = '"type":"action"';

const run = (line: string, code: number, ...parts: string[]) => cluster.expectRun(`${line} --yes --json`, code, parts);
const findMember = (name: string) => cluster.etcd.members.find((each) => each.name === name) ?? expect.fail(name);
const listRevoked = async () => (await cluster.state.read()).resolved?.revoked?.map(({ serial }) => serial) ?? [];

async function halt(...names: Name[]): Promise<void> {
  await Promise.all(names.map((name) => cluster.etcd.halt(name)));
  cluster.refresh();
}

/** Lets members die while the run takes its lock. */
function haltAtLock(...names: Name[]): void {
  const { changes } = cluster.hosts.pi1;
  const spy = vi.spyOn(changes, 'push').mockImplementation((...lines) => {
    if (lines.includes('lock: take')) {
      void halt(...names);
      cluster.refresh();
    }
    return Array.prototype.push.apply(changes, lines);
  });
  onTestFinished(() => spy.mockRestore());
}

describe('a member change', () => {
  it.each<[string, Name[]]>([
    ['replace lab pi2', ['pi1', 'pi2', 'pi3']],
    ['replace lab pi2', ['pi2', 'pi3']],
    ['remove lab pi2', ['pi1', 'pi2', 'pi3']],
  ])('stops if the quorum is lost between the plan and the lock: %s without %s', async (line, names) => {
    haltAtLock(...names);
    expect(await run(`member ${line}`, 1, '"members-unknown"')).not.toContain(ACTION);
    expect(await listRevoked()).toEqual([]);
    expect(await cluster.state.operations.read()).toEqual([]);
  });

  it('goes on if only the replaced member dies', async () => {
    const { id } = findMember('pi2');
    haltAtLock('pi2');
    await run('member replace lab pi2', 0);
    expect(findMember('pi2').id).not.toBe(id);
  });

  /** The cluster lists this member at the host's address by the time that the learner is added. */
  function listAfterRemoval(fields: { name: string; isLearner: boolean }): void {
    const entry = { ...findMember('pi2'), ...fields };
    cluster.etcd.onChange = (_, call) => {
      if (call.startsWith('remove')) queueMicrotask(() => cluster.etcd.members.push(entry));
    };
  }

  it.each([
    { name: 'pi2', isLearner: false },
    { name: 'pi2', isLearner: true },
  ])('does not take a member that has run for the new learner: %o', async (fields) => {
    await cluster.lose('pi2');
    listAfterRemoval(fields);
    await run('member replace lab pi2', 4, '"kind":"member-add","state":"failed"');
    expect(cluster.etcd.isRunning('pi2')).toBe(false);
  });

  it('goes on with a learner that has never started', async () => {
    await cluster.lose('pi2');
    listAfterRemoval({ name: '', isLearner: true });
    await run('member replace lab pi2', 0);
    expect(cluster.etcd.members).toHaveLength(3);
  });
});

describe('a replay of a stopped cluster whose profile has lost a host', () => {
  async function replayWithoutPi3(): Promise<string> {
    const { serial } = inspectCertificate(cluster.hosts.pi3.files.get('/etc/etcd/ssl/peer.pem')?.text ?? '');
    await cluster.configure('', {}, ['pi1', 'pi2']);
    await halt('pi1', 'pi2', 'pi3');
    const output = await cluster.show('replay lab --yes --json');
    expect(output).toContain('"revocation-unfinished"');
    expect(output).not.toContain('--- exit 0');
    expect(await listRevoked()).toEqual([]);
    return serial;
  }

  it('does not revoke a member that still votes', async () => {
    await replayWithoutPi3();
    await run('replay lab', 1, '"member-surplus"');
    expect(await listRevoked()).toEqual([]);
  });

  it('leaves the revocation of a removed member to the next replay', async () => {
    cluster.etcd.members.splice(cluster.etcd.members.indexOf(findMember('pi3')), 1);
    const serial = await replayWithoutPi3();
    await run('replay lab', 0);
    expect(await listRevoked()).toContain(serial);
  });
});

describe('a stopped cluster that this computer has never verified', () => {
  async function forgetVerification(): Promise<void> {
    const path = join(cluster.state.folder, 'cluster.json');
    const { bootstrappedAt: _, ...record } = JSON.parse(await readFile(path, 'utf8'));
    await writeFile(path, JSON.stringify(record));
    await halt('pi1', 'pi3');
    await cluster.lose('pi2');
  }

  it('does not start a recorded member without its data', async () => {
    await forgetVerification();
    expect(await run('replay lab', 1, '"wal-lost"')).not.toContain(ACTION);
  });

  it('finishes a setup that ended before its record', async () => {
    for (const { files } of Object.values(cluster.hosts)) files.delete(RECORD_FILE);
    await forgetVerification();
    await run('replay lab', 0);
  });
});
