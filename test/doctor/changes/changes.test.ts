/** What has changed since a saved cluster last worked, and when that is to blame. */
import { describe, expect, it } from 'vitest';
import type { HostFacts } from '../../../src/base/facts.ts';
import type { Change } from '../../../src/doctor/changes/compare.ts';
import { listChanges, recordHealthy } from '../../../src/doctor/changes/list.ts';
import type { Evidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { diagnoseEvidence } from '../../../src/doctor/inspection.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';
import { listPathsInUse } from '../../../src/plan/questions.ts';
import { KUBELET_DROP_IN, NODE_CONFIG } from '../../../src/runtimes/static-pod/kubelet.ts';
import { describeSettings } from '../../../src/state/describe-host.ts';
import type { HealthyCluster } from '../../../src/state/last-healthy.ts';
import { healthyWorld } from '../../plan/fixtures.ts';
import { broken, down, set } from '../clusters/break.ts';
import { NOW } from '../clusters/healthy.ts';

const MINUTE = 60_000;
const CONF = '/etc/etcd/etcd.conf';
const hosts = ['pi1', 'pi2', 'pi3'].map((name, index) => ({ name, address: `10.0.20.${11 + index}` }));
const { input } = healthyWorld({ hosts, addressing: 'ip' });
const pathsInUse = listPathsInUse(input.profile, undefined);

/** The members of the evidence run on the hosts that a plan has set up. */
async function inspectHosts(): Promise<Evidence> {
  const evidence = await broken(() => undefined);
  for (const [index, member] of evidence.members.entries()) {
    const facts = structuredClone(input.facts[index]);
    if (facts === undefined) throw new Error('no host');
    facts.bootedAt = NOW - 100 * MINUTE;
    Object.assign(facts, { openssl: '3.0.15-1', kernel: '6.12.1', resolves: { 'etcd.home': ['10.0.20.11'] } });
    member.facts = facts;
  }
  return evidence;
}

async function recordNow(evidence: Evidence): Promise<HealthyCluster> {
  const record = recordHealthy(evidence, undefined);
  if (record === undefined) throw new Error('not healthy');
  return record;
}

type Alter = (facts: HostFacts, member: MemberEvidence, evidence: Evidence) => void;

async function findChanges(alter: Alter): Promise<string[]> {
  const evidence = await inspectHosts();
  const before = await recordNow(evidence);
  for (const { name, ...each } of evidence.members) {
    const known = before.hosts[name];
    // The settings of the one are those of a plan, of the other ones written by hand.
    if (known) known.settings = describeSettings(each.settings);
  }
  const [, member] = evidence.members;
  if (member?.facts === undefined) throw new Error('no host');
  alter(member.facts, member, evidence);
  return listChanges(before, evidence, pathsInUse).changes.map(({ host = 'the cluster', what }) => `${host}: ${what}`);
}

const editFile =
  (path: string, more: object): Alter =>
  ({ files }) =>
    void Object.assign(files[path] ?? {}, more);

describe('between two inspections the doctor lists', () => {
  it.each<[string, Alter, string[]]>([
    ['nothing that is as it was', () => undefined, []],
    ['a changed file', editFile(CONF, { sha256: 'f'.repeat(64) }), [`pi2: ${CONF} was modified`]],
    [
      'another mode',
      editFile(CONF, { mode: 0o600 }),
      [`pi2: permissions on ${CONF} changed from 644 root:root to 600 root:root`],
    ],
    ['a missing file', ({ files }) => void delete files[CONF], [`pi2: ${CONF} was removed`]],
    [
      'a new drop-in',
      ({ services: { etcd } }) =>
        void Object.assign(etcd ?? {}, { fragment: '/etc/systemd/system/etcd.service.d/a.conf' }),
      ['pi2: /etc/systemd/system/etcd.service.d/a.conf was added'],
    ],
    [
      'a setting that is in the file only',
      (_, member) => {
        const setting = member.settings.find(({ flag }) => flag === 'client-cert-auth');
        if (setting) setting.onDisk = { value: 'false', from: CONF };
      },
      ['pi2: client-cert-auth changed from true to false'],
    ],
    ['a new setting', (_, member) => set(member, 'snapshot-count', '5'), ['pi2: snapshot-count=5 was added']],
    [
      'an upgrade',
      (facts) => void Object.assign(facts, { openssl: '3.0.17-1' }),
      ['pi2: OpenSSL version changed from 3.0.15-1 to 3.0.17-1'],
    ],
    [
      'another address',
      ({ addresses }) => void Object.assign(addresses[1] ?? {}, { address: '10.0.20.57' }),
      [expect.stringMatching(/^pi2: address changed from 10\.\S+ to 10\.0\.20\.57$/) as string],
    ],
    [
      'a name that leads elsewhere',
      (facts) => void Object.assign(facts, { resolves: { 'etcd.home': [] } }),
      ['pi2: etcd.home now resolves to no address, previously 10.0.20.11'],
    ],
    ['a restart of the host', (facts) => void Object.assign(facts, { bootedAt: NOW }), ['pi2: the host was rebooted']],
    [
      'a member that left',
      (_facts, _member, { members }) => {
        for (const each of members) each.memberList = each.memberList?.filter(({ name }) => name !== 'pi3') ?? [];
      },
      ['the cluster: pi3 left the cluster'],
    ],
  ])('%s', async (_title, alter, expected) => {
    expect(await findChanges(alter)).toEqual(expected);
  });

  it.each([
    '/etc/etcd-wizard/snapshots/last',
    '/etc/etcd/ssl.pending/peer-key.pem',
    '/var/lib/etcd/.homelab.restore/ready',
  ])('nothing of %s, which etcd does not read, although a record has it', async (path) => {
    const evidence = await inspectHosts();
    const { files } = evidence.members[1]?.facts ?? expect.fail();
    files[path] = { ...(files[CONF] ?? expect.fail()), path };
    const before = await recordNow(evidence);
    Object.assign(files[path], { sha256: 'f'.repeat(64) });
    expect(listChanges(before, evidence, pathsInUse).changes.filter((each) => each.path)).toEqual([]);
  });

  it('nothing of a file that it could not read this time', async () => {
    expect(await findChanges(editFile(CONF, { sha256: undefined, content: undefined, unreadable: true }))).toEqual([]);
  });
});

describe('a healthy cluster', () => {
  it('keeps the earlier record of settings that its member has not read yet', async () => {
    const evidence = await inspectHosts();
    const before = await recordNow(evidence);
    const facts = evidence.members[1]?.facts;
    const [process] = facts?.etcdProcesses ?? [];
    if (facts === undefined || process === undefined) throw new Error('no member');
    process.startedAt = NOW - 5 * MINUTE;
    Object.assign(facts.files[CONF] ?? {}, { sha256: 'f'.repeat(64), changedAt: NOW - MINUTE });
    const after = recordHealthy(evidence, before);
    expect(after?.hosts.pi2?.files[CONF]).toEqual(before.hosts.pi2?.files[CONF]);
    process.startedAt = NOW;
    expect(recordHealthy(evidence, before)?.hosts.pi2?.files[CONF]?.sum).toBe('f'.repeat(16));
  });

  it('is recorded only if all members work', async () => {
    const evidence = await inspectHosts();
    down(evidence, evidence.members[0] as MemberEvidence);
    expect(recordHealthy(evidence, undefined)).toBeUndefined();
  });

  it('gets no finding for what was changed', async () => {
    const evidence = await inspectHosts();
    evidence.sinceHealthy = { at: NOW - MINUTE, changes: [{ host: 'pi2', what: 'OpenSSL 2 instead of 1' }] };
    expect(diagnoseEvidence(evidence).diagnosis).toMatchObject({ findings: [] });
    expect(diagnoseEvidence(evidence).diagnosis.sinceHealthy).toBeUndefined();
  });
});

describe('a member that does not start', () => {
  const diagnoseDown = async (said: string, alter: (evidence: Evidence) => void = () => undefined) => {
    const evidence = await inspectHosts();
    const member = evidence.members[1] as MemberEvidence;
    down(evidence, member, 3);
    if (member.notRunning) member.notRunning.said = said;
    evidence.sinceHealthy = {
      at: NOW - 90 * MINUTE,
      changes: [
        { host: 'pi1', what: 'OpenSSL 2 instead of 1' },
        { host: 'pi2', what: 'first is new', at: NOW - 30 * MINUTE },
        { host: 'pi2', what: 'second is new', at: NOW - 20 * MINUTE },
        { host: 'pi2', what: 'late is new', at: NOW - MINUTE },
      ],
    };
    const line = { level: 'error', ts: new Date(NOW - 10 * MINUTE).toISOString(), msg: 'something broke' };
    evidence.lines.push(parseLine(JSON.stringify(line), { host: 'pi2', program: 'etcd' }) ?? (undefined as never));
    alter(evidence);
    return diagnoseEvidence(evidence).diagnosis;
  };

  it('is explained by what changed on its host before the first error, the latest first', async () => {
    const { findings, sinceHealthy } = await diagnoseDown('failed (exit-code)');
    const [first, second] = findings;
    expect(first).toMatchObject({ id: 'changed-since-healthy', certainty: 'likely', hosts: ['pi2'] });
    expect(first?.evidence.map((each) => each.slice(0, 18))).toEqual(['pi2: second is new', 'pi2: first is new ']);
    expect(second).toMatchObject({ id: 'member-down', under: 'changed-since-healthy' });
    expect(sinceHealthy?.changes).toHaveLength(4);
  });

  const changed =
    (...changes: Change[]) =>
    ({ sinceHealthy }: Evidence): void =>
      void Object.assign(sinceHealthy ?? {}, { changes });

  it.each([
    ['is not explained by kubeadm’s takeover of the kubelet', [NODE_CONFIG], false],
    ['is explained by another change beside that takeover', [NODE_CONFIG, '/etc/other'], true],
    ['is explained by a drop-in that was removed without kubeadm', [], true],
  ])('%s', async (_title, added, isBlamed) => {
    const evidence = await inspectHosts();
    const before = await recordNow(evidence);
    const known = before.hosts.pi2 ?? expect.fail();
    known.files[KUBELET_DROP_IN] = { access: '644 root:root' };
    const { files } = evidence.members[1]?.facts ?? expect.fail();
    for (const path of added) files[path] = { ...(files[CONF] ?? expect.fail()), path, changedAt: NOW + MINUTE };
    const inUse = new Map([['pi2', new Set([KUBELET_DROP_IN, ...added])]]);
    const changes = listChanges(before, evidence, inUse).changes.filter(({ path }) => path !== undefined);
    const { findings, sinceHealthy } = await diagnoseDown('failed (exit-code)', changed(...changes));
    expect(findings.some(({ id }) => id === 'changed-since-healthy')).toBe(isBlamed);
    expect(sinceHealthy?.changes).toHaveLength(added.length + 1);
  });

  it('is not explained by changes of other hosts', async () => {
    const changes = [{ host: 'pi1', what: 'a is new' }, { what: 'pi4 is a member' }];
    const { findings, sinceHealthy } = await diagnoseDown('failed (exit-code)', changed(...changes));
    expect(findings.map(({ id }) => id)).toEqual(['member-down', 'service-restarts']);
    expect(sinceHealthy).toEqual({ at: NOW - 90 * MINUTE, changes });
  });

  it('is explained by a change after the first error if there is no other, and a replay undoes it', async () => {
    const change: Change = { host: 'pi2', what: 'a is new', at: NOW, isReplayed: true };
    const [first] = (await diagnoseDown('failed (exit-code)', changed(change))).findings;
    expect(first?.evidence).toEqual(['pi2: a is new (2026-11-21T12:00:00Z)']);
    expect(first?.fix).toMatchObject({
      by: 'replay',
      words: [
        'Undo the change if it was unintended.',
        'A replay restores the cluster’s files and settings. It previews the changes first.',
      ],
      commands: expect.arrayContaining(['etcd-wizard replay PROFILE', 'systemctl status etcd']),
    });
  });

  it('is not explained by a slow disk, which only delays members', async () => {
    const slow = ({ lines }: Evidence): void => {
      const line = { level: 'warn', ts: new Date(NOW - 5 * MINUTE).toISOString(), msg: 'slow fdatasync', took: '9s' };
      lines.push(parseLine(JSON.stringify(line), { host: 'pi1', program: 'etcd' }) ?? (undefined as never));
    };
    const { findings } = await diagnoseDown('failed (exit-code)', slow);
    expect(findings.map(({ id }) => id)).toEqual(expect.arrayContaining(['changed-since-healthy', 'slow-disk']));
    const evidence = await inspectHosts();
    evidence.sinceHealthy = { at: NOW - 90 * MINUTE, changes: [{ host: 'pi2', what: 'OpenSSL 2 instead of 1' }] };
    slow(evidence);
    expect(diagnoseEvidence(evidence).diagnosis.findings.map(({ id }) => id)).toEqual(['slow-disk']);
  });

  it('is not invented from a change and a few slow requests while all members work', async () => {
    const evidence = await inspectHosts();
    evidence.sinceHealthy = { at: NOW - 90 * MINUTE, changes: [{ host: 'pi2', what: 'initial-cluster changed' }] };
    const ts = new Date(NOW - 5 * MINUTE).toISOString();
    const text = JSON.stringify({ level: 'warn', ts, msg: 'apply request took too long', took: '320ms' });
    evidence.lines.push({ ...(parseLine(text, { host: 'pi1', program: 'etcd' }) ?? expect.fail()), count: 6 });
    const { findings } = diagnoseEvidence(evidence).diagnosis;
    expect(findings[0]).toMatchObject({ id: 'slow-disk', certainty: 'possible' });
    expect(findings.map(({ id }) => id)).not.toContain('changed-since-healthy');
  });

  it('is explained by a change if systemd did not wait for it', async () => {
    const { findings } = await diagnoseDown('activating (auto-restart, timeout)', ({ lines }) => {
      const time = new Date(NOW - 5 * MINUTE).toISOString();
      const line = `${time} pi2 systemd[1]: etcd.service: start operation timed out. Terminating.`;
      lines.push(parseLine(line, { host: 'pi2' }) ?? (undefined as never));
    });
    expect(findings[0]?.id).toBe('changed-since-healthy');
    expect(findings.map(({ id }) => id)).toContain('start-timeout');
  });

  it('needs no further cause if somebody stopped it', async () => {
    const { findings, sinceHealthy } = await diagnoseDown('inactive (dead)');
    expect(findings[0]?.id).toBe('member-down');
    expect(sinceHealthy?.changes).toHaveLength(4);
  });

  it.each([
    ['activating (start)', 'member-down'],
    ['failed (failed)', 'changed-since-healthy'],
  ])('that is %s beside stopped members gets %s', async (said, id) => {
    const { findings } = await diagnoseDown(said, (evidence) => {
      for (const member of evidence.members.filter(({ name }) => name !== 'pi2')) {
        down(evidence, member, 0);
        if (member.notRunning) member.notRunning.said = 'inactive (dead)';
      }
    });
    expect(findings[0]?.id).toBe(id);
  });

  it('needs no further cause if its host was set up anew', async () => {
    const { findings } = await diagnoseDown('', ({ members: [, member] }) => {
      for (const folder of Object.values(member?.facts?.dataDirs ?? {})) folder.hasWal = false;
    });
    expect(findings[0]?.id).toBe('member-down');
    expect(findings.map(({ id }) => id)).not.toContain('changed-since-healthy');
  });

  it('is not explained by changes beside a known cause', async () => {
    const { findings } = await diagnoseDown('failed (exit-code)', ({ members }) => {
      const file = members[1]?.files['server-cert'];
      if (file) Object.assign(file, { exists: false, certificates: [] });
    });
    expect(findings.map(({ id }) => id)).toContain('file-missing');
    expect(findings.map(({ id }) => id)).not.toContain('changed-since-healthy');
  });
});
