/** The real script against fake members, which close their client port on SIGTERM and then wait forever. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import HURRY_STOP from '../../../src/engine/apply/hurry-stop.sh';
import { shells, temporary } from '../../hosts/shells.ts';

const FAKE_MEMBER = `process.title = 'etcd';
const server = require('node:net').createServer().listen(0, '127.0.0.1', () => console.log(String(server.address().port)));
process.on('SIGTERM', () => server.close());
process.stdin.pipe(process.stdout);`;

async function startMember() {
  const child = spawn(process.execPath, ['-e', FAKE_MEMBER]);
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = once(child, 'exit').then(([, signal]) => signal);
  const port = String(await once(child.stdout, 'data')).trim();
  const isAlive = () => {
    child.stdin.write('.');
    return Promise.race([once(child.stdout, 'data').then(() => true), ended.then(() => false)]);
  };
  return { port, ended, isAlive, stop: () => child.kill('SIGTERM') };
}

describe.runIf(process.platform === 'linux').each(shells())('a hurried stop under $name', ({ use }) => {
  const hurry = (port: string, quietSeconds: string, prelude = '') => {
    onTestFinished(use());
    expect(spawnSync('sh', ['-c', prelude + HURRY_STOP, 'sh', port, quietSeconds]).status).toBe(0);
  };

  it('ends only a member that has closed the given port', async () => {
    const [stopping, serving, bystander] = await Promise.all([startMember(), startMember(), startMember()]);
    hurry(serving.port, '0');
    hurry(stopping.port, '0');
    bystander.stop();
    stopping.stop();
    expect(await stopping.ended).toBe('SIGHUP');
    expect([await serving.isAlive(), await bystander.isAlive()]).toEqual([true, true]);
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
    hurry(member.port, quietSeconds, fakeCount);
    member.stop();
    expect(await member.ended).toBe('SIGHUP');
    expect(readFileSync(readings)).toHaveLength(expected);
  });
});
