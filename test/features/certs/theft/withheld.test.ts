/** A host that a thief may have, on fake hosts. `test/lab/theft.test.ts` has it on real ones. */
import { appendFile, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { readTimerRecord } from '../../../../src/features/certs/auto-renewal/record.ts';
import { ADDRESSES, type Name, PORTS } from '../../../support/fake-cluster.ts';
import { typing } from '../../../support/home.ts';
import { variant, variants } from '../../../support/variants.ts';
import { Disaster } from '../../rescue/disaster.ts';

const cluster = new Disaster();
const { pi1, pi3, pi4 } = cluster.hosts;
const PROFILES = join(cluster.path, '.config/etcd-wizard/profiles');
const STOLEN = 'certs rotate-ca lab --stolen';
const REFUSAL = 'gets no login';

const formatLogin = (name: Name) => `root@${ADDRESSES[name]}:${PORTS.ssh}`;
const readWithheld = async () => (await cluster.state.read()).withheld;
const readCa = (name: Name) => cluster.hosts[name].files.get('/etc/etcd/ssl/ca.pem')?.text;
const findCommand = (text: string, pattern: RegExp) => pattern.exec(text)?.[1] ?? `none in ${text}`;

/** @returns whether a command without the profile connects to that login */
async function connectsTo(login: string, host = pi3): Promise<boolean> {
  host.connections = 0;
  await cluster.run(['doctor', '--client', '/etc/none.yml', '--ssh', login]);
  return host.connections > 0;
}

/** Turns the saved profile into ./moved.yaml, in which pi3 has the address of the spare host. */
async function movePi3(): Promise<void> {
  const saved = join(PROFILES, 'lab.yaml');
  const text = await readFile(saved, 'utf8');
  await writeFile(join(cluster.path, 'moved.yaml'), text.replace(ADDRESSES.pi3, ADDRESSES.pi4));
  await rm(saved);
}

describe('a withheld member', () => {
  // Release 1.4.0 leaves the same record.
  beforeEach(() => cluster.state.saveWithheld(() => ['pi3']));

  it.each([
    ...variants(['doctor lab', 0]),
    ['certs list lab', 6],
    ['snapshot save lab', 0],
    ['profile pull lab --yes', 0],
    ['certs renew lab --all --yes', 4],
    ['rescue lab --yes', 1],
    ['plan lab', 1],
  ])('gets no connection from %s, which says so and reaches the others', async (line, code) => {
    await cluster.expectRun(line, code, `pi3 ${REFUSAL}`);
    expect([pi1.connections > 0, pi3.connections]).toEqual([true, 0]);
    expect(await readWithheld()).toEqual(['pi3']);
  });

  it('gets none before a plan that a person would read', async () => {
    await cluster.expectRun('replay lab', 1, REFUSAL, typing('y'));
    expect(pi3.connections).toBe(0);
  });

  it('gets no tunnel from health when its etcd does not answer', async () => {
    await cluster.stopMembers('pi3');
    await cluster.show('health lab');
    expect(pi3.connections).toBe(0);
  });

  variant('is recognized without the profile, by its address or an alias', async () => {
    await mkdir(join(cluster.path, '.ssh'), { recursive: true });
    const aliases = (['pi1', 'pi3'] as const).map((name) => `Host ${name}-alias\nHostName ${ADDRESSES[name]}\n`);
    await writeFile(join(cluster.path, '.ssh/config'), aliases.join(''));
    expect(await connectsTo(formatLogin('pi3'))).toBe(false);
    expect(await connectsTo(`pat@pi3-alias:${PORTS.ssh}`)).toBe(false);
    expect(await connectsTo(formatLogin('pi1'), pi1)).toBe(true);
    expect(await connectsTo(`pat@pi1-alias:${PORTS.ssh}`, pi1)).toBe(true);
  });

  it('is recognized in another profile, under another name', async () => {
    const hosts = [{ name: 'db', address: ADDRESSES.pi3, ssh: { user: 'root', port: PORTS.ssh } }];
    await writeFile(join(PROFILES, 'other.yaml'), JSON.stringify({ schemaVersion: 1, name: 'other', hosts }));
    await cluster.expectRun('plan other', 1, [`db ${REFUSAL}`, 'etcd-wizard doctor lab --fix']);
    expect(pi3.connections).toBe(0);
  });

  it('is recognized when the profile is a file of the user’s', async () => {
    await rename(join(PROFILES, 'lab.yaml'), join(cluster.path, 'own.yaml'));
    await cluster.expectRun('certs list ./own.yaml', 6, REFUSAL);
    await cluster.expectRun('plan ./own.yaml', 1, 'etcd-wizard doctor ./own.yaml --fix');
    expect(pi3.connections).toBe(0);
  });

  it('is recognized at a new address that the profile gives it', async () => {
    await movePi3();
    await cluster.expectRun('plan ./moved.yaml', 1, `pi3 ${REFUSAL}`);
    expect(pi4.connections).toBe(0);
  });

  it('is not confused with a machine behind another port of its address', async () => {
    const line = `doctor --client /etc/none.yml --ssh root@${ADDRESSES.pi3}:${PORTS.spare}`;
    expect(await cluster.show(line)).not.toContain(REFUSAL);
  });

  it('does not make the renewal timer’s login test fail', async () => {
    await cluster.expectRun('certs renew lab --due', 0, []);
    const { logins } = await readTimerRecord(cluster.state);
    expect([logins?.failure, logins?.unreachable?.hosts, pi3.connections]).toEqual([undefined, ['pi3'], 0]);
  });

  variant('passes its name, but not its record, to a replacement at another address', async () => {
    await movePi3();
    await cluster.show('member replace ./moved.yaml pi3 --yes --accept-new-host-keys');
    expect([await readWithheld(), pi4.connections > 0, pi3.connections]).toEqual([undefined, true, 0]);
    expect(await connectsTo(formatLogin('pi3'))).toBe(false);
  });

  it('is no jump host, unlike another member', async () => {
    const jumpThrough = (name: Name) =>
      cluster.configure('', { pi2: `ssh: { user: root, port: ${PORTS.ssh}, jump: "${formatLogin(name)}" }` });
    await jumpThrough('pi3');
    await cluster.expectRun('certs list lab', 6, 'pi2 is behind a jump host');
    expect([cluster.hosts.pi2.connections, pi3.connections]).toEqual([0, 0]);
    await jumpThrough('pi1');
    await cluster.show('certs list lab');
    expect(cluster.hosts.pi2.connections).toBe(1);
  });

  variant('gets no client files when its removal turns it into a client’s host', async () => {
    await appendFile(
      join(PROFILES, 'lab.yaml'),
      'consumers: [{ kind: etcdctl, connected: true, client: root, members: [pi3] }]\n',
    );
    // It was connected before the theft.
    await cluster.state.saveWithheld(() => []);
    // The fake host has no account for the files.
    await cluster.expectRun('replay lab --yes', 4, []);
    await cluster.state.saveWithheld(() => ['pi3']);
    pi3.connections = 0;
    await cluster.expectRun('member remove lab pi3 --yes', 4, `10.0.11.3 ${REFUSAL}`);
    // Two members restart for a revocation only in a replay.
    await cluster.expectRun(
      `handoff etcdctl lab --disconnect ${formatLogin('pi3')} --yes`,
      4,
      'etcd-wizard replay lab',
    );
    expect(pi3.connections).toBe(0);
  });

  it('does not become its own replacement', async () => {
    await cluster.expectRun('member replace lab pi3 --yes', 1, REFUSAL);
    expect(pi3.connections).toBe(0);
    expect(await readWithheld()).toEqual(['pi3']);
  });

  it('is left out of a rescue by the printed command, and gets no login afterward', async () => {
    await cluster.stopMembers('pi1', 'pi3');
    await cluster.switchOff('pi2');
    expect(await cluster.show('doctor lab')).toContain('etcd-wizard rescue lab');
    const { code, next } = await cluster.try('rescue lab --without pi2 --yes');
    expect(code).toBe(1);
    expect((await cluster.try(next[0]?.replace(/(?: --yes)?$/, ' --yes') ?? '')).code).toBe(0);
    expect(pi3.connections).toBe(0);
    expect(await connectsTo(formatLogin('pi3'))).toBe(false);
  });

  it('stays withheld after an uninstall', async () => {
    await cluster.state.forgetCluster();
    expect(await connectsTo(formatLogin('pi3'))).toBe(false);
  });

  it('is let back in by the printed command, although it is healthy', async () => {
    const command = findCommand(await cluster.show('doctor lab'), /in a terminal.*\s+etcd-wizard (.*)/);
    await cluster.expectRun(command, 0, 'Let pi3 back in?', typing('y'));
    await cluster.expectRun('plan lab', 0, 'nothing to do');
  });

  it.each([
    ['the answer is no', 'doctor lab --fix', typing('')],
    ['--yes answers', 'doctor lab --fix --yes', typing('y')],
    ['there is no terminal', 'doctor lab --fix', { input: 'y\n' }],
  ])('is not let back in if %s', async (_, line, options) => {
    await cluster.expectRun(line, 0, REFUSAL, options);
    expect(pi3.connections).toBe(0);
    expect(await readWithheld()).toEqual(['pi3']);
  });
});

describe('--stolen', () => {
  const choosePi3 = (...answers: string[]) => typing('host', 'pi3', ...answers);

  it('records nothing if both plans are declined, and has not connected to the host', async () => {
    await cluster.expectRun(STOLEN, 0, 'Nothing was changed.', choosePi3('n', 'n'));
    expect(pi3.connections).toBe(0);
    expect(await connectsTo(formatLogin('pi3'))).toBe(true);
  });

  variant('withholds the host and its new keys if only the new CA is accepted', async () => {
    const before = readCa('pi3');
    await cluster.expectRun(STOLEN, 4, 'etcd-wizard member remove lab pi3', choosePi3('n', 'y'));
    expect([readCa('pi1') === before, readCa('pi3') === before, pi3.connections]).toEqual([false, true, 0]);
    await cluster.expectRun('doctor lab', 5, `pi3 ${REFUSAL}`);
    expect(await connectsTo(formatLogin('pi3'))).toBe(false);
  });

  it('keeps the host withheld if the accepted removal is interrupted', async () => {
    const controller = new AbortController();
    // The lock is the first change on a host.
    vi.spyOn(pi1.changes, 'push').mockImplementationOnce(() => {
      controller.abort();
      return 0;
    });
    await cluster.expectRun(STOLEN, 130, [], { ...choosePi3('y'), signal: controller.signal });
    await cluster.expectRun('certs list lab', 6, REFUSAL);
    expect(pi3.connections).toBe(0);
  });

  variant('withholds a removed host until the printed command deletes its record', async () => {
    await cluster.expectRun(STOLEN, 4, [], choosePi3('y', 'n'));
    await cluster.expectRun('replay lab --yes', 0, []);
    await cluster.expectRun('plan lab', 0, 'nothing to do');
    const { stderr } = await cluster.run(['adopt', formatLogin('pi3')]);
    expect(pi3.connections).toBe(0);
    await rm(findCommand(stderr, /^ *rm (.*)/m));
    expect(await connectsTo(formatLogin('pi3'))).toBe(true);
  });

  variant('withholds a client’s host that the user chooses, and no member', async () => {
    const host = { address: ADDRESSES.pi4, ssh: { user: 'root', port: PORTS.ssh } };
    await appendFile(join(PROFILES, 'lab.yaml'), `consumers: ${JSON.stringify([{ kind: 'k3s', hosts: [host] }])}\n`);
    await cluster.expectRun(STOLEN, 0, REFUSAL, typing('host', ADDRESSES.pi4, 'y'));
    expect([await connectsTo(formatLogin('pi4'), pi4), await readWithheld()]).toEqual([false, undefined]);
  });

  it('without a terminal withholds only the hosts that are missing', async () => {
    pi3.refusesLogins = true;
    await cluster.expectRun(`${STOLEN} --yes`, 4, 'etcd-wizard member remove lab HOST');
    expect(await readWithheld()).toEqual(['pi3']);
  });

  it('is alone in that: --lost withholds no host', async () => {
    pi3.refusesLogins = true;
    await cluster.expectRun('certs rotate-ca lab --lost --yes', 4, []);
    expect(await readWithheld()).toBeUndefined();
  });
});
