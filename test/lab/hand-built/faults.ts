/** TLS mistakes in a hand-built cluster. */
import type { Host } from '../host.ts';
import { type HandBuiltCluster, type Kind, PEER_DOMAIN, type Variant } from './cluster.ts';

interface Target {
  cluster: HandBuiltCluster;
  host: Host;
  kind: Kind;
  /** Of that port's flags. */
  prefix: string;
}

export interface Fault {
  inject(target: Target): unknown;
  needs?: Variant;
  /** If every member had it, nothing would show which CA or identity is right. */
  isOfOne?: true;
  /** Root can read any file. */
  needsUser?: true;
}

function setScheme({ cluster, host }: Target, scheme: string, ...flags: string[]): void {
  const settings = cluster.settings(host);
  for (const flag of flags) settings[flag] = settings[flag]?.replace(/https?:/g, `${scheme}:`) ?? '';
}

function unset({ cluster, host }: Target, ...flags: string[]): void {
  for (const flag of flags) delete cluster.settings(host)[flag];
}

/** In the order of injection: those that issue certificates come before those that damage files. */
export const FAULTS = {
  'wrong address': {
    inject: ({ cluster, host, kind }) => cluster.reissue(host, kind, { sans: ['IP:10.77.0.31', 'DNS:old.lan'] }),
  },
  'no SANs': { inject: ({ cluster, host, kind }) => cluster.reissue(host, kind, { sans: [] }) },
  wildcard: {
    needs: { hasPeerNames: true, isShared: false },
    inject: ({ cluster, host }) => cluster.reissue(host, 'peer', { sans: [`DNS:*.${PEER_DOMAIN}`] }),
  },
  'no clientAuth': { inject: ({ cluster, host }) => cluster.reissue(host, 'peer', { usages: 'serverAuth' }) },
  'no serverAuth': { inject: ({ cluster, host, kind }) => cluster.reissue(host, kind, { usages: 'clientAuth' }) },
  expired: { inject: ({ cluster, host, kind }) => cluster.reissue(host, kind, { isExpired: true }) },
  'self-signed': { inject: ({ cluster, host, kind }) => cluster.reissue(host, kind, { signer: undefined }) },
  'other issuer': {
    inject: async ({ cluster, host, kind }) =>
      cluster.reissue(host, kind, { signer: await cluster.issue({ name: 'other-ca' }) }),
  },
  'new CA of the same name': {
    isOfOne: true,
    async inject({ cluster, host }) {
      const signer = await cluster.issue({ name: 'etcd-ca' });
      await host.write(cluster.certificate('ca'), signer.certificate);
      await host.write(cluster.key('ca'), signer.key, { mode: 0o600 });
      for (const kind of ['server', 'peer'] as const) await cluster.reissue(host, kind, { signer });
    },
  },
  'expired CA': {
    async inject({ cluster, host }) {
      const { certificate } = await cluster.issue({ name: 'etcd-ca', key: cluster.root.key, isExpired: true });
      await host.write(cluster.certificate('ca'), certificate);
    },
  },
  'other CA file': {
    async inject({ cluster, host, prefix }) {
      await host.write(cluster.certificate('web-ca'), (await cluster.issue({ name: 'web-ca' })).certificate);
      cluster.settings(host)[`${prefix}trusted-ca-file`] = cluster.certificate('web-ca');
    },
  },
  'empty CA file': { isOfOne: true, inject: ({ cluster, host }) => host.write(cluster.certificate('ca'), '') },
  'no peer CA': { inject: (target) => unset(target, 'peer-trusted-ca-file', 'peer-client-cert-auth') },
  'copied pair': {
    isOfOne: true,
    async inject({ cluster, host, kind }) {
      const other = cluster.lab.host((cluster.lab.hosts.indexOf(host) + 1) % 3);
      for (const path of [cluster.certificate(kind), cluster.key(kind)])
        await host.sh(`cat >${path}`, { input: await other.read(path) });
    },
  },
  'no intermediate': {
    needs: { hasIntermediate: true },
    inject: ({ cluster, host, kind }) => host.sh(`sed -i '/END CERT/q' ${cluster.certificate(kind)}`),
  },
  'CA first': {
    async inject({ cluster, host, kind }) {
      const path = cluster.certificate(kind);
      await host.write(path, cluster.root.certificate + (await host.read(path)));
    },
  },
  'other key': {
    inject: ({ cluster, host, kind }) =>
      host.sh(`openssl ecparam -name prime256v1 -genkey -noout >${cluster.key(kind)}`),
  },
  'key not set': { inject: (target) => unset(target, `${target.prefix}key-file`) },
  'mistyped path': {
    inject({ cluster, host, prefix }) {
      cluster.settings(host)[`${prefix}cert-file`] = cluster.certificate('etcd');
    },
  },
  'key of root': {
    needsUser: true,
    inject: ({ cluster, host, kind }) => host.sh(`chown root:root ${cluster.key(kind)}`),
  },
  'key in a home folder': {
    needsUser: true,
    async inject({ cluster, host, kind, prefix }) {
      await host.sh(`chmod 700 /root; cp ${cluster.key(kind)} /root/${kind}.key`);
      cluster.settings(host)[`${prefix}key-file`] = `/root/${kind}.key`;
    },
  },
  'key deleted': { inject: ({ cluster, host, kind }) => host.sh(`rm ${cluster.key(kind)}`) },
  'closed folder': {
    needsUser: true,
    inject: ({ host }) => host.sh('chown -R root:root /etc/etcd; chmod 700 /etc/etcd'),
  },
  'http for clients': { inject: (target) => setScheme(target, 'http', 'listen-client-urls', 'advertise-client-urls') },
  'http peer listener': { inject: (target) => setScheme(target, 'http', 'listen-peer-urls') },
  'peers still on http': {
    needs: { hasPlainPeers: true },
    inject: (target) => setScheme(target, 'https', 'initial-advertise-peer-urls', 'initial-cluster'),
  },
  'https without member update': {
    needs: { hasPlainPeers: true },
    inject: (target) =>
      setScheme(target, 'https', 'listen-peer-urls', 'initial-advertise-peer-urls', 'initial-cluster'),
  },
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof FAULTS;
