/** The real script against fake members, which close their client port on SIGTERM and then wait forever. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import HURRY_STOP from '../../../src/engine/apply/hurry-stop.sh';
import { shells, temporary } from '../../hosts/shells.ts';

const FAKE_MEMBER = `const [, database, address, port] = process.argv;
process.title = 'etcd';
require('node:fs').openSync(database, 'w');
const server = require('node:net').createServer().listen(Number(port), address, () => console.log(String(server.address().port)));
process.on('SIGTERM', () => server.close());
process.stdin.pipe(process.stdout);`;

async function startMember(address = '127.0.0.1', wantedPort = '0') {
  const dataDir = temporary();
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  mkdirSync(join(dataDir, 'member/snap'), { recursive: true });
  const child = spawn(process.execPath, ['-e', FAKE_MEMBER, join(dataDir, 'member/snap/db'), address, wantedPort]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = once(child, 'exit').then(([, signal]) => signal);
  const port = String(await once(child.stdout, 'data')).trim();
  const isAlive = () => {
    child.stdin.write('.');
    return Promise.race([once(child.stdout, 'data').then(() => true), ended.then(() => false)]);
  };
  return { port, dataDir, ended, isAlive, stop: () => child.kill('SIGTERM') };
}

describe.runIf(process.platform === 'linux').each(shells())('a hurried stop under $name', ({ use }) => {
  const hurry = ({ port, dataDir }: { port: string; dataDir: string }, quietSeconds: string, prelude = '') => {
    onTestFinished(use());
    expect(spawnSync('sh', ['-c', prelude + HURRY_STOP, 'sh', port, quietSeconds, dataDir]).status).toBe(0);
  };

  it('ends only a member that has closed the given port', async () => {
    const [stopping, serving, bystander] = await Promise.all([startMember(), startMember(), startMember()]);
    hurry(serving, '0');
    hurry(stopping, '0');
    bystander.stop();
    stopping.stop();
    expect(await stopping.ended).toBe('SIGHUP');
    expect([await serving.isAlive(), await bystander.isAlive()]).toEqual([true, true]);
  });

  it('leaves another etcd with the same port on another address alone', async () => {
    const member = await startMember();
    const other = await startMember('127.0.0.2', member.port);
    // The shell waits for its watchers, so each has done its work when the shell exits.
    onTestFinished(use());
    const script = `trap 'echo ready; wait' EXIT\n${HURRY_STOP}`;
    const shell = spawn('sh', ['-c', script, 'sh', member.port, '0', member.dataDir]);
    const exited = once(shell, 'exit');
    await once(shell.stdout, 'data');
    other.stop();
    member.stop();
    await exited;
    expect([await member.ended, await other.isAlive()]).toEqual(['SIGHUP', true]);
  });

  it.each([
    ['waits until the member has finished writing', '0.01', 4],
    ['does not wait if the data is replaced', '0', 0],
  ])('%s', async (_, quietSeconds, expected) => {
    const folder = temporary();
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const readings = join(folder, 'readings');
    writeFileSync(readings, '');
    // The fake count of written bytes is 1, 2, 3, and 3 from then on.
    const fakeCount = `grep() {
      [ "$1" = ^write_bytes ] || { command grep "$@"; return; }
      printf . >>'${readings}'; head -c 3 '${readings}'
    }\n`;
    const member = await startMember();
    hurry(member, quietSeconds, fakeCount);
    member.stop();
    expect(await member.ended).toBe('SIGHUP');
    expect(readFileSync(readings)).toHaveLength(expected);
  });
});
