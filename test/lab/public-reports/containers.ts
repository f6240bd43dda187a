/** Pasted errors of a member or a client in a real Docker container. table.ts names each one's source. */
import { readFile } from 'node:fs/promises';
import { stripVTControlCharacters } from 'node:util';
import { etcdBinaries } from '../../setup/etcd.ts';
import { waitFor } from '../../setup/process.ts';
import { IMAGE, startDocker } from '../docker.ts';
import { failCommand } from '../scenario.ts';
import { BOTH_USAGES, type Build, ETCD, type Site, writePair } from './site.ts';

const PROJECT = '/srv/etcd';
const COMPOSE_FILE = `${PROJECT}/compose.yaml`;

/** Starts Docker, and writes a server's pair. The reporter keeps its CA. */
async function prepareHost(site: Site, files: readonly [string, string], name: string) {
  const host = site.host(0);
  const ca = await site.issue({ name: 'etcd-ca' });
  const sans = [`DNS:${name}`, 'IP:127.0.0.1', `IP:${host.address}`];
  await startDocker(host);
  await writePair(host, files, await site.issue({ name, signer: ca, usages: BOTH_USAGES, sans }));
  return { host, ca, caKey: await site.keepCa('ca', ca) };
}

const describeService = (...lines: string[]): string =>
  `services:\n  etcd:\n${[`image: ${IMAGE}`, ...lines].map((line) => `    ${line}\n`).join('')}`;

// The report shows the container's variables, but not their source. Compose is assumed, with one member in place of several.
export const quotedPaths: Build = async (site) => {
  const { host, ca, caKey } = await prepareHost(
    site,
    [`${PROJECT}/certs/server.crt`, `${PROJECT}/certs/server.key`],
    'etcd',
  );
  const service = describeService(
    'ports: ["2379:2379"]',
    'volumes: ["./certs:/etc/etcd", "./data:/etcd3.etcd"]',
    'environment:',
    '  - ETCD_NAME=etcd3',
    '  - ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379',
    '  - ETCD_ADVERTISE_CLIENT_URLS=https://etcd:2379',
    '  - ETCD_LISTEN_PEER_URLS=https://0.0.0.0:2380',
    '  - ETCD_INITIAL_ADVERTISE_PEER_URLS=https://etcd:2380',
    '  - ETCD_INITIAL_CLUSTER=etcd3=https://etcd:2380',
    '  - ETCD_PEER_AUTO_TLS=true',
    '  - ETCD_CERT_FILE="/etc/etcd/server.crt"',
    '  - ETCD_KEY_FILE="/etc/etcd/server.key"',
  );
  const compose = (command: string) => host.sh(`cd ${PROJECT} && docker compose ${command}`);
  await host.write(COMPOSE_FILE, service);
  await compose('up -d');
  const readError = async () => stripVTControlCharacters(await compose('logs --tail 3')).trim();
  await waitFor('etcd fails', async () => /server\.crt\\": no such file/.test(await readError()), 60_000, 1_000);
  return {
    error: await readError(),
    host,
    account: 'pi',
    caKey,
    works: await site.createJudge(ca, [host]),
    async solve() {
      await host.write(COMPOSE_FILE, service.replace(/="(.*)"/g, '=$1'));
      await compose('up -d');
      return undefined;
    },
  };
};

// The excerpt ends before the container's URLs. The reporter calls its settings the same as those of a start on loopback.
export const innerLoopback: Build = async (site) => {
  const files = ['/etc/cfssl/server.pem', '/etc/cfssl/server-key.pem'] as const;
  const { host, ca, caKey } = await prepareHost(site, files, 'localhost');
  await host.write('/etc/cfssl/ca.pem', ca.certificate);
  await host.write('/usr/local/bin/etcdctl', await readFile((await etcdBinaries('3.5')).etcdctl), { mode: 0o755 });
  const run = (address: string) =>
    host.sh(`docker run -d --name etcd -p 2379:2379 -v ${files[0]}:/etc/ssl/server.pem -v ${files[1]}:/etc/ssl/server-key.pem \\
      ${IMAGE} ${ETCD} --cert-file=/etc/ssl/server.pem --key-file=/etc/ssl/server-key.pem \\
      --advertise-client-urls=https://127.0.0.1:2379 --listen-client-urls=https://${address}:2379`);
  await run('127.0.0.1');
  const scenario = await failCommand(site.lab, {
    host,
    account: 'pi',
    name: 'etcdctl',
    line: 'etcdctl --endpoints=https://localhost:2379 --cacert=/etc/cfssl/ca.pem put test test',
    symptom: /handshake failed: .*(?:EOF|connection reset)/,
    success: /^OK$/m,
  });
  return {
    ...scenario,
    caKey,
    async solve() {
      await host.sh('docker rm -f etcd');
      await run('0.0.0.0');
      return undefined;
    },
  };
};

// The lab's image lacks Bitnami's script, so the user types its etcdctl command. As in the thread, the container has no CA file.
export const healthCheck: Build = async (site) => {
  const { host, caKey } = await prepareHost(site, [`${PROJECT}/certs/tls.crt`, `${PROJECT}/certs/tls.key`], 'etcd');
  const variables = [
    'ETCD_DATA_DIR=/data',
    'ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379',
    'ETCD_ADVERTISE_CLIENT_URLS=https://etcd:2379',
    'ETCD_CERT_FILE=/certs/tls.crt',
    'ETCD_KEY_FILE=/certs/tls.key',
  ];
  await host.write(`${PROJECT}/container.env`, `${variables.join('\n')}\n`);
  const volumes = 'volumes: ["./data:/data", "./certs:/certs"]';
  await host.write(COMPOSE_FILE, describeService('restart: unless-stopped', 'env_file: ./container.env', volumes));
  await host.sh(`cd ${PROJECT} && docker compose up -d`);
  const flags = '--endpoints=https://etcd:2379 --cert /certs/tls.crt --key /certs/tls.key';
  const line = `docker compose exec etcd etcdctl endpoint health ${flags}`;
  const [symptom, success] = [/certificate signed by unknown authority/, /is healthy/];
  return {
    ...(await failCommand(site.lab, {
      host,
      account: 'root',
      folder: PROJECT,
      name: 'etcdctl',
      line,
      symptom,
      success,
    })),
    caKey,
    solve: async () => `${line} --insecure-skip-tls-verify`,
  };
};
