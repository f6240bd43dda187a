/** A fake host with two etcds, each in a unit. */
import { beforeAll } from 'vitest';
import { makeCa } from '../../doctor/clusters/changes.ts';
import { process, type Records, text, unit } from '../../hosts/discovery/report.ts';
import { makeCertificate } from '../../pki/certificates.ts';
import { MemoryHost } from '../../support/memory-host.ts';

const PORTS = { production: 2379, staging: 2479 };
type Name = keyof typeof PORTS;

async function createFiles(name: string) {
  const ca = await makeCa(name);
  return { ca: ca.pem, leaf: (await makeCertificate({ name: 'leaf', issuer: ca })).pem };
}

export const FILES = {
  production: await createFiles('ca'),
  staging: await createFiles('ca'),
  unrelated: await createFiles('ca'),
};

const listVariables = (name: Name, more: object = {}) => ({
  ETCD_NAME: name,
  ETCD_DATA_DIR: `/data/${name}`,
  ETCD_LISTEN_CLIENT_URLS: `https://127.0.0.1:${PORTS[name]}`,
  ETCD_ADVERTISE_CLIENT_URLS: `https://127.0.0.1:${PORTS[name]}`,
  ETCD_LISTEN_PEER_URLS: `http://127.0.0.1:${PORTS[name] + 1}`,
  ETCD_CERT_FILE: `/tls/${name}/leaf`,
  ETCD_TRUSTED_CA_FILE: `/tls/${name}/ca`,
  ...more,
});

export const formatSettings = (name: Name, more: object = {}): string =>
  Object.entries(listVariables(name, more))
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');

export function describeEtcd(
  name: Name,
  { isRunning = true, more = {}, file = `/etc/${name}.env`, header = '', state = { ActiveState: 'failed' } } = {},
) {
  const pid = PORTS[name];
  return [
    ...(isRunning ? process({ pid, environment: listVariables(name, more), user: 'root' }) : []),
    ...unit(
      `etcd-${name}`,
      `[Service]\nEnvironmentFile=${file}\nExecStart=/usr/bin/etcd\n`,
      isRunning ? { MainPID: pid } : state,
    ),
    text(file, header + formatSettings(name, more)),
  ];
}

/** @returns a function that gives the host its etcds, and returns its login */
export function createHost(address = '127.0.0.1'): (...records: Records) => string {
  const host = new MemoryHost();
  const lines = Object.entries(FILES).flatMap(([name, files]) =>
    Object.entries(files).flatMap(([kind, pem]) => [
      `stat\t/tls/${name}/${kind}\tfile\t644 root root 1 1700000000 regular file\t/real/${name}/${kind}`,
      `bytes\t/tls/${name}/${kind}`,
      Buffer.from(pem).toString('base64'),
    ]),
  );
  host.answer = () => ({ stdout: ['@etcd-wizard-facts', ...lines, 'end\t\n'].join('\n') });
  beforeAll(async () => {
    await host.start(address);
    return () => host.stop();
  });
  return (...records) => {
    host.records = records.flat();
    return `pi@${address}:${host.port}`;
  };
}
