/** Chooses the service manager of each host's member. */

import type { Transport } from '../../hosts/transport.ts';
import type { Profile } from '../../profile/schema.ts';
import { getLayout, selectRuntime } from '../../runtimes/index.ts';
import type { ServiceManager } from '../../runtimes/types.ts';
import { createServiceControl, type ServiceControl } from './service.ts';

export const findServiceManager =
  (profile: Profile) =>
  ({ host, init }: Pick<Transport, 'host' | 'init'>): ServiceManager =>
    selectRuntime(profile, init).getServiceManager(getLayout(profile, { name: host, init }));

/** @param onState gets progress during a slow start */
export const createMemberService = (profile: Profile, onState: (host: string, state: string) => void): ServiceControl =>
  createServiceControl(findServiceManager(profile), onState);
