// Lets the installation and the build fit on a small computer, such as a Raspberry Pi with 512 MB.
import { freemem, totalmem } from 'node:os';

const MB = 1e6;
/** With default settings, the build takes about 800 MB. */
const AMPLE_MB = 1200;
const NEEDED_MB = 400;

/** A container's limit, in bytes. */
const readLimit = () => process.constrainedMemory() || Number.POSITIVE_INFINITY;

/** The environment for npm and the build. If memory is short, they collect garbage sooner and download less at once. */
export function getBuildEnvironment() {
  if (Math.min(freemem(), readLimit()) >= AMPLE_MB * MB) return process.env;
  return {
    // esbuild is written in Go.
    GOMEMLIMIT: '100MiB',
    npm_config_maxsockets: '3',
    ...process.env,
    NODE_OPTIONS: `--max-semi-space-size=1 --max-old-space-size=160 ${process.env.NODE_OPTIONS ?? ''}`,
  };
}

export const MEMORY_ADVICE = `Building needs ${NEEDED_MB} MB of memory. You can build on another computer instead:
run "npm pack" there, copy the file here and run "npm install -g FILE".`;

let hasWarned = false;

/** Only warns, because swap space may be enough. */
export function warnOfLowMemory() {
  const megabytes = Math.round(Math.min(totalmem(), readLimit()) / MB);
  if (megabytes >= NEEDED_MB || hasWarned) return;
  hasWarned = true;
  console.error(`etcd-wizard: this computer has only ${megabytes} MB of memory.\n${MEMORY_ADVICE}`);
}
