/** The runtimes: what starts etcd on a host. docs/recipes.md describes how to add one. */

import { posix } from 'node:path';
import type { InitSystem } from '../base/facts.ts';
import { INIT_NAMES, isInitName } from '../base/facts.ts';
import { usesStaticPods } from '../profile/kubeadm.ts';
import type { Profile, ProfileHost, RuntimeName } from '../profile/schema.ts';
import { buildEmbeddedLayout, EMBEDDED } from './embedded.ts';
import type { Embedded, Layout } from './layout.ts';
import { OPENRC } from './openrc/index.ts';
import { STATIC_POD } from './static-pod/index.ts';
import { SYSTEMD } from './systemd/index.ts';
import type { HostRuntime, Runtime } from './types.ts';

const RUNTIMES: Record<RuntimeName, HostRuntime> = { systemd: SYSTEMD, openrc: OPENRC, 'static-pod': STATIC_POD };

export const getRuntime = ({ kind }: Pick<Layout, 'kind'>): Runtime =>
  kind === 'embedded' ? EMBEDDED : RUNTIMES[kind];

/**
 * The profile's runtime, else that of the host's init system. An unknown init system is planned as systemd, and a
 * preflight check then stops the run.
 */
export function selectRuntime(profile: Profile, init?: InitSystem): HostRuntime {
  if (usesStaticPods(profile)) return STATIC_POD;
  if (profile.runtime !== 'auto') return RUNTIMES[profile.runtime];
  return isInitName(init) ? RUNTIMES[init] : SYSTEMD;
}

/** @param host `init`: its init system from the facts, used unless the profile sets `runtime` */
export function getLayout(
  profile: Profile,
  host: Pick<ProfileHost, 'name'> & { init?: InitSystem },
  embedded?: Embedded,
): Layout {
  if (embedded) return buildEmbeddedLayout(profile, posix.join(embedded.root, host.name));
  const hostEntry = profile.hosts.find(({ name }) => name === host.name);
  const { dataDir = profile.etcd.dataDir, walDir = profile.etcd.walDir } = hostEntry ?? {};
  // A host's own data folders override those of the cluster.
  if (dataDir !== profile.etcd.dataDir || walDir !== profile.etcd.walDir)
    return getLayout({ ...profile, etcd: { ...profile.etcd, dataDir, walDir } }, host);
  return selectRuntime(profile, host.init).buildLayout(profile);
}

/**
 * Every layout that a host may have, the likeliest first, for use before its init system is known. If the profile fixes
 * the runtime, there is only one.
 */
export const listPossibleLayouts = (profile: Profile, host: Pick<ProfileHost, 'name'>, embedded?: Embedded): Layout[] =>
  INIT_NAMES.map((init) => getLayout(profile, { name: host.name, init }, embedded)).filter(
    ({ kind }, index, [first]) => index === 0 || kind !== first?.kind,
  );
