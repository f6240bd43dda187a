/** Pasted errors for which a member is at fault. table.ts names each one's source. */
import { generateKeyPairSync } from 'node:crypto';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { quote } from '../../../src/base/quote.ts';
import { must, waitFor } from '../../setup/process.ts';
import type { Pair } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import { editManifest } from '../kubelet.ts';
import { changeLease } from '../outside-events.ts';
import { copyFromJournal, failCommand, startKubeadmNode } from '../scenario.ts';
import {
  addAccount,
  BOTH_USAGES,
  type Build,
  ETCD,
  listMemberFlags,
  SERVER_FILES,
  type Site,
  startMember,
  startService,
  writePair,
} from './site.ts';
import { CERT_AUTH, execStart, listTlsFlags, listUrlFlags, RESTARTING, startUnit } from './tools.ts';

const SERVICE = ['Type=notify', ...RESTARTING];
const ADD_ACCOUNT = 'useradd --system etcd && install -d -m 700 -o etcd /var/lib/etcd';

const listAddresses = (...addresses: string[]): string[] => [...addresses, '127.0.0.1'].map((each) => `IP:${each}`);

function toVariable(flag: string): string {
  const [, name = '', value = 'true'] = /^--([^=]+)(?:=(.*))?$/.exec(flag) ?? [];
  return `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}`;
}

/** The same settings as variables in the unit, as on CoreOS. */
const toEnvironment = (flags: string[]): string[] => flags.map((flag) => `Environment="${toVariable(flag)}"`);

// The addresses are those of a commenter, who numbered the hosts from 11 where the guide starts at 10.
export const shiftedAddresses: Build = async (site) => {
  const hosts = site.threeHosts();
  const files = ['/etc/etcd/kubernetes.pem', '/etc/etcd/kubernetes-key.pem'] as const;
  const ca = await site.issue({ name: 'Kubernetes' });
  const addresses = [hosts[0].address.replace(/\d+$/, '10'), hosts[0].address, hosts[1].address];
  const sans = [...listAddresses(...addresses), 'DNS:kubernetes', 'DNS:kubernetes.default'];
  const pair = await site.issue({ name: 'kubernetes', signer: ca, usages: BOTH_USAGES, sans });
  for (const host of hosts) {
    await writePair(host, files, pair);
    await host.write('/etc/etcd/ca.pem', ca.certificate);
    const tls = [...listTlsFlags('/etc/etcd/ca.pem', ...files), ...CERT_AUTH];
    const flags = [...listMemberFlags(host, hosts), ...tls, ...listUrlFlags(host.address, 'https')];
    await startUnit(host, [...SERVICE, execStart(ETCD, flags)]);
  }
  return {
    error: await copyFromJournal(hosts[2], 'etcd', /rejected connection .*remote error: tls: bad certificate/),
    host: hosts[2],
    account: 'pi',
    caKey: await site.keepCa('hard-way', ca),
    works: await site.createJudge(ca, hosts),
  };
};

export const serverProfile: Build = async (site) => {
  const hosts = site.threeHosts();
  const files = ['/etc/ssl/server.pem', '/etc/ssl/server-key.pem'] as const;
  const ca = await site.issue({ name: 'My own CA' });
  for (const host of hosts) {
    await host.sh(ADD_ACCOUNT);
    await host.write('/etc/ssl/ca.pem', ca.certificate);
    const pair = await site.issue({ name: host.name, signer: ca, usages: 'serverAuth', sans: [`IP:${host.address}`] });
    await writePair(host, files, pair, 'etcd');
    const tls = [...listTlsFlags('/etc/ssl/ca.pem', ...files), ...CERT_AUTH];
    const flags = [...listMemberFlags(host, hosts), ...tls, ...listUrlFlags(host.address, 'http')];
    await startUnit(host, [...SERVICE, 'User=etcd', ...toEnvironment(flags), `ExecStart=${ETCD}`]);
  }
  return {
    error: await copyFromJournal(hosts[0], 'etcd', /publish error: etcdserver: request timed out/),
    host: hosts[0],
    account: 'root',
    caKey: await site.keepCa('config/generated', ca),
    works: await site.createJudge(ca, hosts),
  };
};

const GUIDE_CA = ['/etc/kubernetes/ssl/ca.pem', '/etc/kubernetes/ssl/ca-key.pem'] as const;
const GUIDE_PAIR = ['/etc/etcd/ssl/etcd.pem', '/etc/etcd/ssl/etcd-key.pem'] as const;

/** As the 2017 edition of follow-me-install-kubernetes-cluster has it: every host has the CA's key and signs for itself. */
export async function startAsInGuide(site: Site, host: Host, ca: Pair, ...more: string[]): Promise<void> {
  const request = { name: 'etcd', signer: ca, usages: BOTH_USAGES, sans: listAddresses(host.address) };
  await writePair(host, GUIDE_CA, ca);
  await writePair(host, GUIDE_PAIR, await site.issue(request));
  const tls = listTlsFlags(GUIDE_CA[0], ...GUIDE_PAIR);
  const flags = [...listMemberFlags(host, site.threeHosts()), ...tls, ...listUrlFlags(host.address, 'http'), ...more];
  await startUnit(host, [...SERVICE, execStart(ETCD, flags)]);
}

// The log names one peer, so one host is assumed to have made a CA of its own.
export const secondCa: Build = async (site) => {
  const hosts = site.threeHosts();
  const ca = await site.issue({ name: 'kubernetes' });
  await startAsInGuide(site, hosts[0], ca);
  await startAsInGuide(site, hosts[1], ca);
  await startAsInGuide(site, hosts[2], await site.issue({ name: 'kubernetes' }));
  return {
    error: await copyFromJournal(hosts[0], 'etcd', /health check for peer .*unknown authority .*crypto\/rsa/),
    host: hosts[0],
    account: 'root',
    caKey: `root@${hosts[0].address}:${GUIDE_CA[1]}`,
    works: await site.createJudge(ca, hosts),
  };
};

// The curve is that of the example key in the report. A current etcd stops at the certificate, with another message.
export const unsupportedCurve: Build = async (site) => {
  const host = site.host(0);
  const files = ['/etc/ssl/etcd/server.crt', '/etc/ssl/etcd/server.key'] as const;
  const ca = await site.issue({ name: 'docker-swarm CA' });
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'secp256k1' });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  const sans = [`DNS:${host.name}`, ...listAddresses(host.address)];
  const pair = await site.issue({ name: host.name, signer: ca, usages: BOTH_USAGES, sans, key });
  await host.sh(ADD_ACCOUNT);
  await host.write('/etc/ssl/etcd/ca.crt', ca.certificate);
  await writePair(host, files, pair, 'etcd');
  const settings = toEnvironment([
    '--data-dir=/var/lib/etcd',
    `--advertise-client-urls=https://${host.name}:4001`,
    '--listen-client-urls=https://0.0.0.0:4001',
    `--cert-file=${files[0]}`,
    `--key-file=${files[1]}`,
    '--trusted-ca-file=/etc/ssl/etcd/ca.crt',
  ]);
  await startUnit(host, [...SERVICE, 'User=etcd', ...settings, `ExecStart=${ETCD}`]);
  return {
    error: await copyFromJournal(host, 'etcd', /failed to parse private key|unsupported elliptic curve/),
    host,
    account: 'root',
    caKey: await site.keepCa('ca', ca),
    works: await site.createJudge(ca, [host], 4001),
  };
};

// This is the comment of 2021. It gives the error and the CA file's path; the rest is assumed.
export const closedCaFile: Build = async (site) => {
  const host = site.host(0);
  const caFile = '/etc/ssl/certs/etcd-ca.cert.pem';
  const files = ['/etc/ssl/certs/etcd.cert.pem', '/etc/ssl/certs/etcd.key.pem'] as const;
  const ca = await site.issue({ name: 'etcd-ca' });
  const pair = await site.issue({ name: 'etcd', signer: ca, usages: BOTH_USAGES, sans: listAddresses(host.address) });
  await host.sh(ADD_ACCOUNT);
  await host.write(caFile, ca.certificate, { mode: 0o600 });
  await writePair(host, files, pair, 'etcd');
  const command = execStart(ETCD, [
    '--logger=zap',
    '--data-dir=/var/lib/etcd',
    `--listen-client-urls=https://${host.address}:2379`,
    `--advertise-client-urls=https://${host.address}:2379`,
    `--cert-file=${files[0]}`,
    `--key-file=${files[1]}`,
    `--trusted-ca-file=${caFile}`,
    '--client-cert-auth',
  ]);
  await startUnit(host, [...SERVICE, 'User=etcd', command]);
  return {
    error: await copyFromJournal(host, 'etcd', /listener failed.*etcd-ca\.cert\.pem: permission denied/),
    host,
    account: 'pi',
    caKey: await site.keepCa('ca', ca),
    works: await site.createJudge(ca, [host]),
  };
};

// The reporter starts etcd in a shell. The report's paths are placeholders.
export const prefixedKeys: Build = async (site) => {
  const host = site.host(0);
  const file = '/opt/etcd/etcd.conf';
  const files = ['/opt/etcd/cert.pem', '/opt/etcd/key.pem'] as const;
  const ca = await site.issue({ name: 'etcd-ca' });
  const sans = [`IP:${host.address}`];
  await writePair(host, files, await site.issue({ name: host.name, signer: ca, usages: BOTH_USAGES, sans }));
  const config = [
    `name: ${host.name}`,
    'data-dir: /opt/etcd/data',
    ...['listen-peer-urls', 'initial-advertise-peer-urls'].map((key) => `${key}: https://${host.address}:2380`),
    ...['listen-client-urls', 'advertise-client-urls'].map((key) => `${key}: https://${host.address}:2379`),
    `initial-cluster: ${host.name}=https://${host.address}:2380`,
    'client-transport-security:',
    `  cert-file: ${files[0]}`,
    `  key-file: ${files[1]}`,
    'peer-transport-security:',
    `  peer-cert-file: ${files[0]}`,
    `  peer-key-file: ${files[1]}`,
  ];
  await host.write(file, `${config.join('\n')}\n`);
  const line = `etcd --config-file ${file}`;
  const symptom = /KeyFile and CertFile are not presented/;
  const scenario = await failCommand(site.lab, { host, account: 'root', name: 'etcd', line, symptom, success: /^/ });
  const serves = await site.createJudge(ca, [host]);
  return {
    ...scenario,
    client: { name: 'etcd', line, file },
    caKey: await site.keepCa('ca', ca),
    async works(typed = line) {
      const running = host.exec(`timeout 8 sh -c ${quote(`exec ${typed}`)}`);
      const works = (await serves()) || (await serves());
      await running;
      return works;
    },
    async solve() {
      await host.sh(`sed -i 's/^  peer-/  /' ${file}`);
      return undefined;
    },
  };
};

const TLS_FILES = ['/etc/ssl/etcd/ca.pem', ...SERVER_FILES] as const;
const listFlags = (host: Host, all: Host[]) => [...listMemberFlags(host, all), ...listUrlFlags(host.address, 'https')];

// Two members stand for the reporter's three. The CA file is on the hosts, and no flag names it.
export const noPeerCa: Build = async (site) => {
  const hosts = [site.host(0), site.host(1)] as const;
  const ca = await site.issue({ name: 'etcd-ca' });
  const tls = listTlsFlags(...TLS_FILES).filter((flag) => !flag.includes('trusted-ca-file'));
  for (const host of hosts) {
    const sans = [`DNS:${host.name}.lan`, `IP:${host.address}`, 'IP:127.0.0.1'];
    const pair = await site.issue({ name: host.name, signer: ca, usages: BOTH_USAGES, sans });
    await addAccount(host);
    await host.write(TLS_FILES[0], ca.certificate);
    await writePair(host, SERVER_FILES, pair, 'etcd');
    await startService(host, [...listFlags(host, [...hosts]), ...tls]);
  }
  return {
    error: await copyFromJournal(hosts[0], 'etcd', /certificate signed by unknown authority/),
    host: hosts[0],
    account: 'pi',
    caKey: await site.keepCa('ca', ca),
    works: await site.createJudge(ca, hosts),
  };
};

// Two members stand for the reporter's four, and a fixed member list for discovery.
export const loopbackOnly: Build = async (site) => {
  const hosts = [site.host(0), site.host(1)] as const;
  const ca = await site.issue({ name: 'etcd-ca' });
  const shared = await site.issue({ name: 'server', signer: ca, usages: BOTH_USAGES, sans: ['IP:127.0.0.1'] });
  for (const host of hosts) {
    await addAccount(host);
    await host.write(TLS_FILES[0], ca.certificate);
    await writePair(host, SERVER_FILES, shared, 'etcd');
    await startService(host, [...listFlags(host, [...hosts]), ...listTlsFlags(...TLS_FILES), ...CERT_AUTH]);
  }
  return {
    error: await copyFromJournal(hosts[1], 'etcd', /certificate is valid for 127\.0\.0\.1, not/),
    host: hosts[1],
    account: 'pi',
    caKey: await site.keepCa('ca', ca),
    works: await site.createJudge(ca, hosts),
  };
};

// The reporter's script also has a password; here authentication is off. A current Python needs the name as a SAN to give that error.
export const noAddress: Build = async (site) => {
  const [member, host] = [site.host(0), site.host(3)];
  const ca = await site.issue({ name: 'etcd-ca' });
  await startMember(site, member, { ca, sans: ['DNS:etcd'], more: ['--enable-v2'] });
  const pair = await site.issue({ name: 'client', signer: ca, usages: 'clientAuth' });
  await host.write('/home/pi/ca.pem', ca.certificate, { owner: 'pi:pi' });
  await writePair(host, ['/home/pi/etcd-client.pem', '/home/pi/etcd-client-key.pem'], pair, 'pi');
  const script = [
    'import etcd',
    'store = etcd.Client(',
    `    host='${member.address}', port=2379, protocol='https',`,
    "    ca_cert='ca.pem',",
    "    cert=('etcd-client.pem', 'etcd-client-key.pem'),",
    ')',
    "print(store.write('/greeting', 'stored').value)",
  ];
  const file = '/home/pi/test.py';
  await host.write(file, `${script.join('\n')}\n`, { owner: 'pi:pi' });
  const scenario = await failCommand(site.lab, {
    host,
    account: 'pi',
    name: 'Python',
    line: 'python3 test.py',
    symptom: /EtcdConnectionFailed.*match/,
    success: /^stored$/m,
  });
  return {
    ...scenario,
    client: { ...scenario.client, file },
    caKey: await site.keepCa('ca', ca),
  };
};

// The report has no error text, so the user pastes the journal. Assumed: etcdadm's layout, and a restart since the expiry.
export const allExpired: Build = async (site) => {
  const hosts = site.threeHosts();
  const folder = '/etc/etcd/pki';
  const ca = await site.issue({ name: 'etcd-ca' });
  const listFiles = (stem: string) => [`${folder}/${stem}.crt`, `${folder}/${stem}.key`] as const;
  const issueAll = async (isExpired: boolean) => {
    for (const host of hosts) {
      const sans = [`DNS:${host.name}`, ...listAddresses(host.address)];
      const member = { name: host.name, signer: ca, usages: BOTH_USAGES, sans, isExpired };
      for (const stem of ['server', 'peer']) await writePair(host, listFiles(stem), await site.issue(member));
      for (const name of ['etcdctl-etcd-client', 'apiserver-etcd-client'])
        await writePair(host, listFiles(name), await site.issue({ name, signer: ca, usages: 'clientAuth', isExpired }));
    }
  };
  const restartAll = async () => {
    for (const host of hosts) await host.sh('systemctl stop etcd');
    for (const host of hosts) await host.sh('systemctl start --no-block etcd');
  };
  await issueAll(false);
  for (const host of hosts) {
    await writePair(host, listFiles('ca'), ca);
    const serverFlags = listTlsFlags(`${folder}/ca.crt`, ...listFiles('server')).slice(0, 3);
    const peerFlags = listTlsFlags(`${folder}/ca.crt`, ...listFiles('peer')).slice(3);
    const flags = [...listFlags(host, hosts), ...serverFlags, ...peerFlags, ...CERT_AUTH];
    await host.write('/etc/etcd/etcd.env', flags.map((flag) => `${toVariable(flag)}\n`).join(''));
    await startUnit(host, [...SERVICE, 'EnvironmentFile=/etc/etcd/etcd.env', `ExecStart=${ETCD}`]);
  }
  await site.waitUntilServing(ca, hosts);
  await issueAll(true);
  await restartAll();
  return {
    error: await copyFromJournal(hosts[0], 'etcd', /certificate has expired/),
    host: hosts[0],
    account: 'pi',
    caKey: `pi@${hosts[0].address}:${folder}/ca.key`,
    works: await site.createJudge(ca, hosts),
    async solve() {
      await issueAll(false);
      await restartAll();
      return undefined;
    },
  };
};

// The report describes the error, so the user pastes the end of the pod's log. As for the API server, loopback has to serve.
export const newLease: Build = async (site) => {
  const host = site.host(0);
  const folder = '/etc/kubernetes/pki/etcd';
  await startKubeadmNode(host);
  const formerAddress = host.address;
  await changeLease(site.lab, host);
  await copyFile(join(site.lab.controller.home, '.ssh/known_hosts'), join(site.computer.home, '.ssh/known_hosts'));
  // The new lease brings a default route. Ending etcd stands for the reporter's reboot.
  await must('ip', ['-n', host.ns, 'route', 'replace', 'default', 'via', site.lab.address]);
  await host.sh('systemctl restart kubelet && kill $(pidof etcd)');
  const readError = () =>
    host.sh(`cat /var/log/pods/*etcd*/etcd/*.log | grep '"fatal"' | tail -n 1 | cut -d ' ' -f 4-`);
  await waitFor('the pod fails', async () => /cannot assign requested address/.test(await readError()), 90_000, 1_000);
  const files = `--cacert ${folder}/ca.crt --cert ${folder}/healthcheck-client.crt --key ${folder}/healthcheck-client.key`;
  return {
    error: (await readError()).trim(),
    host,
    account: 'pi',
    caKey: `pi@${host.address}:${folder}/ca.key`,
    works: async () =>
      (await host.exec(`etcdctl --endpoints https://127.0.0.1:2379 ${files} put key value`)).code === 0,
    async solve() {
      await host.sh(editManifest(`'s/${formerAddress}/${host.address}/g'`));
      return undefined;
    },
  };
};
