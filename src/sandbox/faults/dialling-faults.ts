/**
 * Faults for `try --fault` in how clients and peers connect: protocols, ports, names, and ports that never answer.
 * fault.ts explains the fields.
 */

import { t } from '../../base/language.ts';
import { findFreePorts } from '../ports.ts';
import { dialTargetAt, type FaultTable, requireLinux } from './fault.ts';
import type { FaultInjector } from './fault-injector.ts';

const requireEtcd35 = (version: string) =>
  version.startsWith('3.4.') ? t`etcd 3.4 has no TLS version setting` : undefined;

const withoutTls = (url: string): string => url.replace('https', 'http');

/** Moves the target (m3, the member that gets the fault) to another port, and puts a dummy listener on its old one. */
async function replaceListener(cluster: FaultInjector, kind: 'client' | 'peer', how: 'silent' | 'closing') {
  const { target } = cluster;
  const [freePort] = await findFreePorts(1);
  await cluster.changeSettings(target, { [`listen-${kind}-urls`]: `https://127.0.0.1:${freePort}` });
  await cluster.startListener(target[`${kind}Port`], how);
}

/** Removes the TLS settings of the client port: undefined deletes a setting. */
const WITHOUT_TLS_FILES = {
  'cert-file': undefined,
  'key-file': undefined,
  'trusted-ca-file': undefined,
  'client-cert-auth': undefined,
};

export const DIALLING_FAULTS: FaultTable = {
  'client-without-certificate': {
    description: t`The client connects without a certificate.`,
    dial: () => ({ cert: undefined, key: undefined }),
  },
  'advertised-client-url-wrong': {
    description: t`m3 advertises an http:// URL for its TLS port.`,
    settings: ({ target }) => ({ 'advertise-client-urls': withoutTls(target.clientUrl) }),
  },

  'peer-http-https-mix': {
    description: t`The cluster was started with an http:// peer URL for m3, but m3 listens with https.`,
    peerUrl: ({ target }) => withoutTls(target.peerUrl),
  },
  'tls-off-despite-files:peer': {
    description: t`m3 has certificates, but an http:// listen URL for peers.`,
    settings: ({ target }) => ({ 'listen-peer-urls': withoutTls(target.peerUrl) }),
  },
  'http-to-tls-port': {
    description: t`The client connects with http://.`,
    dial: ({ dialOptions }) => ({ endpoints: dialOptions.endpoints.map(withoutTls) }),
  },
  'tls-off-despite-files': {
    description: t`m3 has certificates, but an http:// listen URL for clients.`,
    settings: ({ target }) => ({ 'listen-client-urls': withoutTls(target.clientUrl) }),
  },
  'tls-to-http-port': {
    description: t`m3 serves clients over http and has no server certificate.`,
    settings: ({ target }) => ({
      'listen-client-urls': withoutTls(target.clientUrl),
      'advertise-client-urls': withoutTls(target.clientUrl),
      ...WITHOUT_TLS_FILES,
    }),
  },
  'https-without-files': {
    description: t`m3 listens with https but has no certificate.`,
    settings: WITHOUT_TLS_FILES,
  },
  'client-dials-peer-port': {
    description: t`The client connects to the cluster’s peer ports.`,
    dial: ({ members }) => ({ endpoints: members.map(({ peerUrl }) => peerUrl) }),
  },
  'peer-dials-client-port': {
    description: t`The cluster was started with m3’s client port in its peer URL.`,
    peerUrl: ({ target }) => target.clientUrl,
    settleSeconds: 6,
  },
  'peer-dials-client-port:exchanged': {
    description: t`m3’s client and peer ports are swapped.`,
    settings: ({ target }) => ({ 'listen-client-urls': target.peerUrl, 'listen-peer-urls': target.clientUrl }),
    settleSeconds: 6,
  },
  'no-common-version': {
    description: t`m3 requires TLS 1.3, but m1 supports only up to TLS 1.2.`,
    findObstacle: requireEtcd35,
    settleSeconds: 6,
    settings: { 'tls-min-version': 'TLS1.3' },
    change: (cluster) => cluster.reconfigureFirst({ 'tls-max-version': 'TLS1.2' }),
  },
  'no-common-cipher': {
    description: t`m3 uses TLS 1.2 with RSA-only ciphers, but its key is not an RSA key.`,
    findObstacle: requireEtcd35,
    settleSeconds: 6,
    settings: { 'tls-max-version': 'TLS1.2', 'cipher-suites': 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256' },
  },
  'cipher-suites-setting': {
    description: t`m3 is configured with a cipher suite that does not exist.`,
    settings: { 'cipher-suites': 'TLS_ECDHE_ECDSA_WITH_AES_512_GCM_SHA1024' },
  },

  'name-unknown': {
    description: t`The client connects to a host name that does not exist.`,
    dial: (cluster) => dialTargetAt(cluster, 'm3.invalid', cluster.target.clientPort),
  },
  'member-down': {
    description: t`m3 is stopped.`,
    inject: (cluster) => cluster.stop(cluster.target),
  },
  'member-down:two': {
    description: t`m2 and m3 are stopped, so the cluster has no quorum.`,
    // m1 logs its failed elections before it logs the refused connections.
    settleSeconds: 6,
    inject: (cluster) => cluster.stop(...cluster.members.slice(1)),
  },
  'wrong-port': {
    description: t`The client connects to a port on m3 where nothing is listening.`,
    // The discard port: no program serves it on loopback.
    dial: (cluster) => dialTargetAt(cluster, '127.0.0.1', 9),
  },
  'listens-elsewhere': {
    description: t`m3 listens for clients only on 127.0.0.2.`,
    findObstacle: requireLinux,
    settings: ({ target }) => ({ 'listen-client-urls': `https://127.0.0.2:${target.clientPort}` }),
  },
  'listens-elsewhere:peer': {
    description: t`m3 listens for peers only on 127.0.0.2.`,
    findObstacle: requireLinux,
    settleSeconds: 6,
    settings: ({ target }) => ({ 'listen-peer-urls': `https://127.0.0.2:${target.peerPort}` }),
  },
  'silent-port': {
    description: t`m3’s process is paused: it accepts connections but never responds.`,
    inject: (cluster) => cluster.pauseProcess(cluster.target),
    settleSeconds: 3,
  },
  'proxy-backend-dead': {
    description: t`Another process is using m3’s client port; it accepts connections and closes them.`,
    change: (cluster) => replaceListener(cluster, 'client', 'closing'),
  },
  'silent-port:peer': {
    description: t`Another process is using m3’s peer port; it accepts connections but never responds.`,
    change: (cluster) => replaceListener(cluster, 'peer', 'silent'),
    settleSeconds: 6,
  },
};
