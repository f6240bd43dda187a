/** What `doctor --ssh … --fix` and `doctor --undo` refuse. The inspection and the hosts are fakes. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type * as Inspect from '../../../src/commands/doctor/inspect.ts';
import { saveScript } from '../../../src/commands/doctor/script.ts';
import type { RepairRecord } from '../../../src/doctor/repair/plan/undo-record.ts';
import UNDO_STATE from '../../../src/doctor/repair/run/undo-state.sh';
import BOOT from '../../../src/hosts/scripts/boot.sh';
import { type Break, put } from '../../doctor/clusters/break.ts';
import { all, assign, has, onTwoMembers } from '../../doctor/clusters/changes.ts';
import { equip, healthy } from '../../doctor/clusters/healthy.ts';
import { expires, hasNoClient, inspect, OTHER_CA, toKeyPem } from '../../doctor/repair/plans.ts';
import { createRecord, LOGINS } from '../../doctor/repair/records.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
import { Home, typing } from '../../support/home.ts';
import { fakeIo } from '../app/fake-io.ts';

type Name = keyof typeof LOGINS;

const createWorld = () => ({
  fault: (() => undefined) as Break,
  /** The exit status of each host's steps. Default: 0. */
  statuses: {} as Partial<Record<Name, number>>,
  /** What a host says of each undo script. Default: `pending`. */
  scripts: {} as Partial<Record<Name, 'absent' | 'done' | 'no root' | 'changed'>>,
  /** The hosts that have run a step. */
  ran: [] as string[],
});
let world = createWorld();

function openHost(name: Name) {
  const answer: Parameters<typeof fakeTransport>[1] = (script, { args = [] }) => {
    if (script === BOOT) {
      world.ran.push(name);
      return { stdout: `@etcd-wizard-facts\nend\t${world.statuses[name] ?? 0}\n` };
    }
    const word = world.scripts[name] ?? 'pending';
    if (script !== UNDO_STATE || word === 'no root') return {};
    if (word === 'changed') return { stdout: 'changed content /etc/ssl/etcd/ca.pem\nend\n' };
    return { stdout: `${args.map((path) => `${word} ${path}\n`).join('')}end\n` };
  };
  return [name, fakeTransport(name, answer, { label: LOGINS[name] })] as const;
}

vi.mock('../../../src/commands/doctor/inspect.ts', async (load) => {
  const fakes: Partial<typeof Inspect> = {
    locateEndpoints: async () => ({ members: [], hosts: [], here: new Map() }),
    withHosts: (_io, _hosts, _options, work) => work(new Map([openHost('pi1'), openHost('pi2'), openHost('pi3')])),
    gatherEndpoints: async () => ({ evidence: (await inspect(world.fault)).evidence }),
  };
  return { ...(await load<typeof Inspect>()), ...fakes };
});

const home = new Home();
const FIX = `doctor --ssh ${Object.values(LOGINS).join(' --ssh ')} --fix`;

beforeEach(() => {
  home.clear();
  world = createWorld();
});

function write(name: string, text: string): string {
  const path = join(home.path, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

/** @returns the exit code, the outcome or the error's code, and the hosts that ran a step */
async function run(line: string) {
  world.ran = [];
  const { code, stdout } = await home.run(`${line} --json`.split(' '));
  const lines = stdout.trim().split('\n');
  const { outcome, error } = JSON.parse(lines.at(-1) ?? '');
  const plans = lines.filter((each) => JSON.parse(each).type === 'repair').length;
  return { code, end: outcome ?? error?.code, plans, ran: [...new Set(world.ran)] };
}

/** The repair changes the file's owner, and needs neither a CA's key nor a restart. */
const hasClosedKey: Break = ({ pi2 }) => {
  const blockedBy = { path: '/etc/ssl/etcd/peer-key.pem', mode: 0o600, group: 'root' };
  assign(pi2.files['peer-key'], { owner: 'root', group: 'root', mode: 0o600, blockedBy, denied: blockedBy.path });
};

const NOTHING = { end: 'nothing', plans: 0, ran: [] };
/** Without a terminal and `--yes`, a run ends at its plan. */
const PLANNED = { end: 'no-terminal', plans: 1, ran: [] };

describe('a repair', () => {
  it('runs only once it is confirmed', async () => {
    world.fault = hasClosedKey;
    expect(await run(FIX)).toMatchObject(PLANNED);
    await home.expectRun(`${FIX} --plain`, 5, [], typing('n'));
    expect(world.ran).toEqual([]);
    expect(await run(`${FIX} --yes`)).toMatchObject({ end: 'repaired', ran: ['pi2'] });
  });

  it('does not repeat a plan that has not helped, but one that found a changed file', async () => {
    world.fault = hasClosedKey;
    expect(await run(`${FIX} --yes`)).toMatchObject({ code: 5, plans: 1 });
    world.statuses.pi2 = 75;
    expect(await run(`${FIX} --yes`)).toMatchObject({ code: 5, end: 'failed', plans: 3 });
  });

  it.each([
    [0, ['pi2', 'pi3']],
    [1, ['pi2']],
    [75, ['pi2']],
  ])('goes on only after a step that succeeds: status %d', async (status, ran) => {
    world.fault = onTwoMembers(hasClosedKey);
    world.statuses.pi2 = status;
    expect(await run(`${FIX} --yes`)).toMatchObject({ ran });
  });

  it('leaves a cluster that etcd-wizard built to its profile', async () => {
    world.fault = all(hasClosedKey, has({ builtAs: 'homelab' }));
    expect(await run(`${FIX} --yes`)).toMatchObject(NOTHING);
  });

  it('restarts a second member only if it can check the first', async () => {
    const hasEmptyCaFiles = onTwoMembers(({ pi2 }) => put(pi2, 'client-ca', ''));
    world.fault = hasEmptyCaFiles;
    expect(await run(FIX)).toMatchObject(PLANNED);
    world.fault = all(hasEmptyCaFiles, hasNoClient);
    expect(await run(FIX)).toMatchObject(NOTHING);
  });

  it('takes --replace for consent, and not --yes', async () => {
    world.fault = ({ evidence }) => equip(evidence, { ca: OTHER_CA });
    expect(await run(`${FIX} --yes`)).toMatchObject(NOTHING);
    expect(await run(`${FIX} --replace /home/me/ca.pem`)).toMatchObject(PLANNED);
  });
});

it('a script is saved only if there are steps, and never over another file', async () => {
  const path = join(home.path, 'fix.sh');
  const save = async (fault: Break) => saveScript(fakeIo(home.path), await inspect(fault), path);
  await expect(save(() => undefined)).rejects.toMatchObject({ code: 'bad-input' });
  await save(hasClosedKey);
  await expect(save(hasClosedKey)).rejects.toMatchObject({ code: 'bad-input' });
});

describe('a repair that has to sign', () => {
  beforeEach(() => {
    world.fault = expires;
  });

  it('needs the CA’s key', async () => {
    expect(await run(`${FIX} --yes`)).toMatchObject(NOTHING);
    write('right.pem', toKeyPem((await healthy()).root));
    expect(await run(`${FIX} --ca-key right.pem`)).toMatchObject(PLANNED);
  });

  it.each([
    ['is missing', 'none.pem'],
    ['is a folder', 'keys'],
    ['has no key', 'keys/text.pem'],
    ['is of no known CA', 'keys/other.pem'],
  ])('refuses a key file that %s', async (_title, name) => {
    write('keys/text.pem', 'text');
    write('keys/other.pem', toKeyPem(OTHER_CA));
    expect(await run(`${FIX} --ca-key ${name}`)).toMatchObject({ end: 'bad-input', plans: 0 });
  });

  it('creates a new CA only after the confirmation, and never over another one', async () => {
    expect(await run(`${FIX} --new-ca ca`)).toMatchObject(PLANNED);
    expect(existsSync(join(home.path, 'ca'))).toBe(false);
    write('ca/ca.pem', OTHER_CA.pem);
    expect(await run(`${FIX} --new-ca ca`)).toMatchObject({ end: 'bad-input', plans: 0 });
  });
});

describe('an undo', () => {
  const UNDO = 'doctor --undo --yes';
  const RECORD = '.local/state/etcd-wizard/repair-20261120-120000.json';
  const save = (more: Partial<RepairRecord> = {}) => write(RECORD, JSON.stringify({ ...createRecord(), ...more }));
  const UNDONE = { code: 0, end: 'undone' };

  it('runs once it is confirmed, and only once', async () => {
    save();
    expect(await run('doctor --undo')).toMatchObject(PLANNED);
    await home.expectRun('doctor --undo --plain', 0, [], typing('n'));
    expect(world.ran).toEqual([]);
    expect(await run(UNDO)).toMatchObject(UNDONE);
    expect(await run(UNDO)).toMatchObject({ end: 'bad-input', ran: [] });
  });

  it.each<[string, string, string, () => unknown]>([
    ['an unknown repair', 'doctor --undo 20200101-000000 --yes', 'bad-input', save],
    [
      'a record of a newer version',
      UNDO,
      'state',
      () => write(RECORD, JSON.stringify({ ...createRecord(), format: 2 })),
    ],
    ['other options', `${UNDO} --ssh ${LOGINS.pi1}`, 'usage', save],
  ])('refuses %s', async (_title, line, end, prepare) => {
    prepare();
    expect(await run(line)).toMatchObject({ end, ran: [] });
    save();
    expect(await run('doctor --undo 20261120-120000 --yes')).toMatchObject(UNDONE);
  });

  it.each<[string, Partial<typeof world>]>([
    ['a file has changed since', { scripts: { pi3: 'changed' } }],
    ['the cluster has been adopted since', { fault: has({ builtAs: 'homelab' }) }],
  ])('changes nothing if %s', async (_title, more) => {
    save();
    assign(world, more);
    expect(await run(UNDO)).toMatchObject({ code: 1, end: 'refused', ran: [] });
  });

  it.each<[string, Partial<typeof world>, string[]]>([
    ['a host gives no root access', { scripts: { pi3: 'no root' } }, ['pi2']],
    ['no host does', { scripts: { pi2: 'no root', pi3: 'no root' } }, []],
    // A restart would first check pi1.
    ['a step fails', { statuses: { pi3: 1 } }, ['pi3', 'pi2']],
    ['a host’s backups are gone', { scripts: { pi3: 'absent' } }, ['pi2']],
    ['all backups are gone', { scripts: { pi2: 'absent', pi3: 'absent' } }, []],
  ])('restarts no member, and can be finished later, if %s', async (_title, more, ran) => {
    save();
    assign(world, more);
    expect(await run(UNDO)).toMatchObject({ code: 4, end: 'partly', ran });
    world = createWorld();
    expect(await run(UNDO)).toMatchObject(UNDONE);
  });

  it('has nothing to do if the user has run its scripts', async () => {
    save();
    world.scripts = { pi2: 'done', pi3: 'done' };
    expect(await run(UNDO)).toMatchObject({ code: 0, ...NOTHING });
  });

  it.each([
    [0, 4],
    [75, 0],
  ])('misses the backups of a step only if it has run: status %d', async (status, code) => {
    world.fault = hasClosedKey;
    world.statuses.pi2 = status;
    await run(`${FIX} --yes`);
    world.scripts.pi2 = 'absent';
    expect(await run(UNDO)).toMatchObject({ code, ran: [] });
  });

  it.each([
    ['puts it back', 'repaired', true, 'undone', 'before'],
    ['refuses after a later change', 'edited', true, 'refused', 'edited'],
    ['says so if its backup is gone', 'repaired', false, 'partly', 'repaired'],
    ['has nothing to do if the user has moved the backup back', 'before', false, 'nothing', 'before'],
  ])('of a file on this computer %s', async (_title, present, hasBackup, end, after) => {
    const path = write('ca.pem', present);
    if (hasBackup) write('ca.pem.bak', 'before');
    const sha256 = createHash('sha256').update('repaired').digest('hex');
    save({ stages: [], files: [{ path, backup: `${path}.bak`, sha256 }] });
    expect([(await run(UNDO)).end, readFileSync(path, 'utf8')]).toEqual([end, after]);
  });
});
