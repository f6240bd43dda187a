/** The runtimes: what starts etcd on a host. CONTRIBUTING.md describes how to add one. */
import type { InitSystem } from '../base/facts.ts';
import type { Profile, RuntimeName } from '../profile/schema.ts';
import { EMBEDDED } from './embedded.ts';
import { type Layout, selectRuntimeName } from './layout.ts';
import { OPENRC } from './openrc/index.ts';
import { STATIC_POD } from './static-pod/index.ts';
import { SYSTEMD } from './systemd/index.ts';
import type { HostRuntime, Runtime } from './types.ts';

const RUNTIMES: Record<RuntimeName, HostRuntime> = { systemd: SYSTEMD, openrc: OPENRC, 'static-pod': STATIC_POD };

export const getRuntime = ({ kind }: Pick<Layout, 'kind'>): Runtime =>
  kind === 'embedded' ? EMBEDDED : RUNTIMES[kind];

export const selectRuntime = (profile: Profile, init?: InitSystem): HostRuntime =>
  RUNTIMES[selectRuntimeName(profile, init)];
