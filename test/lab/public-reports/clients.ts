/** Pasted errors for which a client is at fault. table.ts names each one's source. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitFor } from '../../setup/process.ts';
import { LAYOUTS } from '../hand-built/layouts.ts';
import type { Pair } from '../hand-built/pki.ts';
import { PATRONI_FILES, startPatroni } from '../hand-built/programs.ts';
import type { Host } from '../host.ts';
import { extraRepository } from '../image.ts';
import { copyFromJournal, failCommand, startKubeadmNode } from '../scenario.ts';
import { startAsInGuide } from './members.ts';
import { type Build, listMemberFlags, type Site, startMember, startService, writePair } from './site.ts';
import { listUrlFlags } from './tools.ts';

/** Adds the account etcd, and curl. */
const prepareHost = LAYOUTS.yaml.prepare;

/** One member that requires client certificates, for a report that is silent on its cluster. */
async function startSingleMember(site: Site, ca: Pair, port: number, ...more: string[]): Promise<Host> {
  const host = site.host(0);
  await prepareHost(host);
  await startMember(site, host, { ca, port, more });
  await site.waitUntilServing(ca, [host], port);
  return host;
}

// In 2017, the v2 API was the default. That etcdctl learns the https endpoints from the plain port on loopback.
export const noFiles: Build = async (site) => {
  const hosts = site.threeHosts();
  const ca = await site.issue({ name: 'kubernetes' });
  for (const host of hosts) await startAsInGuide(site, host, ca, '--enable-v2');
  await site.waitUntilServing(ca, hosts);
  const scenario = await failCommand(site.lab, {
    host: hosts[2],
    account: 'root',
    name: 'etcdctl',
    line: 'ETCDCTL_API=2 etcdctl member list',
    symptom: /error #2: .*certificate signed by unknown authority/,
    success: /(?:.*pi\d.*\n){3}/,
  });
  return {
    ...scenario,
    caKey: `root@${hosts[2].address}:/etc/kubernetes/ssl/ca-key.pem`,
  };
};

export const autoTls: Build = async (site) => {
  const hosts = site.threeHosts();
  const start = async (host: Host) => {
    await prepareHost(host);
    const urls = listUrlFlags(host.address, 'https');
    await startService(host, [...listMemberFlags(host, hosts), ...urls, '--auto-tls', '--peer-auto-tls']);
  };
  await Promise.all(hosts.map(start));
  for (const host of hosts) {
    const isReady = async () => (await host.exec('systemctl is-active etcd')).code === 0;
    await waitFor(`${host.name} serves`, isReady, 60_000, 500);
  }
  const scenario = await failCommand(site.lab, {
    host: hosts[0],
    account: 'pi',
    name: 'curl',
    line: 'curl https://127.0.0.1:2379/',
    symptom: /curl: \(60\) SSL certificate problem/,
    // etcd serves nothing at this path.
    success: /404 page not found/,
  });
  return {
    ...scenario,
    solve: async () => 'sudo curl --cacert /var/lib/etcd/fixtures/client/cert.pem https://127.0.0.1:2379/',
  };
};

export const keyOfCa: Build = async (site) => {
  const host = site.host(0);
  const folder = '/etc/kubernetes/pki/etcd';
  const save = 'ETCDCTL_API=3 etcdctl snapshot save snapshot.db';
  await startKubeadmNode(host);
  const scenario = await failCommand(site.lab, {
    host,
    account: 'root',
    name: 'etcdctl',
    line: `${save} --cert ${folder}/server.crt --cacert ${folder}/ca.crt --key ${folder}/ca.key`,
    symptom: /private key does not match public key/,
    success: /Snapshot saved at snapshot\.db/,
  });
  return {
    ...scenario,
    caKey: `root@${host.address}:${folder}/ca.key`,
  };
};

// The reporter's targets come from Consul; here they are static.
export const closedFiles: Build = async (site) => {
  const ca = await site.issue({ name: 'etcd-ca' });
  const member = await startSingleMember(site, ca, 2379);
  const host = site.host(3);
  const pair = await site.issue({ name: 'prometheus', signer: ca, usages: 'clientAuth' });
  for (const [name, text] of Object.entries({ ca: ca.certificate, cert: pair.certificate, key: pair.key }))
    await host.write(`/etc/ssl/etcd/${name}.pem`, text, { mode: 0o600 });
  const file = '/etc/prometheus/prometheus.yml';
  const config = [
    'scrape_configs:',
    "  - job_name: 'etcd'",
    '    scrape_interval: 5s',
    '    metrics_path: /metrics',
    '    scheme: https',
    '    tls_config:',
    '      ca_file: /etc/ssl/etcd/ca.pem',
    '      cert_file: /etc/ssl/etcd/cert.pem',
    '      key_file: /etc/ssl/etcd/key.pem',
    '      insecure_skip_verify: false',
    '    static_configs:',
    `      - targets: ['${member.address}:2379']`,
  ];
  await host.write(file, `${config.join('\n')}\n`);
  await host.sh('systemctl start prometheus');
  return {
    error: await copyFromJournal(host, 'prometheus', /error creating HTTP client: unable to load specified CA cert/),
    host,
    account: 'pi',
    client: { name: 'Prometheus', file, unit: 'prometheus' },
    caKey: await site.keepCa('ca', ca),
    works: async () => (await host.exec('curl -s 127.0.0.1:9090/api/v1/targets')).stdout.includes('"health":"up"'),
  };
};

// The reporter's next command shows a pair in the same folder, on the member's host.
export const onlyCaFile: Build = async (site) => {
  const ca = await site.issue({ name: 'etcd-ca' });
  const host = await startSingleMember(site, ca, 4001, '--enable-v2');
  const pair = await site.issue({ name: 'client', signer: ca, usages: 'clientAuth' });
  await host.write('/home/pi/ca-cert.pem', ca.certificate);
  await writePair(host, ['/home/pi/cert.pem', '/home/pi/key.pem'], pair, 'pi');
  const url = `https://${host.address}:4001/v2/stats/leader`;
  const scenario = await failCommand(site.lab, {
    host,
    account: 'pi',
    name: 'curl',
    line: `curl -L --cacert ca-cert.pem ${url}`,
    symptom: /alert bad certificate/,
    success: /"leader":/,
  });
  return {
    ...scenario,
    caKey: await site.keepCa('ca', ca),
  };
};

// The server's log shows that the command ran on the member's host. The CA file is assumed beside the pair.
export const noCaFlag: Build = async (site) => {
  const host = site.host(0);
  const ca = await site.issue({ name: 'etcd-ca' });
  await startMember(site, host, { ca, port: 12379 });
  const pair = await site.issue({ name: 'etcd-client', signer: ca, usages: 'clientAuth' });
  await host.write('/home/pi/tls/ca.crt', ca.certificate);
  await writePair(host, ['/home/pi/tls/etcd-client.crt', '/home/pi/tls/etcd-client.key'], pair, 'pi');
  const files = '--cert tls/etcd-client.crt --key tls/etcd-client.key';
  const line = `ETCDCTL_API=3 etcdctl ${files} get keys --endpoints=https://${host.name}.lan:12379`;
  const symptom = /context deadline exceeded/;
  return {
    ...(await failCommand(site.lab, { host, account: 'pi', name: 'etcdctl', line, symptom, success: /^$/ })),
    caKey: await site.keepCa('ca', ca),
  };
};

/** The lab has no network, so these are missing unless they were downloaded before it started. */
export const PYTHON_PACKAGES = await extraRepository('bookworm', 'python3-etcd3').catch(() => undefined);

async function installPackages(host: Host, folder: string): Promise<void> {
  for (const name of (await readdir(folder)).filter((each) => each.endsWith('.deb'))) {
    if ((await host.exec(`dpkg -s ${name.split('_')[0]}`)).code === 0) continue;
    const unpack = 'cat >/root/deb && dpkg-deb --fsys-tarfile /root/deb | tar -C / --keep-directory-symlink -x';
    await host.sh(unpack, { input: await readFile(join(folder, name)) });
  }
  await host.sh('ldconfig');
}

// The reporter typed the lines into Python's prompt, as root on a member that etcdadm had set up. Here they are a script.
export const swappedFiles: Build = async (site) => {
  const host = site.host(3);
  const folder = '/etc/etcd/pki';
  const [caFile, certificate, key] = ['ca.crt', 'apiserver-etcd-client.crt', 'apiserver-etcd-client.key'].map(
    (name) => `${folder}/${name}`,
  ) as [string, string, string];
  const ca = await site.issue({ name: 'etcd-ca' });
  await installPackages(host, PYTHON_PACKAGES ?? '');
  await startMember(site, host, { ca, caFile, files: [`${folder}/server.crt`, `${folder}/server.key`] });
  await host.write(`${folder}/ca.key`, ca.key, { mode: 0o600 });
  const pair = await site.issue({ name: 'kube-apiserver-etcd-client', signer: ca, usages: 'clientAuth' });
  await writePair(host, [certificate, key], pair);
  const file = '/root/app.py';
  const writeScript = (trusted: string, presented: string) => {
    const files = `ca_cert="${trusted}", cert_key="${key}", cert_cert="${presented}"`;
    const script = ['import etcd3', `store = etcd3.client(host='127.0.0.1', port=2379, ${files})`];
    return host.write(file, `${script.join('\n')}\nprint(store.get('foo'))\n`);
  };
  await writeScript(certificate, caFile);
  const scenario = await failCommand(site.lab, {
    host,
    account: 'root',
    name: 'Python',
    line: 'python3 app.py',
    symptom: /ConnectionFailedError/,
    success: /\(None, None\)/,
  });
  return {
    ...scenario,
    client: { ...scenario.client, file },
    caKey: `root@${host.address}:${folder}/ca.key`,
  };
};

// The comment of 2021 does not describe its cluster. It is assumed to require certificates, and the command to run as root.
export const snapshotWithoutFiles: Build = async (site) => {
  const host = site.host(0);
  const ca = await site.issue({ name: 'etcd-ca' });
  await startMember(site, host, { ca });
  const variable = 'ENDPOINT=https://127.0.0.1:2379';
  const line = `${variable}\nETCDCTL_API=3 etcdctl --debug --endpoints $ENDPOINT snapshot save snapshot.db`;
  // The command waits forever, so the user interrupts it.
  const inShell = (typed: string) => `timeout 4 sh -c '${typed.replaceAll("'", "'\\''")}'`;
  const scenario = await failCommand(site.lab, {
    host,
    account: 'root',
    name: 'etcdctl',
    line: inShell(line),
    symptom: /certificate signed by unknown authority/,
    success: /Snapshot saved at snapshot\.db/,
  });
  return {
    ...scenario,
    error: scenario.error.replace(inShell(line), () => line.replace('\n', `\nroot@${host.name}:~# `)),
    client: { name: 'etcdctl', line },
    caKey: await site.keepCa('ca', ca),
    works: (typed = line) => scenario.works(inShell(typed)),
  };
};

export const noProtocol: Build = async (site) => {
  const [member, host] = [site.host(0), site.host(3)];
  const ca = await site.issue({ name: 'etcd-ca' });
  await startMember(site, member, { ca });
  const pair = await site.issue({ name: 'patroni', signer: ca, usages: 'clientAuth' });
  await host.write(PATRONI_FILES.cacert, ca.certificate);
  await writePair(host, [PATRONI_FILES.cert, PATRONI_FILES.key], pair, 'postgres:postgres');
  const { file, works } = await startPatroni(site.lab, PATRONI_FILES, false, host);
  return {
    error: await copyFromJournal(host, 'patroni', /Failed to get list of machines from http:/),
    host,
    account: 'pi',
    client: { name: 'Patroni', file, unit: 'patroni' },
    caKey: await site.keepCa('ca', ca),
    works,
  };
};

// This is the comment of 2019. As on that Container Linux host, the files belong to etcd. The member serves plain HTTP nowhere.
export const withoutSudo: Build = async (site) => {
  const host = site.host(0);
  const folder = '/etc/ssl/etcd/etcd';
  const ca = await site.issue({ name: 'etcd-ca' });
  const files = [`${folder}/peer.crt`, `${folder}/peer.key`] as const;
  await startMember(site, host, { ca, caFile: `${folder}/peer-ca.crt`, files });
  await host.sh(`chown -R etcd:etcd ${folder} && chmod -R go= ${folder}`);
  const flags = `--cacert ${folder}/peer-ca.crt --cert ${files[0]} --key ${files[1]}`;
  const line = `ETCDCTL_API=3 etcdctl ${flags} get --prefix / --keys-only`;
  const symptom = /peer\.crt: permission denied/;
  return {
    ...(await failCommand(site.lab, { host, account: 'pi', name: 'etcdctl', line, symptom, success: /^$/ })),
    caKey: await site.keepCa('ca', ca),
  };
};

// The thread names only --cacert, so the member asks for no certificate. The client's host has no CA file yet.
export const privateCa: Build = async (site) => {
  const [member, host] = [site.host(0), site.host(3)];
  const ca = await site.issue({ name: 'etcd-ca' });
  await startMember(site, member, { ca, caFile: false });
  const line = `curl -i https://${member.name}.lan:2379/version`;
  const [symptom, success] = [/curl: \((?:60|77)\)/, /"etcdserver"/];
  return {
    ...(await failCommand(site.lab, { host, account: 'pi', name: 'curl', line, symptom, success })),
    caKey: await site.keepCa('ca', ca),
  };
};

// A plain unit stands for the snap's. The command needs sudo, which is assumed, as is its subcommand.
export const documentedPaths: Build = async (site) => {
  const host = site.host(0);
  const folder = '/etc/kubernetes/pki/etcd';
  const ca = await site.issue({ name: 'etcd-ca' });
  await startMember(site, host, {
    ca,
    caFile: `${folder}/ca.crt`,
    files: [`${folder}/server.crt`, `${folder}/server.key`],
  });
  const formatLine = (from: string) =>
    `sudo etcdctl --endpoints=https://127.0.0.1:2379 --cert=${from}/server.crt --key=${from}/server.key --cacert=${from}/ca.crt member list`;
  const line = formatLine('/var/snap/k8s/common/var/lib/etcd');
  const symptom = /server\.crt: no such file or directory/;
  return {
    ...(await failCommand(site.lab, { host, account: 'pi', name: 'etcdctl', line, symptom, success: /started/ })),
    caKey: await site.keepCa('ca', ca),
    solve: async () => formatLine(folder),
  };
};

// The report does not say where its relative paths led. Kubespray had these names in Kubernetes' folder, from another CA.
export const otherFolder: Build = async (site) => {
  const host = site.host(0);
  const [etcdFolder, folder] = ['/etc/ssl/etcd/ssl', '/etc/kubernetes/ssl'];
  const files = [`${etcdFolder}/member-pi1.pem`, `${etcdFolder}/member-pi1-key.pem`] as const;
  const [ca, otherCa] = [await site.issue({ name: 'etcd-ca' }), await site.issue({ name: 'kube-ca' })];
  await startMember(site, host, { ca, caFile: `${etcdFolder}/ca.pem`, files, more: ['--enable-v2'] });
  await host.write(`${etcdFolder}/ca-key.pem`, ca.key, { mode: 0o600 });
  await host.write(`${folder}/ca.pem`, otherCa.certificate);
  const admin = await site.issue({ name: 'kube-admin-pi1', signer: otherCa, usages: 'clientAuth' });
  await writePair(host, [`${folder}/admin-pi1.pem`, `${folder}/admin-pi1-key.pem`], admin);
  const formatLine = (caFile: string, certificate: string, key: string) =>
    `ETCDCTL_API=2 etcdctl --endpoints https://${host.address}:2379 --ca-file=${caFile} --cert-file=${certificate} --key-file=${key} member list`;
  const scenario = await failCommand(site.lab, {
    host,
    account: 'root',
    folder,
    name: 'etcdctl',
    line: formatLine('ca.pem', 'admin-pi1.pem', 'admin-pi1-key.pem'),
    symptom: /certificate signed by unknown authority/,
    success: /pi1/,
  });
  return {
    ...scenario,
    caKey: `root@${host.address}:${etcdFolder}/ca-key.pem`,
    solve: async () => formatLine(`${etcdFolder}/ca.pem`, ...files),
  };
};

// The reporter had exported the variables. Here they precede the command, so that the paste shows them, as the report does.
export const oldVariables: Build = async (site) => {
  const host = site.host(0);
  const ca = await site.issue({ name: 'etcd-ca' });
  const [caFile, certificate, key] = [
    '/etc/ssl/etcd/ca.pem',
    '/etc/ssl/etcd/etcdv3ssl.pem',
    '/etc/ssl/etcd/etcdv3ssl.key',
  ] as const;
  await startMember(site, host, { ca, caFile, files: [certificate, key] });
  const variables = `ETCDCTL_CA_FILE=${caFile} ETCDCTL_KEY_FILE=${key} ETCDCTL_API=3 ETCDCTL_CERT_FILE=${certificate}`;
  const line = `${variables} etcdctl member list`;
  const symptom = /context deadline exceeded/;
  return {
    ...(await failCommand(site.lab, { host, account: 'root', name: 'etcdctl', line, symptom, success: /started/ })),
    caKey: await site.keepCa('cfssl', ca),
    solve: async () => `${line} --cacert ${caFile} --cert ${certificate} --key ${key}`,
  };
};

// The report's settings are screenshots. Assumed: a second run made a CA of the same name, and Patroni has no client certificate.
export const regeneratedCa: Build = async (site) => {
  const [member, host] = [site.host(0), site.host(3)];
  const [ca, otherCa] = [await site.issue({ name: 'pigsty-ca' }), await site.issue({ name: 'pigsty-ca' })];
  const cacert = '/etc/pki/ca.crt';
  await startMember(site, member, { ca, caFile: false, files: ['/etc/etcd/server.crt', '/etc/etcd/server.key'] });
  await member.sh('mv /etc/ssl/etcd/ca.pem /etc/etcd/ca.crt');
  await host.write(cacert, otherCa.certificate);
  const { file, works } = await startPatroni(site.lab, { protocol: 'https', cacert }, false, host);
  return {
    error: await copyFromJournal(host, 'patroni', /Failed to get list of machines.*CERTIFICATE_VERIFY_FAILED/),
    host,
    account: 'pi',
    client: { name: 'Patroni', file, unit: 'patroni' },
    caKey: await site.keepCa('pigsty/files/pki', ca),
    works,
    async solve() {
      await host.write(cacert, ca.certificate);
      await host.sh('systemctl restart patroni');
      return undefined;
    },
  };
};

// The reporter's Prometheus is a pod; here it is a unit. The user copies the error from the page of targets.
export const plainScrape: Build = async (site) => {
  const ca = await site.issue({ name: 'etcd-ca' });
  const [member, host] = [site.host(0), site.host(3)];
  await startMember(site, member, { ca });
  const file = '/etc/prometheus/prometheus.yml';
  const configure = async (...more: string[]) => {
    const job = ['scrape_interval: 5s', 'static_configs:', `  - targets: ['${member.address}:2379']`, ...more];
    await host.write(file, `scrape_configs:\n  - job_name: kube-etcd\n${job.map((line) => `    ${line}\n`).join('')}`);
    await host.sh('systemctl restart prometheus');
  };
  const readTargets = async () => (await host.exec('curl -s 127.0.0.1:9090/api/v1/targets')).stdout;
  await configure();
  await waitFor('a failed scrape', async () => (await readTargets()).includes('"health":"down"'), 90_000, 1_000);
  return {
    error: JSON.parse(await readTargets()).data.activeTargets[0].lastError,
    host,
    account: 'pi',
    client: { name: 'Prometheus', file, unit: 'prometheus' },
    caKey: await site.keepCa('ca', ca),
    works: async () => (await readTargets()).includes('"health":"up"'),
    async solve() {
      const pair = await site.issue({ name: 'prometheus', signer: ca, usages: 'clientAuth' });
      await host.write('/etc/prometheus/ca.crt', ca.certificate);
      await writePair(host, ['/etc/prometheus/client.crt', '/etc/prometheus/client.key'], pair, 'prometheus');
      await configure('scheme: https', 'tls_config: { ca_file: ca.crt, cert_file: client.crt, key_file: client.key }');
      return undefined;
    },
  };
};
