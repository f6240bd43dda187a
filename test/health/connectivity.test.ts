/** Connections between hosts: through SSH channels, or with tools of the host if forwarding is forbidden. */
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { dialMatrix } from '../../src/health/connectivity.ts';
import { DialError, type Transport } from '../../src/hosts/transport.ts';
import { findFreePorts } from '../../src/sandbox/ports.ts';
import { must, run } from '../setup/process.ts';
import { loopback } from '../support/fake-transport.ts';
import { plainServer, type Running } from './servers.ts';

describe('dialMatrix', () => {
  let open: Running;
  let closed: number;
  let folder: string;

  beforeAll(async () => {
    open = await plainServer(() => undefined);
    closed = (await findFreePorts(1))[0] ?? 0;
    folder = await mkdtemp(join(tmpdir(), 'etcd-wizard-reach-'));
  });
  afterAll(async () => {
    await open.close();
    await rm(folder, { recursive: true, force: true });
  });

  /** The client port answers, the peer port refuses. */
  const members = () =>
    ['pi1', 'pi2'].map((name) => ({ name, address: '127.0.0.1', clientPort: open.port, peerPort: closed }));
  const forbid = () => {
    throw new DialError('prohibited', 'administratively prohibited: open failed');
  };
  const outcomes = async (transports: Transport[], controller = false) => {
    const facts = await dialMatrix(new Map(transports.map((each) => [each.host, each])), members(), {
      controller,
      timeoutMs: 1000,
    });
    return facts.map(({ from, to, port, outcome }) => `${from} ${to} ${port} ${outcome}`).sort();
  };
  /** A host with these commands only. */
  const hostWith = async (name: string, commands: string[]): Promise<Transport> => {
    const bin = await mkdtemp(join(folder, 'bin-'));
    for (const command of commands)
      await symlink((await must('sh', ['-c', `command -v ${command}`])).trim(), join(bin, command));
    return {
      ...loopback(name, forbid),
      exec: async (script, options) => {
        const { code, stdout, stderr, elapsedMs } = await run(
          '/bin/sh',
          ['-c', script, 'sh', ...(options?.args ?? [])],
          { input: options?.input, env: { PATH: bin } },
        );
        return { code, stdout: Buffer.from(stdout), stderr: Buffer.from(stderr), elapsedMs };
      },
    };
  };

  it('dials both ports between all hosts, and the client ports from the controller', async () => {
    expect(await outcomes([loopback('pi1'), loopback('pi2')], true)).toEqual([
      'controller pi1 client open',
      'controller pi2 client open',
      'pi1 pi2 client open',
      'pi1 pi2 peer refused',
      'pi2 pi1 client open',
      'pi2 pi1 peer refused',
    ]);
  });

  it.each<[string, DialError['reason'], string]>([
    ['a firewall that drops packets', 'timeout', 'timeout'],
    ['a missing route', 'unreachable', 'unreachable'],
    ['a lost SSH connection', 'closed', 'unchecked'],
  ])('reports %s: %s → %s', async (_, reason, outcome) => {
    const host = loopback('pi1', () => {
      throw new DialError(reason, reason);
    });
    expect(await outcomes([host])).toEqual([`pi1 pi2 client ${outcome}`, `pi1 pi2 peer ${outcome}`]);
  });

  it.runIf(process.platform === 'linux')('dials with tools of the host if sshd forbids forwarding', async () => {
    expect(await outcomes([loopback('pi1', forbid)])).toEqual(['pi1 pi2 client open', 'pi1 pi2 peer refused']);
    expect(await outcomes([await hostWith('pi1', ['bash', 'timeout'])])).toEqual([
      'pi1 pi2 client open',
      'pi1 pi2 peer refused',
    ]);
  });

  it('reports "unchecked" if the host has no tool that can dial', async () => {
    expect(await outcomes([await hostWith('pi1', [])])).toEqual(['pi1 pi2 client unchecked', 'pi1 pi2 peer unchecked']);
  });

  it('subtracts the SSH round trip from the latency between hosts, even if dials at once wait for each other', async () => {
    let now = 0;
    vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] });
    const host: Transport = {
      ...loopback('pi1'),
      dial: async (address) => {
        now += 1;
        await new Promise((resolve) => setTimeout(resolve, (address === '127.0.0.1' ? 60 : 160) + 50 * (now - 1)));
        now -= 1;
        throw new DialError('refused', 'refused');
      },
    };
    const pair = members().map((each, index) => ({ ...each, address: `127.0.0.${1 + index}` }));
    const looking = dialMatrix(new Map([['pi1', host]]), pair, { controller: false, timeoutMs: 1000 });
    await vi.advanceTimersByTimeAsync(2000);
    vi.useRealTimers();
    expect((await looking).map(({ roundTripMs }) => roundTripMs)).toEqual([100, 100]);
  });

  it('dials a port that does not answer only once, however far the host is', async () => {
    const dialled: number[] = [];
    const host: Transport = {
      ...loopback('pi1'),
      dial: async (_, port) => {
        dialled.push(port);
        await new Promise((resolve) => setTimeout(resolve, 15));
        throw new DialError(port === 2 ? 'timeout' : 'refused', 'no');
      },
    };
    const pair = members().map((each) => ({ ...each, peerPort: 1, clientPort: 2 }));
    await dialMatrix(new Map([['pi1', host]]), pair, { controller: false, timeoutMs: 1000 });
    expect(dialled.filter((port) => port === 2)).toHaveLength(pair.length);
    expect(dialled.filter((port) => port === 1).length).toBeGreaterThan(pair.length);
  });

  it('opens at most eight channels at once on a host', async () => {
    let now = 0;
    let most = 0;
    const host: Transport = {
      ...loopback('pi0'),
      dial: async () => {
        most = Math.max(most, ++now);
        await new Promise((resolve) => setTimeout(resolve, 5));
        now--;
        throw new DialError('refused', 'refused');
      },
    };
    const many = Array.from({ length: 30 }, (_, index) => ({
      ...members()[0],
      name: `pi${index}`,
      address: '127.0.0.1',
      clientPort: 1,
      peerPort: 2,
    }));
    const facts = await dialMatrix(new Map([['pi0', host]]), many, { controller: false, timeoutMs: 1000 });
    expect(facts).toHaveLength(58);
    expect(most).toBe(8);
  });
});
