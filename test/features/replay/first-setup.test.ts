/** Which edits count after a first setup has failed, when the members have no record yet. On fake hosts. */
import { expect, it } from 'vitest';
import { START } from '../../support/fake-cluster.ts';
import { variant, variants } from '../../support/variants.ts';
import { setFields } from '../pending-edits.ts';
import { Disaster } from '../rescue/disaster.ts';

const cluster = new Disaster('empty');
const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;
const setLevel = (level: string) => setFields(cluster, { 'etcd.extraArgs.log-level': level });
const readLevels = () =>
  MEMBERS.map(
    (name) => /LOG_LEVEL=\W?(\w+)/.exec(cluster.hosts[name].files.get('/etc/etcd/etcd.conf')?.text ?? '')?.[1],
  );

async function run(line: string, code = 0) {
  const result = await cluster.try(`${line} --yes --accept-new-host-keys`);
  expect(result.code, result.output).toBe(code);
  return result;
}

async function failSetup(...names: readonly (typeof MEMBERS)[number][]): Promise<void> {
  await setLevel('warn');
  for (const name of names) cluster.failures.set(name, START);
  await run('replay lab', 4);
  cluster.failures.clear();
}

variant.each([['run', []], ...variants(['are stopped', MEMBERS])] as const)(
  'leaves an edit to a replay if members have started, and %s',
  async (_, stopped) => {
    await failSetup('pi3');
    await cluster.stopMembers(...stopped);
    await setLevel('error');
    expect((await run('doctor lab --fix')).findings).toContain('settings-differ');
    expect(readLevels()).toEqual(['warn', 'warn', 'warn']);
    await run('replay lab');
    expect(readLevels()).toEqual(['error', 'error', 'error']);
  },
);

it.each([...variants(['replay lab', ['pi3']] as const), ['doctor lab --fix', MEMBERS]] as const)(
  '%s takes a correction after a failed start on %j',
  async (line, failing) => {
    await failSetup(...failing);
    await setLevel('error');
    await run(line);
    expect(readLevels()).toEqual(['error', 'error', 'error']);
  },
);
