/** Whether a real process counts as having loaded a client's files. */
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { ClientTest } from '../../../src/doctor/client/evidence.ts';
import { CLIENTS } from '../../../src/doctor/client/read/clients.ts';
import { HostScripts } from '../../../src/doctor/gather/client-check/remote-host.ts';
import { inspectProcess } from '../../../src/doctor/gather/client-check/running.ts';
import { sleep } from '../../setup/process.ts';
import { loopback } from '../../support/fake-transport.ts';

it.skipIf(process.platform !== 'linux')(
  'an old master process is stale unless its program reloads through new workers',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'running-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'config');
    // This process is the master, and the inspection's own shell is its newest child.
    const changedAt = Date.now() / 1000 - process.uptime() + 3;
    await sleep(Math.max(0, changedAt * 1000 - Date.now()));
    writeFileSync(file, '');
    utimesSync(file, changedAt, changedAt);
    const inspect = (id: string, pids: number[]) => {
      const config = { program: CLIENTS.find(({ program }) => program.id === id)?.program };
      const test = { config, file, files: {}, probes: [], pids } as unknown as ClientTest;
      return inspectProcess(new HostScripts(loopback('db1'), new AbortController().signal), test);
    };
    expect(await inspect('patroni', [process.pid])).toBe('stale');
    expect(await inspect('nginx', [process.pid])).toBe('idle');
    expect(await inspect('nginx', [])).toBe('stopped');
  },
);
