import type { Host } from '../test/lab/host.ts';

/**
 * Makes PAM log each password that sudo accepts from now on.
 * @returns a function that reads the count of each host
 */
export async function countSudoChecks(hosts: readonly Host[]): Promise<() => Promise<number[]>> {
  const log = '/run/sudo-checks';
  const rule = `auth optional pam_exec.so quiet seteuid log=${log} /bin/echo accepted`;
  await Promise.all(hosts.map((host) => host.sh(`echo '${rule}' >>/etc/pam.d/sudo`)));
  return () => Promise.all(hosts.map(async (host) => Number(await host.sh(`grep -c accepted ${log}`))));
}
