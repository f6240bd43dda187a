/** What a run does with a member that comes back changed, or not at all. The hosts and etcd are fakes. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RECORD_FILE } from '../../src/plan/applied/record.ts';
import { FakeCluster, type Name, PORTS, START } from '../support/fake-cluster.ts';
import { hurryDeadlines } from '../support/fast.ts';
import { variant, variants } from '../support/variants.ts';
import { archive, elf, sumOf, usual } from './archive/fixtures.ts';
import {
  CONF,
  fail,
  OVERFLOW,
  OVERFLOW_SETTING,
  onStart,
  REASON,
  refuseStarts,
  setRevisionAtStart,
} from './fake-starts.ts';

describe('three members', () => {
  const cluster = new FakeCluster('built');
  const readConf = (name: Name) => cluster.hosts[name].files.get(CONF)?.text;

  it('are all restarted while clients raise the revision', async () => {
    const starts = (['pi1', 'pi2', 'pi3'] as const).map((name) =>
      setRevisionAtStart(cluster, name, () => cluster.etcd.revision + 5),
    );
    await cluster.expectRun('restart lab --yes', 0, 'Restarted 3 members');
    expect(starts.flat()).toHaveLength(3);
  });

  it.each(['restart lab', ...variants('replay lab', 'drill lab')])(
    'stop "%s" at a member with another ID',
    async (line) => {
      await cluster.configure('etcd: { extraArgs: { snapshot-count: "5000" } }');
      const changed: string[] = [];
      const { run } = cluster.etcd;
      cluster.etcd.run = (name, ...rest) => {
        changed.push(name);
        for (const member of cluster.etcd.members) if (member.name === name) member.id += 10n;
        return run.call(cluster.etcd, name, ...rest);
      };
      const error = await fail(cluster, line).finally(() => Object.assign(cluster.etcd, { run }));
      expect(error).toMatchObject({ exitCode: 4, step: 'compare', host: changed[0] });
      expect(error.next).toContain(`etcd-wizard member replace lab ${changed[0]}`);
      expect(changed).toHaveLength(1);
      expect(cluster.etcd.isRunning(error.host)).toBe(false);
    },
  );

  it('keep a member running that has the data, but lists other members', async () => {
    onStart(cluster, 'pi2', () => {
      for (const member of cluster.etcd.members) if (member.name === 'pi3') member.id += 10n;
      return undefined;
    });
    const later = onStart(cluster, 'pi3', () => undefined);
    expect(await fail(cluster, 'restart lab')).toMatchObject({ exitCode: 4, step: 'compare', host: 'pi2' });
    expect(cluster.etcd.isRunning('pi2')).toBe(true);
    expect(later).toEqual([]);
  });

  it.each([['the service manager reports', 1], ...variants(['shows only at its closed port', 0])])(
    'go back to the previous settings after a failure that %s',
    async (_, code) => {
      const [before, record] = [readConf('pi2'), cluster.hosts.pi2.files.get(RECORD_FILE)?.text];
      await cluster.configure(OVERFLOW);
      const starts = refuseStarts(cluster, 'pi2', OVERFLOW_SETTING, code);
      if (code === 0) hurryDeadlines(300);
      const error = await fail(cluster, 'replay lab');
      expect(error).toMatchObject({ exitCode: 4, host: 'pi2', step: 'start', why: expect.stringContaining(REASON) });
      expect(error.why).toContain('etcd.extraArgs');
      expect(error.next.slice(0, 2)).toEqual([
        expect.stringContaining('etcd.extraArgs'),
        'etcd-wizard profile edit lab',
      ]);
      expect(starts).toEqual([expect.stringMatching(OVERFLOW_SETTING), before]);
      expect([readConf('pi2'), cluster.etcd.isRunning('pi2')]).toEqual([before, true]);
      expect(readConf('pi3')).not.toMatch(OVERFLOW_SETTING);
      expect(cluster.hosts.pi2.files.get(RECORD_FILE)?.text).toBe(record);
      expect((await cluster.state.read()).provedAt).toBeUndefined();
    },
  );

  variant('try the previous settings only once, and are finished by a replay', async () => {
    const before = readConf('pi2');
    await cluster.configure(OVERFLOW);
    const { answer } = cluster.hosts.pi2;
    const starts = refuseStarts(cluster, 'pi2', /./);
    expect((await fail(cluster, 'replay lab')).why).toContain('does not return with those either');
    expect(starts).toEqual([expect.stringMatching(OVERFLOW_SETTING), before]);
    cluster.hosts.pi2.answer = answer;
    await cluster.configure();
    await cluster.expectRun('replay lab --yes', 0, 'lab is healthy');
  });

  it('keep the new settings of a member that has returned while another has failed', async () => {
    await cluster.configure(OVERFLOW);
    const starts = onStart(cluster, 'pi2', async () => {
      await cluster.etcd.halt('pi3');
      hurryDeadlines(20_000);
      return undefined;
    });
    expect(await fail(cluster, 'replay lab')).toMatchObject({ exitCode: 4, host: 'pi3' });
    expect([starts.length, readConf('pi2')]).toEqual([1, expect.stringMatching(OVERFLOW_SETTING)]);
  });

  it('are finished by a replay after an interruption on the way back', async () => {
    await cluster.configure(OVERFLOW);
    refuseStarts(cluster, 'pi2', OVERFLOW_SETTING);
    expect(await cluster.interrupt('replay lab --yes', 'pi2', START)).toContain('--- exit 130');
    await cluster.configure();
    await cluster.expectRun('replay lab --yes', 0, 'lab is healthy');
  });

  it.each<[string, string, string, () => Promise<unknown>]>([
    ['the run wrote no file', 'restart lab', 'nothing to put back', async () => undefined],
    [
      'the member was down before, and only one member has a record',
      'replay lab',
      'not working before',
      async () => {
        await cluster.configure(OVERFLOW);
        await cluster.etcd.halt('pi2');
        for (const name of ['pi1', 'pi3'] as const) cluster.hosts[name].files.delete(RECORD_FILE);
      },
    ],
    [
      'the previous settings admit a revoked client',
      'certs revoke lab root',
      'must be refused',
      () => cluster.dropRevocationLists(),
    ],
    [
      'the CA is being replaced',
      'replay lab',
      'must be refused',
      async () => {
        await cluster.interrupt('certs rotate-ca lab --yes', 'pi2', START);
        await cluster.configure(OVERFLOW);
      },
    ],
    ['only trusted CAs changed', 'certs rotate-ca lab', 'none to put back', async () => undefined],
    [
      'its peer URL has changed',
      'member update lab',
      'place in the cluster',
      () => cluster.configure('', { pi2: `peerPort: ${PORTS.spare}` }),
    ],
    [
      'the previous file has force-new-cluster',
      'replay lab',
      'not safe',
      async () => {
        await cluster.configure(OVERFLOW);
        cluster.refresh();
        const file = cluster.hosts.pi2.files.get(CONF);
        if (file) file.text += 'ETCD_FORCE_NEW_CLUSTER=true\n';
      },
    ],
  ])('do not go back if %s', async (_, line, sentence, prepare) => {
    await prepare();
    if (!cluster.etcd.isRunning('pi2')) cluster.refresh();
    const starts = refuseStarts(cluster, 'pi2', /./);
    const error = await fail(cluster, line);
    expect(error).toMatchObject({ exitCode: 4, host: 'pi2', why: expect.stringContaining(sentence) });
    expect(error.why).toContain(REASON);
    expect([starts.length, readConf('pi2')]).toEqual([1, starts[0]]);
    expect(cluster.hosts.pi2.files.get(RECORD_FILE)?.text).not.toContain('"9999999h"');
  });
});

describe('a member that does not start with a new etcd and new settings', () => {
  const cluster = new FakeCluster('built', { members: ['pi1'] });

  it.each([
    ['goes back after a patch release', '3.9.2', 2],
    ['does not go back after a minor version', '3.10.0', 1],
  ])('%s', async (_, version, count) => {
    await cluster.configure(OVERFLOW);
    cluster.installed.set('pi1', version);
    cluster.refresh();
    const starts = refuseStarts(cluster, 'pi1', OVERFLOW_SETTING);
    const { why } = await fail(cluster, 'replay lab');
    expect([starts.length, why.includes('minor version')], why).toEqual([count, count === 1]);
  });

  it('may come back with its previous release, as a static pod does', async () => {
    await cluster.configure(OVERFLOW);
    cluster.installed.set('pi1', '3.9.2');
    cluster.refresh();
    // Only the second start gets this far.
    onStart(cluster, 'pi1', () => void cluster.installed.delete('pi1'));
    refuseStarts(cluster, 'pi1', OVERFLOW_SETTING);
    expect((await fail(cluster, 'replay lab')).next).toContain('etcd-wizard profile edit lab');
    expect(cluster.etcd.versionOf('pi1')).toBe('3.9.1');
  });
});

describe('a single member that comes back empty', () => {
  const cluster = new FakeCluster('built', { members: ['pi1'] });

  it('is stopped by the run that restarted it', async () => {
    setRevisionAtStart(cluster, 'pi1', () => 1);
    const error = await fail(cluster, 'restart lab');
    expect(error).toMatchObject({ exitCode: 4, step: 'compare', why: expect.stringContaining('from 9 to 1') });
    expect(error.next).toContain('etcd-wizard snapshot restore lab FILE');
    expect(cluster.etcd.isRunning('pi1')).toBe(false);
  });

  it('is not started again by the rollback of an upgrade', async () => {
    const top = 'etcd-v3.9.2-linux-arm64';
    const bytes = await archive(usual(top, elf('arm64')));
    await writeFile(join(cluster.path, `${top}.tar.gz`), bytes);
    await writeFile(join(cluster.path, 'SHA256SUMS'), `${sumOf(bytes)}  ${top}.tar.gz\n`);
    const starts = setRevisionAtStart(cluster, 'pi1', () => 1);
    expect(await fail(cluster, `upgrade lab --archive ./${top}.tar.gz`)).toMatchObject({ step: 'compare' });
    expect(starts).toHaveLength(1);
  });

  variant('can be restored from an older snapshot', async () => {
    cluster.etcd.revision = 5;
    const [file] = /\S+\.db/.exec((await cluster.run(['snapshot', 'save', 'lab', '--to', 'saved'])).stdout) ?? [];
    cluster.etcd.revision = 9;
    setRevisionAtStart(cluster, 'pi1', () => 5);
    await fail(cluster, 'restart lab');
    await cluster.expectRun(`snapshot restore lab ${file} --over lab --yes`, 0, []);
    await cluster.expectRun('restart lab --yes', 0, 'Restarted 1 member');
  });
});
