/**
 * Failing programs beside one member. Where a report is silent, the lab's layout is assumed: systemd, with the CA's key in the
 * member's folder. table.ts names each one's source.
 */
import type { HandBuiltCluster } from '../hand-built/cluster.ts';
import {
  API_FILES,
  API_TLS,
  PATRONI_FILES,
  PATRONI_TLS,
  type Program,
  startApiServer,
  startPatroni,
  writeClientFiles,
} from '../hand-built/programs.ts';

/** @returns the failing program; nothing if the reporter has only etcdctl, and a member that is down */
export type BreakProgram = (cluster: HandBuiltCluster) => Promise<Program | undefined>;

const OF_POSTGRES = { owner: 'postgres:postgres' };
const HTTPS = { protocol: 'https', ...PATRONI_FILES };

async function breakMember(cluster: HandBuiltCluster, script: string): Promise<undefined> {
  await cluster.layout.stop(cluster.lab.host(0));
  await cluster.lab.host(0).sh(`${script}\nsystemctl daemon-reload && systemctl start --no-block etcd`);
}

export const misspelledVariable: BreakProgram = async (cluster) => {
  await writeClientFiles(cluster, PATRONI_TLS, OF_POSTGRES);
  const { cert, ...others } = HTTPS;
  return startPatroni(cluster.lab, { ...others, cer: cert }, true);
};

export const systemCas: BreakProgram = async (cluster) => {
  await writeClientFiles(cluster, PATRONI_TLS, OF_POSTGRES);
  const cacert = '/etc/ssl/certs/ca-certificates.crt';
  await cluster.lab.host(1).sh(`mv ${PATRONI_FILES.cacert} /root && test -e ${cacert}`);
  return startPatroni(cluster.lab, { ...HTTPS, cacert });
};

export const closedKey: BreakProgram = async (cluster) => {
  await writeClientFiles(cluster, PATRONI_TLS);
  return startPatroni(cluster.lab, HTTPS);
};

export const expiredClient: BreakProgram = async (cluster) => {
  await writeClientFiles(cluster, API_TLS, { isExpired: true });
  return startApiServer(cluster, API_FILES);
};

export const onlyCaFile: BreakProgram = async (cluster) => {
  await writeClientFiles(cluster, API_TLS);
  return startApiServer(cluster, API_FILES.slice(0, 1));
};

export const expiredServer: BreakProgram = async (cluster) => {
  await writeClientFiles(cluster, API_TLS);
  await cluster.reissue(cluster.lab.host(0), 'server', { isExpired: true });
  await cluster.restart(cluster.hosts);
  return startApiServer(cluster, API_FILES);
};

// The report shows the gateway's errors in etcd's log. Patroni is a client that needs the gateway.
export const noClientAuth: BreakProgram = async (cluster) => {
  await writeClientFiles(cluster, PATRONI_TLS, OF_POSTGRES);
  await cluster.reissue(cluster.lab.host(0), 'server', { usages: 'serverAuth' });
  await cluster.restart(cluster.hosts);
  return startPatroni(cluster.lab, HTTPS);
};

export const closedFolder: BreakProgram = (cluster) =>
  breakMember(cluster, 'chown -R root:root /etc/etcd/ssl && chmod -R 600 /etc/etcd/ssl');

// The reporter's etcd ran in Docker.
export const caAsServer: BreakProgram = (cluster) =>
  breakMember(
    cluster,
    `chmod 700 /etc/etcd/ssl/ca*
        sed -i 's|--cert-file=[^ ]*|--cert-file=/etc/etcd/ssl/ca.pem|; s|--key-file=[^ ]*|--key-file=/etc/etcd/ssl/ca-key.pem|' /etc/systemd/system/etcd.service`,
  );

export const flatYaml: BreakProgram = async (cluster) => {
  const host = cluster.lab.host(0);
  const lines = Object.entries(cluster.settings(host)).map(([key, value]) => `${key}: ${value}\n`);
  await host.write('/etc/etcd/conf.yml', lines.join(''));
  const start = 'ExecStart=/usr/local/bin/etcd --config-file /etc/etcd/conf.yml';
  await host.write('/etc/systemd/system/etcd.service', `[Service]\nUser=etcd\nRestart=on-failure\n${start}\n`);
  return breakMember(cluster, '');
};
