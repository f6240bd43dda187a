// The packages that package-lock.json names: what the build bundles, and the tools for development.
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getBuildEnvironment, warnOfLowMemory } from './memory.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

function hasPackages() {
  const age = (name) => statSync(join(root, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const installed = existsSync(join(root, 'node_modules/esbuild'));
  return installed && age('node_modules/.package-lock.json') >= age('package-lock.json');
}

/** On Windows npm is a script, which only a shell can start. */
const runNpm = (words, options) => spawnSync(`npm ${words}`, { cwd: root, shell: true, ...options });

/** Why npm gets no answer from its registry; undefined when it gets one. `npm ci` would try for minutes before it reports that. */
function registryError() {
  const options = '--fetch-retries=0 --fetch-timeout=15000 --loglevel=error';
  const { status, stderr } = runNpm(`ping ${options}`, { encoding: 'utf8' });
  if (status === 0) return undefined;
  const code = /error code (\S+)/.exec(stderr)?.[1] ?? 'no answer';
  // An HTTP status is an answer: some mirrors do not know this request.
  return /^E\d{3}$/.test(code) ? undefined : (/reason: (.+)/.exec(stderr)?.[1] ?? code);
}

function fail(message) {
  console.error(`etcd-wizard: ${message}`);
  process.exit(1);
}

/** Installs the packages if they are missing or older than package-lock.json. Ends the process with a message if that fails. */
export function ensurePackages() {
  if (hasPackages()) return;
  // Through a link `npm ci` would empty another checkout's folder.
  if (lstatSync(join(root, 'node_modules'), { throwIfNoEntry: false })?.isSymbolicLink())
    fail(
      'node_modules is a link, and the packages in it differ from package-lock.json. Remove the link and try again.',
    );
  warnOfLowMemory();
  console.error('etcd-wizard: installing its packages (only the first time, about a minute)…');
  const unreachable = registryError();
  if (unreachable !== undefined)
    fail(
      `the packages cannot be installed because npm cannot reach its registry (${unreachable}). ` +
        'Connect this computer to the Internet, or set a proxy with "npm config set https-proxy URL", and try again.',
    );
  // Under `npm install -g` the environment of this script says "global"; arguments override it.
  const here = '--global=false --dry-run=false --include=dev';
  const quiet = '--ignore-scripts --no-audit --no-fund --loglevel=error';
  // Standard output belongs to the command that is started afterwards.
  const { status } = runNpm(`ci ${here} ${quiet}`, { env: getBuildEnvironment(), stdio: ['ignore', 2, 2] });
  if (status !== 0) fail('the packages cannot be installed; the lines above say why.');
}
