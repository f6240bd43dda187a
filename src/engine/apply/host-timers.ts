/** The actions by which a host does something by itself from then on: renew its certificates, save its member's data, call for help. */

import { posix } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { registerSecret } from '../../base/secrets/known.ts';
import type { HostTimerFiles } from '../../etcd/host-timers.ts';
import { COPIES, type HostTimer, NOTIFY, RENEWAL, SNAPSHOTS } from '../../etcd/host-timers.ts';
import { putBundle } from '../../hosts/bundle.ts';
import { readCopySecrets } from '../../hosts/copy-secrets.ts';
import type { RemoteFile, Transport } from '../../hosts/transport.ts';
import { readCopyResult } from '../../plan/copy-failure.ts';
import { COPY_FILE } from '../../plan/host-copies.ts';
import { SECRET_FILE } from '../../plan/host-notify.ts';
import { LOGIN_FILE } from '../../plan/host-renewal.ts';
import type { ActionOf } from '../../plan/types.ts';
import { isValidSecret, needsSecret } from '../../profile/notify-services.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { runScript } from './run-on.ts';

const ROOT = { owner: 'root', group: 'root' };

/** Writes root's files with the host's login, starts the timer, and has the host log in once. */
export async function setUpHostRenewal(context: ApplyContext, action: ActionOf<'host-renewal'>): Promise<void> {
  const login = await context.source.getHostLogin?.(action.host);
  if (login === undefined) throw new WizardError('bug', t`${context.profile.name} has no logins for its hosts.`);
  const secret = { path: LOGIN_FILE, content: Buffer.from(login), mode: 0o600, ...ROOT };
  await setUpTimer(context, RENEWAL, action, {
    folderMode: 0o700,
    secrets: [secret],
    script: 'renew.sh check',
    step: t`renewal by the host`,
    what: t`it cannot renew its certificates by itself`,
    next: t`The cluster is up, and its certificates are valid. Correct the cause, or set renewOnHosts: false under ca.vault.`,
  });
}

/** Small data are saved at once, and copied. */
export async function setUpHostSnapshots(context: ApplyContext, action: ActionOf<'host-snapshots'>): Promise<void> {
  const { host, files } = action;
  const copies = files.some(({ path }) => path === COPY_FILE);
  await setUpTimer(context, SNAPSHOTS, action, {
    folderMode: 0o755,
    ...(copies && { secretFolder: COPIES.folder }),
    secrets: copies ? await listCopyFiles(context, host) : [],
    script: 'save.sh first',
    step: t`snapshots by the host`,
    what: t`it cannot save the data of its member by itself`,
    next: t`The cluster is up. Correct the cause and run the same command again, or take "snapshots" out of the profile.`,
  });
  if (copies) await inTurn(context, () => beginCopies(context, host));
}

/** With an empty result: the last one may be about another place. */
async function listCopyFiles(context: ApplyContext, host: string): Promise<RemoteFile[]> {
  const { profile, signal } = context;
  const secrets =
    context.copySecrets ?? (await findOnHosts(context, host, (each) => readCopySecrets(each, { signal })));
  if (secrets === undefined)
    throw new WizardError('state', t`No host has a valid password for the copies.`, {
      next: [t`To give it to them:`, `etcd-wizard snapshot schedule ${profile.name} --copy-password-file FILE`],
    });
  return [
    { path: COPIES.result, content: Buffer.alloc(0), mode: 0o644, ...ROOT },
    ...Object.entries(secrets).map(([name, text]) => ({
      path: posix.join(COPIES.folder, name),
      content: Buffer.from(text),
      mode: 0o600,
      ...ROOT,
    })),
  ];
}

async function beginCopies(context: ApplyContext, host: string): Promise<void> {
  const { transports, signal, profile } = context;
  const to = profile.snapshots?.copies?.to;
  await runScript(context, host, `"$1"/copy.sh begin`, {
    args: [SNAPSHOTS.folder],
    timeoutMs: 10 * 60_000,
    step: t`copies of snapshots by the host`,
    what: t`it cannot copy its snapshots to ${to}`,
    explain: (output) => output.trim().split('\n').at(-1),
    next: [t`The cluster is up, and the host saves its data. Correct the cause and run the same command again.`],
  });
  const label = t`read the result of the copies`;
  const results = await Promise.all(
    [...transports.values()].map((transport) =>
      transport.exec('cat -- "$1"', { args: [COPIES.result], signal, label }),
    ),
  );
  // The last one knows.
  const isWhole = results.length === profile.hosts.length;
  if (isWhole && results.every(({ stdout }) => readCopyResult(stdout.toString())?.state === 'absent'))
    throw new WizardError('remote', t`No host has a disk of its own at ${to}, so nothing is copied.`, {
      next: [t`Mount it at one of them, then on that host:`, `sudo ${COPY_FILE} begin`],
    });
}

const TURNS = new WeakMap<ApplyContext, Promise<void>>();
/** Two hosts that begin at once would spoil the place of the copies. */
function inTurn(context: ApplyContext, work: () => Promise<void>): Promise<void> {
  const done = (TURNS.get(context) ?? Promise.resolve()).then(work);
  TURNS.set(
    context,
    done.catch(() => undefined),
  );
  return done;
}

/** Sends a test message, which shows that the service takes it from this host. */
export async function setUpHostNotices(context: ApplyContext, action: ActionOf<'host-notify'>): Promise<void> {
  const content = Buffer.from(context.notifySecret ?? (await findNotifySecret(context, action.host)));
  await setUpTimer(context, NOTIFY, action, {
    folderMode: 0o755,
    secrets: [{ path: SECRET_FILE, content, mode: 0o600, ...ROOT }],
    script: 'watch.sh first',
    step: t`messages by the host`,
    what: t`it cannot write to you`,
    next: t`The cluster is up. Correct the cause and run the same command again, or take "notify" out of the profile.`,
  });
}

/** Asks the host itself, then the others. */
async function findOnHosts<T>(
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

/** From a host, else this computer's copy. @throws WizardError if none fits the service */
async function findNotifySecret(context: ApplyContext, host: string): Promise<string> {
  const { profile, signal } = context;
  const { notify } = profile;
  if (notify === undefined || needsSecret(notify) === 'no') return '';
  const found = await findOnHosts(context, host, async (transport) => {
    const { code, stdout } = await transport.exec('cat -- "$1" 2>/dev/null', {
      args: [SECRET_FILE],
      privileged: true,
      signal,
      label: t`read the password or token that another host has`,
    });
    // An editor may have added the line break.
    const secret = stdout.toString().replace(/\n$/, '');
    registerSecret(secret);
    return code === 0 && isValidSecret(notify, secret) ? secret : undefined;
  });
  const secret = found ?? (await context.state.notifySecret.read(profile));
  if (secret !== undefined && isValidSecret(notify, secret)) return secret;
  throw new WizardError('state', t`No host has a valid password or token for ${notify.to}.`, {
    next: [t`To give it to them:`, `etcd-wizard notify ${profile.name}`],
  });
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

async function setUpTimer(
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
