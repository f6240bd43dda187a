/** Reports the result of copying the user's SSH key to the hosts, which the wizard offers after a password login. */

import { formatList } from './format.ts';
import { t } from './language.ts';

/** The result of installing the user's SSH key on one host. */
export interface KeyInstallation {
  host: string;
  /** The path of the key, if the wizard had to generate one. */
  newKey?: string;
  /** Why the host will keep asking for a password. */
  problem?: string;
}

/** Reports where the user's SSH key was installed, failures first. @returns '' without results */
export function formatKeyNotice(results: readonly KeyInstallation[]): string {
  const formatHosts = (subset: readonly KeyInstallation[]) => formatList(subset.map(({ host }) => host).sort());
  const failed = results.filter(({ problem }) => problem !== undefined);
  const installed = results.filter(({ problem }) => problem === undefined);
  const { newKey } = results.find((each) => each.newKey !== undefined) ?? {};
  return [
    failed.length > 0 && t`Could not install your SSH key on ${formatHosts(failed)}, so a password is still required.`,
    failed[0]?.problem?.replace(/\.?$/, '.'),
    installed.length > 0 && t`Your SSH key is installed on ${formatHosts(installed)}.`,
    newKey !== undefined && t`New key: ${newKey}.`,
  ]
    .filter(Boolean)
    .join(' ');
}
