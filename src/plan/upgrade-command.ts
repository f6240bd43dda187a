import type { Profile } from '../profile/schema.ts';
import { selectRuntime } from '../runtimes/index.ts';

/**
 * @param profileArg quoted for the shell
 * @returns undefined where `upgrade` cannot: the image of pods, or another program, decides on the release
 */
export function formatUpgradeCommand(profile: Profile, profileArg: string, version: string): string | undefined {
  if (selectRuntime(profile).runsImage || profile.etcd.install === 'present') return undefined;
  return `etcd-wizard upgrade ${profileArg} --to ${version}`;
}
