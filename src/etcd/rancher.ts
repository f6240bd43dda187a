/** K3s and RKE2, which embed etcd in the same way. */

export const RANCHER_TITLES = { k3s: 'K3s', rke2: 'RKE2' } as const;

/** A K3s or RKE2 server with its embedded etcd. */
export interface Rancher {
  program: keyof typeof RANCHER_TITLES;
  /** The full path of the program that its service starts. */
  path?: string;
  /** Its own --data-dir, which holds etcd's data and certificates. */
  dataDir: string;
  usesOpenrc: boolean;
}
