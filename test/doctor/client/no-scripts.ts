import type { createLocalHost } from '../../../src/doctor/gather/client-check/local-host.ts';

const refuse = () => Promise.reject(new Error('This test runs no host scripts.'));

/** For a local host that only reads files and dials. */
export const NO_SCRIPTS: Parameters<typeof createLocalHost>[1] = {
  findUse: refuse,
  findLaunch: refuse,
  findIds: refuse,
  findValue: refuse,
  readFiles: refuse,
  findEtcds: refuse,
  listContainers: refuse,
  dialInNetwork: refuse,
};
