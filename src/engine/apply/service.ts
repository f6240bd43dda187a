/** Starts and stops a member, whichever service manager runs it. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { pause } from '../../base/parallel.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Command, ServiceManager } from '../../runtimes/types.ts';
import { splitLines } from './script-output.ts';

export interface ServiceControl {
  /**
   * Starts or restarts the member. Resolves when the service manager reports it as running (with systemd's Type=notify etcd has
   * joined its cluster by then).
   * @throws WizardError `start` with the last log lines as evidence, `timeout`, `interrupted`
   */
  start(
    transport: Transport,
    options: { restart: boolean; isFirstStart?: boolean; timeoutMs: number; signal?: AbortSignal },
  ): Promise<void>;
  /** The script of a start or restart, so that it can share a sudo call with the scripts before it. */
  getStartScript?(transport: Transport): string;
  stop(transport: Transport, options: { timeoutMs: number; signal?: AbortSignal }): Promise<void>;
  state(transport: Transport): Promise<string>;
  /** The last log lines of the member, oldest first, raw. */
  logs(transport: Transport, lines: number): Promise<string[]>;
}

/** @param onState gets progress during a slow start */
export function createServiceControl(
  findManager: (transport: Transport) => ServiceManager,
  onState: (host: string, state: string) => void,
): ServiceControl {
  /** Runs a short command, and returns its output lines. */
  const read = async (transport: Transport, { script, args, label }: Command, privileged = true): Promise<string[]> =>
    splitLines((await transport.exec(script, { args, privileged, timeoutMs: 15_000, label })).stdout);
  /** Runs a command as root, and reports each new output line that matches `progress`. */
  const run = (
    transport: Transport,
    { script, args, label, graceMs = 0 }: Command,
    { timeoutMs, signal }: { timeoutMs: number; signal?: AbortSignal },
    progress: RegExp | undefined,
  ) => {
    let lastReportedLine = '';
    return transport.exec(script, {
      args,
      privileged: true,
      timeoutMs: timeoutMs + graceMs,
      signal,
      label,
      onLine: (line, stream) => {
        if (stream !== 'stdout' || line === lastReportedLine || !progress?.test(line)) return;
        lastReportedLine = line;
        onState(transport.host, line);
      },
    });
  };
  const toSeconds = (ms: number) => String(Math.floor(ms / 1000));

  /**
   * Reads the service's state. If sudo would need a password for every poll, it first tries without: systemd answers
   * any account, unless the host has no D-Bus.
   */
  async function pollState(transport: Transport): Promise<string> {
    const { show, formatState } = findManager(transport);
    if (transport.privilege === 'sudo-password' && formatState) {
      const lines = await read(transport, show, false);
      if (lines.length > 0) return formatState(lines);
    }
    return control.state(transport);
  }

  /** Reports the state while a start blocks. */
  async function watch(transport: Transport, name: string, signal: AbortSignal): Promise<void> {
    try {
      for (;;) {
        await pause(2000, signal);
        onState(transport.host, `${name}: ${await pollState(transport)}`);
      }
    } catch {
      // The pause throws when the start has ended. An unreadable state must not fail the start either.
    }
  }

  const control: ServiceControl = {
    async start(transport, options) {
      const { name, start, progress, reasons } = findManager(transport);
      const startEnded = new AbortController();
      // A start command that prints no progress of its own is accompanied by polls of the state.
      const watching = progress ? undefined : watch(transport, name, startEnded.signal);
      const command = start(options.restart ? 'restart' : 'start', toSeconds(options.timeoutMs), options.isFirstStart);
      try {
        const { code, stderr } = await run(transport, command, options, progress);
        if (code === 0) return;
        throw new WizardError('start', t`${transport.host}: etcd did not start.`, {
          host: transport.host,
          step: 'start',
          why: reasons?.[code ?? 0] ?? t`${name} reports: ${await control.state(transport)}.`,
          evidence: [...splitLines(stderr), ...(await control.logs(transport, 20))],
        });
      } finally {
        startEnded.abort();
        await watching;
      }
    },
    // The script is the same for any verb and timeout.
    getStartScript: (transport) => findManager(transport).start('start', '0').script,
    async stop(transport, options) {
      const { stop, progress, reasons } = findManager(transport);
      const { code, stderr } = await run(transport, stop(toSeconds(options.timeoutMs)), options, progress);
      if (code === 0) return;
      throw new WizardError('remote', t`${transport.host}: etcd could not be stopped.`, {
        host: transport.host,
        step: 'stop',
        why: reasons?.[code ?? 0],
        evidence: splitLines(stderr),
      });
    },
    async state(transport) {
      const { show, formatState } = findManager(transport);
      const lines = await read(transport, show);
      return formatState?.(lines) ?? lines[0] ?? 'unknown';
    },
    logs: async (transport, count) => read(transport, findManager(transport).logs(String(count))),
  };
  return control;
}
