/**
 * Unpacks etcd from the distribution's package, without root and without installing it (an installed one would start at once).
 */

import { execFile } from 'node:child_process';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quoteAll } from '../base/quote.ts';
import { buildChildEnvironment } from '../hosts/local.ts';
import type { Emit } from '../plan/events.ts';

const PACKAGE = 'etcd-server';
const MINUTE_MS = 60_000;

/**
 * Uses the existing package lists. A fresh machine has none, so apt then fetches lists into a folder of this run, from the
 * system's sources. apt verifies signatures and checksums as usual.
 * @returns the path of etcd below `folder`
 * @throws WizardError `install`
 */
export async function unpackDebian(
  folder: string,
  { emit, signal }: { emit: Emit; signal: AbortSignal },
): Promise<string> {
  const runner = { emit, signal, folder: join(folder, 'debs') };
  await mkdir(runner.folder);
  emit({ type: 'note', text: t`Downloading ${PACKAGE} from your distribution without installing it.` });
  // As root apt would switch to its own user, which cannot enter a private folder.
  const rootOptions = process.getuid?.() === 0 ? ['-o', 'APT::Sandbox::User=root'] : [];
  const firstAttempt = await run('apt-get', [...rootOptions, '-qq', 'download', PACKAGE], runner, 5 * MINUTE_MS);
  if (firstAttempt.code !== 0) await downloadWithOwnLists(folder, rootOptions, runner);

  const deb = (await readdir(runner.folder)).find((name) => name.endsWith('.deb'));
  if (deb === undefined) throw createInstallError(t`apt-get did not download anything.`, firstAttempt.output);
  const unpacked = await run('dpkg', ['-x', join(runner.folder, deb), join(folder, 'root')], runner, MINUTE_MS);
  if (unpacked.code !== 0) throw createInstallError(t`Could not unpack the package.`, unpacked.output);
  return join(folder, 'root/usr/bin/etcd');
}

interface Runner {
  emit: Emit;
  signal: AbortSignal;
  folder: string;
}

async function downloadWithOwnLists(folder: string, rootOptions: readonly string[], runner: Runner): Promise<void> {
  const aptFolder = join(folder, 'apt');
  for (const each of ['lists/partial', 'cache/archives/partial'])
    await mkdir(join(aptFolder, each), { recursive: true });
  const privateListOptions = [
    `Dir::State::Lists=${aptFolder}/lists`,
    `Dir::Cache=${aptFolder}/cache`,
    // Only the index of packages is needed.
    'Acquire::Languages=none',
    'Acquire::IndexTargets::deb::Contents-deb::DefaultEnabled=false',
    'Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false',
  ].flatMap((option) => ['-o', option]);
  runner.emit({ type: 'note', text: t`This computer has no package lists; downloading them to a temporary folder.` });
  const updated = await run(
    'apt-get',
    [...rootOptions, ...privateListOptions, '-qq', 'update'],
    runner,
    10 * MINUTE_MS,
  );
  const secondAttempt = await run(
    'apt-get',
    [...rootOptions, ...privateListOptions, '-qq', 'download', PACKAGE],
    runner,
    5 * MINUTE_MS,
  );
  if (secondAttempt.code !== 0)
    throw createInstallError(
      t`Could not download the distribution’s package.`,
      `${updated.output}${secondAttempt.output}`,
    );
}

const createInstallError = (what: string, output: string) =>
  new WizardError('install', what, {
    // The first of apt's errors and warnings.
    why: output
      .split('\n')
      .filter((line) => /^(E|Err|W):?/.test(line))
      .slice(0, 3)
      .join(' '),
    evidence: output.split('\n').filter(Boolean).slice(-10),
  });

/** Runs a command in the download folder. Its messages are forced to English, because their prefixes are parsed. */
function run(
  command: string,
  args: readonly string[],
  { emit, signal, folder }: Runner,
  timeout: number,
): Promise<{ code: number; output: string }> {
  emit({ type: 'log', host: 'controller', stream: 'command', line: quoteAll([command, ...args]) });
  return new Promise((resolve, reject) => {
    execFile(
      command,
      [...args],
      {
        cwd: folder,
        env: { ...buildChildEnvironment(), LC_ALL: 'C', DEBIAN_FRONTEND: 'noninteractive' },
        timeout,
        signal,
        maxBuffer: 1 << 22,
      },
      (error, stdout, stderr) => {
        if (signal.aborted) return reject(new WizardError('interrupted', t`Interrupted while downloading etcd.`));
        if (error?.code === 'ENOENT' || error?.code === 'EACCES')
          return reject(
            new WizardError('install', t`The distribution’s package cannot be used on this computer.`, {
              why: t`This requires apt-get and dpkg (Debian, Ubuntu, Raspberry Pi OS).`,
            }),
          );
        for (const line of stderr.split('\n').filter(Boolean))
          emit({ type: 'log', host: 'controller', stream: 'stderr', line });
        const failureCode = typeof error?.code === 'number' ? error.code : 1;
        resolve({ code: error === null ? 0 : failureCode, output: `${stdout}${stderr}` });
      },
    );
  });
}
