/** Chooses the service manager of each host's member. */
import { getLayout } from '../../etcd/layout.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Profile } from '../../profile/schema.ts';
import { getKubelet } from './kubelet.ts';
import { getOpenrc } from './openrc.ts';
import { createServiceControl, type ServiceControl, type ServiceManager } from './service.ts';
import { getSystemd } from './systemd.ts';

export const findServiceManager =
  (profile: Profile) =>
  ({ host, init }: Pick<Transport, 'host' | 'init'>): ServiceManager => {
    const layout = getLayout(profile, { name: host, init });
    if (layout.kind === 'static-pod') return getKubelet(layout);
    return layout.kind === 'openrc' ? getOpenrc(layout) : getSystemd(`${layout.serviceName}.service`);
  };

/** @param onState gets progress during a slow start */
export const createMemberService = (profile: Profile, onState: (host: string, state: string) => void): ServiceControl =>
  createServiceControl(findServiceManager(profile), onState);
