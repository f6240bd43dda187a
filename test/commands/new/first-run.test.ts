/** `new` whose first run succeeds, fails or is declined, on a host in memory. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { createCluster } from '../../../src/commands/new/run.ts';
import { getUnitName } from '../../../src/features/certs/render/renewal-timer.ts';
import { pretendPlatform } from '../../setup/platform.ts';
import { ADDRESSES, FakeCluster, START } from '../../support/fake-cluster.ts';
import { fakeIo } from '../app/fake-io.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });
const at = (name: string) => join(cluster.path, name);
const PROFILE = at('.config/etcd-wizard/profiles/lab.yaml');
const TIMER = at(`.config/systemd/user/${getUnitName('lab')}.timer`);

let profile = '';
beforeAll(async () => {
  profile = readFileSync(PROFILE, 'utf8');
  await rm(PROFILE);
  await mkdir(at('bin'));
  await writeFile(at('bin/systemctl'), '#!/bin/sh\n', { mode: 0o755 });
  await cluster.checkpoint();
});
beforeEach(() => {
  pretendPlatform('linux');
  vi.stubEnv('PATH', `${at('bin')}:${process.env.PATH}`);
});
afterEach(() => void vi.unstubAllEnvs());

/** @param typed at a terminal; absent: with `--yes` */
async function create(certificates: string, typed?: string[]) {
  let shown = '';
  const write = (text: string) => {
    shown += text;
    // The wizard asks for no ports, and those of etcd may be in use on this machine.
    if (text.includes('Saved as')) writeFileSync(PROFILE, profile);
    return true;
  };
  const print = (line: string) => write(`${line}\n`);
  const io = fakeIo(cluster.path, undefined, {
    stdin: Readable.from([`${typed?.join('\n')}\n`]),
    stdout: {},
    stderr: { write },
    out: print,
    err: print,
    interactive: typed !== undefined,
    flags: { plain: true, yes: typed === undefined },
  });
  const hosts = [{ name: 'pi1', address: '10.0.11.1', ssh: { host: ADDRESSES.pi1, port: cluster.hosts.pi1.port } }];
  await writeFile(at('answers.json'), JSON.stringify({ name: 'lab', hosts, certificates, install: 'package' }));
  const code = await createCluster(io, { answers: at('answers.json'), given: {}, acceptNewHostKeys: true });
  return { code, shown, isRunning: cluster.etcd.isRunning('pi1'), hasTimer: existsSync(TIMER) };
}

it.each<[string, string[] | undefined, boolean]>([
  ['renewed', undefined, true],
  ['usual', ['', 'y'], false],
])('starts the cluster with %s certificates, typed: %j, timer: %s', async (certificates, typed, hasTimer) => {
  const { shown, ...end } = await create(certificates, typed);
  expect(end, shown).toEqual({ code: 0, isRunning: true, hasTimer });
  expect(shown.includes('This computer now renews the certificates automatically.')).toBe(hasTimer);
  expect(shown).not.toContain('To continue at any time');
});

it('sets no timer up after a declined plan, which can be repeated in capitals, too', async () => {
  const { shown, ...end } = await create('renewed', ['', 'n', 'R', 'n', '']);
  expect(end, shown).toEqual({ code: 0, isRunning: false, hasTimer: false });
  expect(shown.match(/r to retry, e to change an answer, Enter to quit/g)).toHaveLength(2);
});

it('lets no answer be changed once a host was changed', async () => {
  cluster.failures.set('pi1', START);
  const { code, shown } = await create('usual', ['', 'y', 'e']);
  expect([code, shown.slice(shown.lastIndexOf('lab is saved'))]).toEqual([
    4,
    expect.stringMatching(
      /^lab is saved\. To continue at any time:\n {2}etcd-wizard replay lab\nr to retry, Enter to quit> e?\n?$/,
    ),
  ]);
});
