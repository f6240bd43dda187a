/** What is made of the lock script's answers; lock.system.test.ts runs the script. */
import { describe, expect, it } from 'vitest';
import { takeLock } from '../../src/hosts/lock.ts';
import { LOCK_LOST } from '../../src/hosts/scripts/lock.ts';
import { fakeTransport } from '../support/fake-transport.ts';

interface Answer {
  code?: number;
  stdout?: string;
  stderr?: string;
}
const HELD = { code: 2, stdout: 'held\t90\tother\tann on desk\trun-7\n' };

/** @param answers in turn; the last one for ever */
function prepare(...answers: Answer[]) {
  const asked: string[] = [];
  const host = fakeTransport('pi1', (_, { args = [] }) => {
    asked.push([args[0], ...args.slice(2)].join(' '));
    return (answers.length > 1 ? answers.shift() : answers[0]) ?? {};
  });
  const take = (hasEnded?: (run: string) => boolean) =>
    takeLock(host, { cluster: 'homelab', owner: 'pat', staleAfterMs: 600_000, ...(hasEnded && { hasEnded }) });
  return { take, asked, host };
}

describe('a lock', () => {
  it('is taken, refreshed and released', async () => {
    const { take, asked } = prepare({ stdout: 'taken\nreleased\tlast run\n' });
    const lock = await take();
    expect(lock).toMatchObject({ host: 'pi1', lastRelease: 'last run' });
    expect(lock.note).toBeUndefined();
    await lock.refresh();
    await lock.release();
    expect(asked).toEqual(['take', 'refresh', 'release']);
  });

  it('guards commands: one that finds it lost names the run that has it now', async () => {
    const { take } = prepare({ stdout: 'taken\n' }, { code: 1 }, { code: LOCK_LOST }, { code: 2, stdout: 'held\n' });
    const { transport } = await take();
    expect((await transport.exec('false')).code).toBe(1);
    await expect(transport.exec('true')).rejects.toMatchObject({
      code: 'locked',
      message: 'pi1: another run took over the lock',
      why: expect.stringMatching(/ held by an unknown user \(cluster name unknown\)\.$/),
    });
  });

  it('leaves privileges, dials and the end to the host’s own transport', async () => {
    const { take, host, asked } = prepare({ stdout: 'taken\n' });
    const note = async (...values: unknown[]) => void asked.push(JSON.stringify(values));
    Object.assign(host, { privilege: 'none', dial: note, close: note });
    const { transport } = await take();
    expect(transport.privilege).toBe('none');
    transport.privilege = 'sudo';
    await transport.dial('pi2', 2379, { timeoutMs: 5 });
    await transport.close();
    expect([host.privilege, ...asked]).toEqual(['sudo', 'take', '["pi2",2379,{"timeoutMs":5}]', '[]']);
  });

  it('names the run that holds it', async () => {
    await expect(prepare(HELD).take()).rejects.toMatchObject({
      code: 'locked',
      host: 'pi1',
      message: 'pi1 is locked by another run',
      why: 'The lock is held by ann on desk (cluster other) and was last refreshed 90 s ago.',
      next: ['Wait for that run to finish. If it is no longer running, the lock goes stale after 10 min.'],
    });
  });

  it('is taken over from a run that has ended, and only from that one', async () => {
    const stale = { stdout: 'stale\t90\tother\tann on desk\trun-7\n' };
    const { take, asked } = prepare(HELD, stale);
    const lock = await take((run) => run === 'run-7');
    expect(asked).toEqual(['take', 'take run-7']);
    expect(lock.note).toMatch(/took over the lock from ann on desk.*: that run exited without releasing it/);
    await expect(prepare(HELD, stale).take((run) => run === 'run-8')).rejects.toMatchObject({ code: 'locked' });
    expect((await prepare(stale).take()).note).toBe(
      'pi1: took over the lock from ann on desk (cluster other): it had not been refreshed for 90 s.',
    );
  });

  it('is lost to another run that took it over', async () => {
    const lock = await prepare({ stdout: 'taken\n' }, HELD).take();
    await expect(lock.refresh()).rejects.toMatchObject({ code: 'locked', why: expect.stringContaining('ann on desk') });
  });

  it('reports the host’s last words where it cannot be written', async () => {
    const refused = prepare({ code: 1, stderr: 'one\n\nRead-only file system\n' }).take();
    await expect(refused).rejects.toMatchObject({
      code: 'remote',
      why: 'Read-only file system',
      evidence: ['one', 'Read-only file system'],
    });
  });
});

describe('a lock with a path and a run of its own', () => {
  const { signal } = new AbortController();
  const OPTIONS = { cluster: 'homelab', owner: 'pat', run: 'run-1', staleAfterMs: 3_600_000, path: '/lock', signal };

  it('sends who holds it, guards commands with that run, and is released even after an interruption', async () => {
    const sent: unknown[][] = [];
    const host = fakeTransport('pi1', (_, options) => {
      sent.push([options.args?.join(' '), options.signal === signal, String(options.input).split('\n').slice(-5)]);
      return {};
    });
    const { transport, release } = await takeLock(Object.assign(host, { label: 'pat@pi1' }), OPTIONS);
    await transport.exec('true', { args: ['own'], input: Buffer.from('data') });
    await release();
    const fields = [expect.stringMatching(/homelab$/), 'pat', 'run-1', '3600', ''];
    expect(sent).toEqual([
      ['take /lock', true, fields],
      ['/lock run-1 own', false, ['data']],
      ['release /lock', false, fields],
    ]);
    expect([transport.host, transport.label]).toEqual(['pi1', 'pat@pi1']);
  });

  it('reports the last five lines of a release that fails', async () => {
    const host = fakeTransport('pi1', (_, { args }) =>
      args?.[0] === 'take' ? {} : { code: 1, stderr: '1\n2\n3\n4\n5\n6\n' },
    );
    await expect((await takeLock(host, OPTIONS)).release()).rejects.toMatchObject({
      message: 'Cannot write the lock file /lock',
      step: 'release the lock',
      evidence: [...'23456'],
    });
  });
});
