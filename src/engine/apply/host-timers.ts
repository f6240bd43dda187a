import type { HostTimer, HostTimerFiles } from '../../etcd/host-timers.ts';
import { putBundle } from '../../hosts/bundle.ts';
import type { RemoteFile, Transport } from '../../hosts/transport.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { runScript } from './run-script.ts';

export const ROOT = { owner: 'root', group: 'root' };

/** Asks the host itself, then the others. */
export async function findOnHosts<T>(
  context: ApplyContext,
  host: string,
  read: (transport: Transport) => Promise<T | undefined>,
): Promise<T | undefined> {
  for (const name of new Set([host, ...context.transports.keys()])) {
    const found = await read(getTransport(context, name));
    if (found !== undefined) return found;
  }
  return undefined;
}

interface Setup {
  folderMode: number;
  /** Below it, for root alone. */
  secretFolder?: string;
  secrets: RemoteFile[];
  /** With its argument for the first run. */
  script: string;
  step: string;
  what: string;
  next: string;
}

export async function setUpTimer(
  context: ApplyContext,
  { folder, result, unit }: HostTimer,
  { host, files, start }: HostTimerFiles & { host: string },
  { folderMode, secretFolder, secrets, script, step, what, next }: Setup,
): Promise<void> {
  const folders = [
    { path: '/etc/etcd-wizard', mode: 0o755, ...ROOT },
    { path: folder, mode: folderMode, ...ROOT },
    ...(secretFolder ? [{ path: secretFolder, mode: 0o700, ...ROOT }] : []),
  ];
  const others = files.map(({ path, text, mode }) => ({ path, content: Buffer.from(text), mode, ...ROOT }));
  // The result of an earlier run no longer counts. Without a new one the next plan begins again.
  const unfinished = { path: result, content: Buffer.alloc(0), mode: folderMode & 0o666, ...ROOT };
  context.touched.add(host);
  await putBundle(
    getTransport(context, host),
    { folders, files: [unfinished, ...others, ...secrets], versioned: [] },
    { privileged: true, signal: context.signal },
  );
  // Shows that the script can start within systemd's limits. It has nothing to do while this run holds the lock.
  const trial = `{ systemctl start ${unit} 2>/dev/null || {
  printf '%s\\n' "systemd cannot start it (status $(systemctl show -p ExecMainStatus --value ${unit})): journalctl -u ${unit}"; exit 1; }; }`;
  const steps = [
    ...start,
    `"$1"/${script}`,
    ...(start.some((command) => command.startsWith('systemctl')) ? [trial] : []),
  ];
  await runScript(context, host, steps.join(' && '), {
    args: [folder],
    timeoutMs: 5 * 60_000,
    step,
    what,
    explain: (output) => output.trim().split('\n').at(-1),
    next: [next],
  });
}
