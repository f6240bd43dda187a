/** Where each party of the table has its files. */

export interface Holder {
  name: string;
  /** The key prefix that it works with. */
  home: string;
  /** `client` is exported from the acting computer. The paths are on a host; `settings` may have a login. */
  source: { client: string; login?: Login } | { host: string; cert: string; key: string; settings?: string };
}

export interface Login {
  username: string;
  password: string;
}

export const PKI = '/etc/kubernetes/pki';
export const API_SERVER = 'kube-apiserver-etcd-client';

const inFolder = (host: string, folder: string) => ({
  host,
  cert: `${folder}/client.pem`,
  key: `${folder}/client-key.pem`,
});
const inPki = (host: string, stem: string) => ({ host, cert: `${PKI}/${stem}.crt`, key: `${PKI}/${stem}.key` });

export const client = (name: string): Holder => ({ name, home: `/${name}/`, source: { client: name } });

/** An etcd user that the owner has created by hand. Its login takes precedence over the certificate's name. */
export const OWNER_LOGIN: Login = { username: 'owner', password: 'password-of-the-owner' };
export const OWNER: Holder = { name: 'owner', home: '/owner/', source: { client: 'root', login: OWNER_LOGIN } };

export const patroni = (host: string): Holder => ({
  name: `Patroni on ${host}`,
  home: '/service/',
  source: { ...inFolder(host, '/etc/patroni/etcd-homelab'), settings: '/etc/patroni/etcd-homelab/etcd3.yml' },
});

export const k3s = (host: string): Holder => ({
  name: `K3s on ${host}`,
  home: '/bootstrap/',
  source: inFolder(host, '/etc/rancher/k3s/etcd'),
});

/** From `handoff etcdctl --install --user pi --client …`. */
export const installed = (host: string): Holder => ({
  name: `etcdctl on ${host}`,
  home: '/operator/',
  source: inFolder(host, '/etc/etcd-wizard/homelab/pi'),
});

export const controlPlane = (host: string): Holder => ({
  name: `the API server on ${host}`,
  home: '/registry/',
  source: inPki(host, 'apiserver-etcd-client'),
});

export const member = (host: string): Holder => ({
  name: `the member on ${host}`,
  home: '/member/',
  source: inFolder(host, '/etc/etcd/ssl'),
});

export const kubeadmMember = (host: string): Holder => ({
  ...member(host),
  source: inPki(host, 'etcd/healthcheck-client'),
});
