// Runs the build in its own process, whose memory settings can be chosen.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { getBuildEnvironment, MEMORY_ADVICE, warnOfLowMemory } from './memory.mjs';

/** Ends the process if the build fails. */
export function runBuild() {
  warnOfLowMemory();
  const script = fileURLToPath(new URL('build.mjs', import.meta.url));
  // Standard output belongs to the command.
  const options = { env: getBuildEnvironment(), stdio: ['ignore', 2, 2] };
  const { status, signal } = spawnSync(process.execPath, [script], options);
  if (signal === 'SIGKILL' || signal === 'SIGABRT')
    console.error(`etcd-wizard: the build probably ran out of memory.\n${MEMORY_ADVICE}`);
  if (status !== 0) process.exit(status ?? 1);
}
