/** The connection test beside a host as it is typed, against a real sshd: what the wizard is told of the host. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { probeHost } from '../../../src/commands/app/probe-host.ts';
import { controllerPaths } from '../../../src/state/paths.ts';
import { freePort, MISSING, type Sshd, startSshd } from '../../hosts/sshd.ts';
import { endWorld, makeWorld, scripted, type World } from '../../hosts/world.ts';

/** Node's names → GOARCH; others are the same in both. */
const GOARCH: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };

/** This machine's own time service would be taken for the host's. */
const hasTimeService =
  MISSING !== undefined ||
  /^(systemd-timesyn|chronyd|ntpd|openntpd|ntp-daemon)$/m.test(execFileSync('ps', ['-eo', 'comm']).toString());

describe.skipIf(MISSING !== undefined)('probeHost against a real sshd', () => {
  let world: World;
  let sshd: Sshd;
  beforeAll(async () => {
    world = makeWorld();
    sshd = await startSshd(world.folder);
  });
  afterAll(() => endWorld(world));
  const probe = (port: number) => {
    const { environment } = world.options();
    const io = { environment, paths: controllerPaths({ ...environment, HOME: world.home }), secrets: {} };
    return probeHost(io, world.host({ port }), scripted().questions, new AbortController().signal);
  };

  it('returns a summary of the host and its architecture by Go’s name', async () => {
    const found = await probe(sshd.port);
    expect(found).toMatchObject({ state: 'ok', arch: GOARCH[process.arch] ?? process.arch });
    if (found.state === 'ok') expect(found.summary).toMatch(/clock [+−]\d/);
  });

  it.skipIf(hasTimeService).each([
    ['120 sec ago', 'Not synchronised', /^its clock is .* behind: certificates would look "not yet valid"/],
    ['120 sec', 'Not synchronised', /^its clock is .* ahead: certificates would seem to expire early/],
    ['120 sec ago', 'Normal', /^its clock is synced to a time server, but this computer is .* ahead/],
    ['120 sec', 'Normal', /^its clock is synced to a time server, but this computer is .* behind/],
  ])('names the wrong clock if the host shows the time of %s, and chrony says "%s"', async (shift, status, warning) => {
    const programs = mkdtempSync(join(world.folder, 'programs-'));
    copyFileSync('/bin/sleep', join(programs, 'chronyd'));
    const script = (name: string, text: string) =>
      writeFileSync(join(programs, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    script('date', `exec /bin/date -d '${shift}' "$@"`);
    script('chronyc', `echo 'Leap status     : ${status}'`);
    const chronyd = spawn(join(programs, 'chronyd'), ['60']);
    // Scripts ignore the login's PATH, so the fakes go into their own.
    script('login', `exec sh -c "$(printf %s "$SSH_ORIGINAL_COMMAND" | sed 's| PATH=/| PATH=${programs}:/|g')"`);
    const host = await startSshd(world.folder, { config: [`ForceCommand ${programs}/login`] });
    const found = await probe(host.port).finally(() => chronyd.kill());
    expect(found.state === 'ok' && found.warnings.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(warning),
    );
  });

  it('calls onLost when the connection breaks, but not when the caller ends it', async () => {
    const sockets = new Set<Socket>();
    const proxy = createServer((socket) => {
      const onward = connect(sshd.port, '127.0.0.1');
      for (const end of [socket, onward]) {
        sockets.add(end);
        end.on('error', () => undefined); // it is pulled out below
      }
      socket.pipe(onward).pipe(socket);
    }).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const { port } = proxy.address() as AddressInfo;
    const { environment } = world.options();
    const io = { environment, paths: controllerPaths({ ...environment, HOME: world.home }), secrets: {} };
    const watch = async () => {
      const stop = new AbortController();
      const onLost = vi.fn();
      const found = await probeHost(io, world.host({ port }), scripted().questions, stop.signal, onLost);
      expect(found.state).toBe('ok');
      return { stop, onLost };
    };
    const { onLost } = await watch();
    expect(onLost).not.toHaveBeenCalled();
    for (const socket of sockets) socket.destroy();
    await vi.waitFor(() => expect(onLost).toHaveBeenCalledOnce());

    const left = await watch();
    const ends = [...sockets].filter((each) => !each.destroyed).map((each) => once(each, 'close'));
    left.stop.abort();
    await Promise.all(ends);
    expect(left.onLost).not.toHaveBeenCalled();
    proxy.close();
  });

  it('rejects with a "connect" error when nothing listens', async () => {
    await expect(probe(await freePort())).rejects.toMatchObject({ code: 'connect' });
  });
});
