/**
 * Whether a profile uses static pods or kubeadm's file layout. Separate from the schema, so that planning need not load
 * zod.
 */
import type { Parsed } from './schema.ts';

/** Chosen explicitly, or implied by the stacked topology. */
export const usesStaticPods = ({ topology, runtime }: Partial<Pick<Parsed, 'topology' | 'runtime'>>): boolean =>
  topology === 'stacked' || runtime === 'static-pod';

/** kubeadm's file layout: /etc/kubernetes/pki with etcd/server.crt and so on. */
export function usesKubeadmLayout(profile: Pick<Parsed, 'topology' | 'runtime' | 'certificates'>): boolean {
  return usesStaticPods(profile) || profile.certificates.directory === '/etc/kubernetes/pki';
}
