/** The tuning flags that kubeadm gives its own etcd. */

import type { Setting } from './setting.ts';
import { compareVersions, findFlagProblem, findOtherName } from './versions.ts';

const CORRUPTION_CHECK = 'InitialCorruptCheck=true';

/**
 * Flags that kubeadm sets beside a member's identity, addresses and certificates. The profile's extraArgs take precedence.
 * Flags that this etcd does not know are left out: on the command line they would keep it from starting.
 */
export function buildKubeadmSettings(version: string, extraArgs: Readonly<Record<string, unknown>>): Setting[] {
  const settings: Setting[] = [['snapshot-count', '10000']];
  if (compareVersions(version, '3.6.0') >= 0)
    settings.push(['feature-gates', CORRUPTION_CHECK], ['watch-progress-notify-interval', '5s']);
  else
    settings.push(
      ['experimental-initial-corrupt-check', 'true'],
      ['experimental-watch-progress-notify-interval', '5s'],
    );
  // A flag is also left out if the profile sets the same thing under its other name (with or without "experimental-").
  const profileFlags = Object.keys(extraArgs);
  return settings.filter(
    ([flag, value]) =>
      !profileFlags.includes(flag) &&
      !profileFlags.some((each) => findOtherName(each, { [flag]: value }) !== undefined) &&
      findFlagProblem(flag, version) === undefined,
  );
}

/** One flag holds all feature gates, so the profile's own would turn off kubeadm's corruption check unless they are joined. */
export function keepCorruptionCheck(extraArgs: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const gates = extraArgs['feature-gates'];
  const isChosen = `${gates}`.includes('InitialCorruptCheck') || 'experimental-initial-corrupt-check' in extraArgs;
  if (gates === undefined || isChosen) return extraArgs;
  return { ...extraArgs, 'feature-gates': [CORRUPTION_CHECK, gates].filter(Boolean).join(',') };
}
