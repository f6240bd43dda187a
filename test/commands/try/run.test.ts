/** `try` from its start to its end, with members in memory. */
import { Readable } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { createAppServices } from '../../../src/commands/app/services.ts';
import { type TryFaultOptions, tryFault } from '../../../src/commands/try/fault.ts';
import { runTry } from '../../../src/commands/try/run.ts';
import type { CommandIo } from '../../../src/frontends/io.ts';
import type { RunEvent } from '../../../src/plan/events.ts';
import { findFault } from '../../../src/sandbox/faults/index.ts';
import { EmbeddedService } from '../../../src/sandbox/supervisor.ts';
import { variant } from '../../support/variants.ts';
import { CAUTIOUS, fakeIo } from '../app/fake-io.ts';
import { PracticeHome } from './practice-home.ts';

const home = new PracticeHome();
const DOWN = 'member-down';

/** The user presses Ctrl-C when it is offered. @param input typed at a terminal instead */
async function run(start: (io: CommandIo) => Promise<number>, flags = {}, input?: string) {
  const stop = new AbortController();
  const [output, messages]: [string[], string[]] = [[], []];
  let running: string[] = [];
  const err = (line: string) => {
    messages.push(home.nameWords(line));
    if (!line.startsWith('Press Ctrl-C')) return;
    setImmediate(() => {
      running = ['m1', 'm2', 'm3'].filter(home.etcd.isRunning);
      if (input === undefined) stop.abort();
    });
  };
  const code = await start(
    fakeIo(home.path, undefined, {
      stdin: Readable.from([input ?? '']),
      stdout: {},
      stderr: { write: () => true },
      interactive: input !== undefined,
      flags: { plain: true, ...flags },
      signal: stop.signal,
      out: (line: string) => output.push(home.nameWords(line)),
      err,
    }),
  );
  expect(await home.listLeftovers()).toEqual([]);
  return { code, output, messages, running };
}

describe('try', () => {
  it('says how to use the cluster and how it is, until it is interrupted', async () => {
    const { code, output, messages, running } = await run((io) => runTry(io, { members: 1 }));
    expect([code, running, messages[0]]).toEqual([0, ['m1'], 'etcd 3.9.1 from ~/bin/etcd']);
    const shown = messages.slice(messages.findIndex((line) => line.startsWith('try is healthy')));
    await expect([...shown, '--- at the end', ...output.slice(-4), ''].join('\n')).toMatchFileSnapshot('run.txt');
  });

  it('stops by itself with --once', async () => {
    const { code, output, messages } = await run((io) => runTry(io, { members: 1, once: true }));
    expect([code, output.at(-1), messages.at(-1)]).toEqual([
      0,
      'Stopped and cleaned up.',
      '✓ done    m1  start the member  (SECONDS)',
    ]);
  });

  it('leaves nothing behind if a member does not start', async () => {
    vi.mocked(EmbeddedService.prototype.start).mockRejectedValue(new WizardError('start', 'm1 did not start.'));
    await expect(run((io) => runTry(io, { members: 1 }))).rejects.toThrow('m1 did not start.');
    expect(await home.listLeftovers()).toEqual([]);
  });
});

describe('try --fault', () => {
  const fault = 'client-without-certificate';
  const practise = (options: Partial<TryFaultOptions>, flags = {}, input?: string) =>
    run((io) => tryFault(io, { fault, members: 3, ...options }), flags, input);
  const BEGIN = ['Starting 3 etcd members on this computer…', 'Healthy. Injecting the fault…'];
  const END = 'Stopped and cleaned up.';
  // The doctor finds no processes of fake members, so the comparison itself says nothing here.
  const STARTED = '  m1 m2 m3  start the member together with the others';

  it('names the doctor’s command, keeps running, and reveals the fault at the end', async () => {
    const endpoints = Array.from({ length: 3 }, () => 'https://127.0.0.1:PORT').join();
    expect(await practise({})).toEqual({
      code: 0,
      output: [],
      running: ['m1', 'm2', 'm3'],
      messages: [
        ...[...BEGIN, 'Practice: one fault was injected. Find its cause.', 'In another terminal:'],
        `etcd-wizard doctor --endpoints ${endpoints} --cacert ~/.cache/etcd-wizard/try/RUN/client/ca.pem`,
        'Press Ctrl-C to stop and clean up.',
        'The injected fault was: The client connects without a certificate.',
        END,
      ],
    });
  });

  it('prints only the diagnosis with --once --json', async () => {
    const { code, output, messages } = await practise({ once: true, tell: true }, { json: true, verbose: true });
    expect([code, output.length, messages]).toEqual([5, 1, []]);
    expect(JSON.parse(output.join()).findings).toContainEqual(expect.objectContaining({ id: fault }));
  });

  variant('fixes it with --fix, and shows the start with --verbose', async () => {
    const { output, messages } = await practise({ fault: DOWN, fix: true }, { yes: true, verbose: true });
    expect(output).toEqual(expect.arrayContaining([STARTED, 'Before and after:']));
    expect([messages[1], messages.at(-1)]).toEqual(['etcd 3.9.1 from ~/bin/etcd', END]);
    expect(messages).not.toContain('In another terminal:');
  });

  variant('reveals it at once with --tell, and fixes it after Enter', async () => {
    const { output, messages } = await practise({ fault: DOWN, tell: true }, { yes: true }, '\n');
    expect(output).toEqual(expect.arrayContaining([STARTED, 'Before and after:']));
    expect(messages.slice(0, 4)).toEqual([...BEGIN, findFault(DOWN).description, 'In another terminal:']);
    expect(messages.join()).not.toContain('The injected fault was');
  });
});

describe('the practice cluster of the app', () => {
  const { signal } = new AbortController();
  const events: RunEvent[] = [];
  const emit = (event: RunEvent) => void events.push(event);

  it('has its fault, is healthy again after the fix, and stops with its source', async () => {
    const services = createAppServices(fakeIo(home.path));
    const source = await services.startEmbedded(1, emit, signal, { id: DOWN, isRevealed: true });
    expect(source).toMatchObject({ title: 'try', sandbox: { fault: findFault(DOWN).description, announced: true } });
    expect(events).toContainEqual({ type: 'note', text: 'Healthy. Injecting the fault…' });
    expect((await source.sample()).state).not.toBe('healthy');

    await expect(source.sandbox?.inject(undefined, signal)).rejects.toThrow('already has a problem');

    const diagnose = () => services.doctor.diagnose({ embedded: 'try' }, CAUTIOUS, () => {}, signal);
    const { fix, inspection } = await diagnose();
    expect(fix).toMatchObject({ profile: 'try', operation: { kind: 'replay' } });
    expect(inspection?.evidence.members).toMatchObject([{ name: 'm1', host: 'this computer' }]);
    const interaction = { ...CAUTIOUS, acceptPlan: async () => true };
    const { outcome } = await services.fixEmbedded({ kind: 'replay' }, { interaction, emit, signal });
    expect([outcome, (await source.sample()).state]).toEqual(['healthy', 'healthy']);

    source.close();
    expect(services.isStopping()).toBe(true);
    await services.waitForCleanup();
    expect([services.isStopping(), await home.listLeftovers()]).toEqual([false, []]);
    await expect(diagnose()).rejects.toThrow('the sandbox is no longer running');
  });

  it('is stopped if its fault cannot be made', async () => {
    const services = createAppServices(fakeIo(home.path));
    const started = services.startEmbedded(1, emit, signal, { id: 'none', isRevealed: false });
    await expect(started).rejects.toThrow('Unknown fault "none".');
    expect(await home.listLeftovers()).toEqual([]);
  });
});
