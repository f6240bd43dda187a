import { describe, expect, it } from 'vitest';
import type { ManualStart } from '../../../src/doctor/gather/manual-start.ts';
import { markAsPasted } from '../../../src/doctor/gather/pasted-member.ts';
import { NoStepsError } from '../../../src/doctor/repair/plan/change.ts';
import { type Break, set } from '../clusters/break.ts';
import { all, assign, crashed, hasPart } from '../clusters/changes.ts';
import { expires, hasCaKey, plan, trustsOtherCa } from './plans.ts';

const startsByHand: Break = ({ pi2 }) => {
  delete pi2.manager;
  pi2.manualStart = { program: 'etcd', user: pi2.process?.user, version: pi2.process?.version };
};

const has =
  (flag: string, value: string): Break =>
  ({ pi2 }) =>
    void pi2.settings.push({ flag, value, from: 'command line', kind: 'flag' });

const listStarts = async (...changes: Break[]) => (await plan(...changes)).steps.filter((each) => each.manualStart);

describe('the repair of a member that was started by hand', () => {
  it('leaves the restart to the user, with the corrected command', async () => {
    const { steps, changes } = await plan(startsByHand, trustsOtherCa);
    const [path] = changes.flatMap(({ settings }) => settings.get('trusted-ca-file') ?? []);
    expect(steps.filter(({ restarts }) => restarts)).toEqual([]);
    expect(steps.at(-1)?.manualStart?.command).toContain(` --trusted-ca-file=${path}`);
  });

  it('asks for no restart if a new certificate is enough', async () => {
    expect(await listStarts(startsByHand, expires, hasCaKey)).toEqual([]);
  });

  it('prints no command that has a secret', async () => {
    const starts = await listStarts(startsByHand, trustsOtherCa, has('discovery-password', 'hunter2hunter2'));
    expect(starts.map(({ manualStart }) => manualStart?.command)).toEqual([undefined]);
    expect(JSON.stringify(starts)).not.toContain('hunter2');
  });

  it('is refused while it runs and the other members were not inspected', async () => {
    const hidesOthers: Break = ({ pi1 }) => void delete pi1.resources;
    await expect(plan(startsByHand, trustsOtherCa, hidesOthers)).rejects.toThrow(NoStepsError);
  });
});

describe('the start command of a member that was started by hand', () => {
  const WRITTEN = { writtenBy: { user: 'kv', version: '3.5' } };
  const isPasted = (start: Partial<ManualStart>, data: object = WRITTEN): Break =>
    all(crashed, hasPart('dataDir', data), ({ pi2 }) => {
      delete pi2.manager;
      markAsPasted(pi2, { program: 'etcd', version: '3.5.21', ...start });
    });
  const isRelative: Break = ({ pi2 }) => set(pi2, 'data-dir', 'pi2.etcd');
  const isUnlisted: Break = ({ evidence }) => {
    for (const member of evidence.members) delete member.memberList;
  };
  const isUpgraded: Break = ({ pi2 }) => assign(pi2.manualStart, { version: '3.9.0' });
  const findStart = async (change: Break) => (await listStarts(change, trustsOtherCa))[0]?.manualStart;

  it.each<[string, Break, string]>([
    ['the account that wrote its data', isPasted({}), '-u kv '],
    ['the pasted folder', all(isRelative, isPasted({ directory: '/srv/kv' })), 'cd /srv/kv '],
    [
      'an assumed folder that has its data',
      all(isRelative, isPasted({ directory: '/srv/kv', isDirectoryAssumed: true })),
      'cd /srv/kv ',
    ],
    [
      'the pasted account if there is no data yet',
      all(isRelative, isUnlisted, isPasted({ directory: '/srv/kv', user: 'kv' }, { hasWal: false })),
      '-u kv ',
    ],
  ])('has %s', async (_, change, part) => {
    expect((await findStart(change))?.command).toContain(part);
  });

  it.each<[string, Break, string]>([
    ['its folder is unknown', all(isRelative, isPasted({})), 'pi2.etcd'],
    [
      'an assumed folder has no data',
      all(isRelative, isUnlisted, isPasted({ directory: '/root', isDirectoryAssumed: true }, { hasWal: false })),
      'pi2.etcd',
    ],
    ['its data could not be read', isPasted({ user: 'kv' }, {}), 'not checked'],
    ['its account is unknown', isPasted({}, {}), 'account'],
    ['another account wrote its data', isPasted({ user: 'root' }), 'kv to root'],
    ['another version wrote its data', isPasted({ version: '3.6.1' }), '3.6.1'],
    ['its program’s version is unknown', isPasted({ program: './etcd', version: undefined }), './etcd'],
    ['its program was replaced while it runs', all(startsByHand, isUpgraded), '3.9.0'],
    ['it runs in an unknown version', all(startsByHand, hasPart('process', { version: undefined })), 'version'],
    ['it would drop the other members', all(startsByHand, has('force-new-cluster', 'true')), 'force-new-cluster'],
  ])('gives way to the corrected flag and the doubt if %s', async (_, change, doubt) => {
    const start = await findStart(change);
    expect(start).toEqual({ command: undefined, summary: expect.stringContaining(doubt) });
    expect(start?.summary).toContain('--trusted-ca-file=');
  });
});
