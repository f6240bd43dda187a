/** The time limit of the inspection, with hosts and ports that never answer. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { pause } from '../../../src/base/parallel.ts';
import { type GatherRequest, gatherEvidence } from '../../../src/doctor/gather/index.ts';
import type { CheckEvent } from '../../../src/doctor/progress.ts';
import { PromptQueue } from '../../../src/hosts/prompter.ts';
import { DialError, type Transport } from '../../../src/hosts/transport.ts';

/** Takes connections and never says a word. */
let silent: Server;
const sockets = new Set<Socket>();
let silentUrl = '';
let closedUrl = '';
beforeAll(async () => {
  silent = createServer((socket) => sockets.add(socket.on('error', () => undefined)));
  const closed = createServer();
  for (const server of [silent, closed]) await once(server.listen(0, '127.0.0.1'), 'listening');
  const portOf = (server: Server) => (server.address() as AddressInfo).port;
  [silentUrl, closedUrl] = [silent, closed].map((server) => `https://127.0.0.1:${portOf(server)}`) as [string, string];
  await new Promise((resolve) => closed.close(resolve));
});
afterAll(() => {
  for (const socket of sockets) socket.destroy();
  silent.close();
});

/** A host whose sshd took us in; `exec` is what becomes of a script there. */
const hostThat = (exec: Transport['exec']): Transport => ({
  host: 'pi',
  kind: 'ssh',
  label: 'pi@pi:22',
  privilege: 'root',
  exec,
  dial: () => Promise.reject(new DialError('refused', 'connection refused')),
  close: () => Promise.resolve(),
});
const hangs = hostThat(() => new Promise(() => {}));
const fails = hostThat(() => Promise.reject(new WizardError('connect', 'The connection to pi ended.')));

function look(more: Partial<GatherRequest>) {
  const told: CheckEvent[] = [];
  const evidence = gatherEvidence({
    source: 'endpoints',
    members: [],
    files: {},
    environment: {},
    hosts: new Map(),
    emit: (event) => told.push(event),
    signal: new AbortController().signal,
    limitMs: 3000,
    now: Date.now,
    ...more,
  });
  return { told, evidence };
}

describe('gatherEvidence', () => {
  it('reports a silent host as a gap, and still inspects all others', async () => {
    const { told, evidence } = look({
      members: [
        { name: 'pi1', clientUrl: closedUrl },
        { name: 'pi2', clientUrl: closedUrl },
      ],
      hosts: new Map([
        ['pi1', fails],
        ['pi2', hangs],
      ]),
    });
    const { gaps, dials } = await evidence;
    expect(gaps).toContainEqual({ host: 'pi2', what: 'did not respond within 1 s: settings, files and log' });
    expect(gaps.filter(({ host }) => host === 'pi1').map(({ what }) => what)).toEqual(['The connection to pi ended.']);
    expect(new Set(dials.filter(({ from }) => from === 'controller').map(({ to }) => to))).toEqual(
      new Set(['pi1', 'pi2']),
    );
    const checks = told.filter(({ host }) => host === 'pi2').map(({ state, detail }) => [state, detail]);
    expect(checks).toEqual([
      ['running', undefined],
      ['failed', 'no response within 1 s'],
    ]);
  });

  it('does not count the time that the user takes to type a password', async () => {
    const prompts = new PromptQueue({
      acceptHostKey: async () => false,
      secret: () => pause(1800).then(() => 'typed'),
    });
    const asks = hostThat(async () => {
      await prompts.secret({ id: 'sudo', kind: 'sudo-password', prompt: 'Password' });
      throw new WizardError('privilege', 'The password was tried.');
    });
    const began = Date.now();
    const { evidence } = look({
      hosts: new Map([
        ['pi1', asks],
        ['pi2', hangs],
      ]),
      limitMs: 1500,
    });
    const { gaps, at } = await evidence;
    expect(gaps).toContainEqual({ host: 'pi1', what: 'The password was tried.' });
    expect(gaps).toContainEqual({ host: 'pi2', what: expect.stringContaining('did not respond') });
    expect(at).toBeGreaterThan(began + 1500);
  });

  it('stops immediately when the user interrupts it', async () => {
    const stop = new AbortController();
    const { evidence } = look({
      hosts: new Map([['pi2', hangs]]),
      limitMs: 600_000,
      signal: stop.signal,
    });
    stop.abort();
    await expect(evidence).rejects.toMatchObject({ code: 'interrupted' });
  });

  it('keeps finished connections if a silent port uses up the time limit', async () => {
    const { evidence } = look({
      members: [
        { name: 'pi1', clientUrl: silentUrl },
        { name: 'pi2', clientUrl: closedUrl },
      ],
      limitMs: 1500,
    });
    const { gaps, dials } = await evidence;
    expect(gaps.map(({ what }) => what)).toContain('connections: did not finish within 2 s');
    expect(new Set(dials.map(({ to, code }) => `${to} ${code}`))).toEqual(new Set(['pi2 ECONNREFUSED']));
  });
});
