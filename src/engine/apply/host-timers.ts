/**
 * Sets up a scheduled job (renewal, backups, alerts) on a host: writes its files, enables its timer, and runs its
 * script once as a test.
 */
import { type HostTimer, type HostTimerFiles, WIZARD_FOLDER } from '../../etcd/host-timers.ts';
import { putBundle } from '../../hosts/bundle.ts';
import BOOT from '../../hosts/scripts/boot.sh';
import { PUT_SCRIPT } from '../../hosts/scripts/put.ts';
import type { AnnouncedScript, RemoteFile, Transport } from '../../hosts/transport.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { runScript } from './run-script.ts';

export const ROOT = { owner: 'root', group: 'root' };

/** Reads something from this host or, if it has none, from the first other host that has it. */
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

interface FirstRun {
  /** The script's name in the timer's folder, with its argument for the first run. */
  script: string;
  /** A command that runs if the timer or its script fails. `$1` is the timer's folder. */
  afterFailure?: string;
}

function renderFirstRun(
  { unit }: HostTimer,
  { start: startCommands }: HostTimerFiles,
  { script, afterFailure }: FirstRun,
): string {
  // A start through systemd shows that the script can run within the unit's sandbox. The script exits without doing its
  // work then, because the wizard holds the host's lock.
  const trialStart = `{ systemctl start ${unit} 2>/dev/null || {
  printf '%s\\n' "systemd cannot start it (status $(systemctl show -p ExecMainStatus --value ${unit})): journalctl -u ${unit}"; exit 1; }; }`;
  const usesSystemd = startCommands.some((command) => command.startsWith('systemctl'));
  const steps = [...startCommands, `"$1"/${script}`, ...(usesSystemd ? [trialStart] : [])];
  return afterFailure === undefined ? steps.join(' && ') : `(${steps.join(' && ')}) || { ${afterFailure}; exit 1; }`;
}

/** The scripts that {@link setUpTimer} runs. */
export const listSetupScripts = (timer: HostTimer, files: HostTimerFiles, firstRun: FirstRun): AnnouncedScript[] => [
  { script: BOOT, loadedScript: PUT_SCRIPT },
  { script: renderFirstRun(timer, files, firstRun) },
];

interface Setup extends FirstRun {
  /** A folder below the timer's own that only root may enter. */
  secretFolder?: string;
  secrets: RemoteFile[];
  /** What stays in the job's result file. */
  keptResult?: string;
  /** `step`, `what` and `next` describe a failure, as in `runScript`. */
  step: string;
  what: string;
  next: string;
}

export async function setUpTimer(
  context: ApplyContext,
  timer: HostTimer,
  action: HostTimerFiles & { host: string },
  { secretFolder, secrets, keptResult = '', step, what, next, ...firstRun }: Setup,
): Promise<void> {
  const { folder, folderMode, result: resultFile } = timer;
  const { host, files } = action;
  const folders = [
    { path: WIZARD_FOLDER, mode: 0o755, ...ROOT },
    { path: folder, mode: folderMode, ...ROOT },
    ...(secretFolder ? [{ path: secretFolder, mode: 0o700, ...ROOT }] : []),
  ];
  const timerFiles = files.map(({ path, text, mode }) => ({ path, content: Buffer.from(text), mode, ...ROOT }));
  // The job's result file is emptied. If the test run below writes no new result, the next plan sets the timer up again.
  // The file gets the folder's mode without the execute bits.
  const emptyResult = { path: resultFile, content: Buffer.from(keptResult), mode: folderMode & 0o666, ...ROOT };
  context.touched.add(host);
  await putBundle(
    getTransport(context, host),
    { folders, files: [emptyResult, ...timerFiles, ...secrets], versioned: [] },
    { privileged: true, signal: context.signal },
  );
  await runScript(context, host, renderFirstRun(timer, action, firstRun), {
    args: [folder],
    timeoutMs: 5 * 60_000,
    step,
    what,
    explain: (output) => output.trim().split('\n').at(-1),
    next: [next],
  });
}
