/** Reports on standalone clusters whose certificates come from openssl or from a company's CA. */
import type { BrokenCluster, ClientFiles } from './cluster-site.ts';
import {
  CERT_AUTH,
  execStart,
  listTlsFlags,
  listTlsSections,
  opensslCa,
  opensslIssue,
  RESTARTING,
  startUnit,
} from './tools.ts';

const BOTH_USAGES = 'extendedKeyUsage=serverAuth,clientAuth';
const NO_IP_SANS = /cannot validate certificate for .* because it doesn't contain any IP SANs/;

const controlPlaneName = (index: number) => `etcd-controlplane${index + 1}.uat.test`;
const INFRA_FILES: ClientFiles = ['/etc/etcd/certs/ca.crt', '/etc/etcd/certs/etcd.crt', '/etc/etcd/certs/etcd.key'];

// Assumed: openssl, the unit, the certificates' paths, and that the CA is in root's home on the first host.
export const addressesToNames: BrokenCluster = {
  keyFlags: ['--ca-key', 'infra0:/root/etcd-ca/ca.key'],
  version: '3.4',
  hostFiles: () => INFRA_FILES,
  serverName: controlPlaneName,
  symptoms: [NO_IP_SANS],
  async build(site) {
    const name = (index: number) => `infra${index}`;
    await site.addNames((index) => [controlPlaneName(index)]);
    await site.generate('ca', opensslCa(['ca.crt', 'ca.key'], '/CN=etcd-ca'));
    await site.upload(site.lab.host(0), 'ca', 'ca.crt ca.key', '/root/etcd-ca');
    const configure = async (hasAddresses: boolean) => {
      for (const [index, host] of site.hosts.entries()) {
        const dnsName = controlPlaneName(index);
        const sans = `subjectAltName=DNS:${dnsName}${hasAddresses ? `,IP:${host.address},IP:127.0.0.1` : ''}`;
        const issue = opensslIssue(
          ['etcd.crt', 'etcd.key'],
          `/CN=${dnsName}`,
          ['ca.crt', 'ca.key'],
          [sans, BOTH_USAGES],
        );
        await site.generate('ca', issue);
        await site.upload(host, 'ca', 'ca.crt etcd.crt etcd.key', '/etc/etcd/certs');
        const advertised = hasAddresses ? host.address : dnsName;
        const lines = [
          `name: '${name(index)}'`,
          `data-dir: /home/${name(index)}/`,
          `listen-peer-urls: https://${host.address}:2380`,
          `listen-client-urls: https://127.0.0.1:2379,https://${host.address}:2379`,
          `initial-advertise-peer-urls: https://${advertised}:2380`,
          `advertise-client-urls: https://${advertised}:2379`,
          `initial-cluster: ${site.formatCluster(name, hasAddresses ? undefined : controlPlaneName)}`,
          ...listTlsSections(...INFRA_FILES),
        ];
        await host.write('/etc/etcd/etcd.conf.yml', `${lines.join('\n')}\n`);
      }
      const command = 'ExecStart=/usr/local/bin/etcd --config-file /etc/etcd/etcd.conf.yml';
      await site.onEachHost((host) => startUnit(host, ['Type=notify', command, ...RESTARTING]));
    };
    await configure(true);
    await site.storeKey();
    // One at a time: a leader that stops together with its successor waits for a timeout.
    for (const host of site.hosts) await host.sh('systemctl stop etcd');
    await configure(false);
  },
};

const machineName = (index: number) => `machine0${index + 1}`;
const machineFqdn = (index: number) => `${machineName(index)}.mydomain.test`;
const listMachineFiles = (index: number): ClientFiles => [
  '/opt/my/certs/RootCA_2026.crt',
  `/opt/my/certs/${machineFqdn(index)}.pem`,
  `/opt/my/certs/${machineFqdn(index)}.key`,
];

// The unit names no peer CA. Inferred: the short names come from --initial-cluster, and the root's key is out of reach.
// The listen URLs have addresses, as etcd requires since 3.2.
export const shortPeerNames: BrokenCluster = {
  keyFlags: ['--new-ca', 'etcd-ca'],
  version: '3.4',
  hostFiles: listMachineFiles,
  serverName: machineFqdn,
  symptoms: [/certificate is valid for machine02\.mydomain\.test, not machine02/],
  async build(site) {
    await site.addNames((index) => [machineFqdn(index), machineName(index)]);
    await site.generate('company', opensslCa(['RootCA_2026.crt', 'root.key'], '/O=My Domain/CN=Root CA'));
    for (const [index, host] of site.hosts.entries()) {
      const name = machineFqdn(index);
      const extensions = [`subjectAltName=DNS:${name}`, BOTH_USAGES];
      const issue = opensslIssue(
        [`${name}.pem`, `${name}.key`],
        `/CN=${name}`,
        ['RootCA_2026.crt', 'root.key'],
        extensions,
      );
      await site.generate('company', issue);
      await site.upload(host, 'company', `RootCA_2026.crt ${name}.pem ${name}.key`, '/opt/my/certs');
    }
    await site.generate('company', 'rm root.key');
    await site.onEachHost(async (host, index) => {
      await host.sh('mv /usr/local/bin/etcd* /usr/bin');
      const command = execStart(`/usr/bin/etcd --name ${machineFqdn(index)}`, [
        ...listTlsFlags(...listMachineFiles(index)).filter((flag) => !flag.startsWith('--peer-trusted')),
        `--initial-advertise-peer-urls https://${machineFqdn(index)}:2380`,
        `--listen-peer-urls https://${host.address}:2380`,
        `--listen-client-urls https://${host.address}:2379,http://127.0.0.1:2379`,
        `--advertise-client-urls https://${machineFqdn(index)}:2379`,
        `--initial-cluster ${site.formatCluster(machineFqdn, machineName)}`,
        '--data-dir=/var/lib/etcd',
      ]);
      await startUnit(host, [command, ...RESTARTING]);
    });
  },
};

// This is the state after the reporter deleted the data directories.
// Assumed: one pair for all members and etcdctl, made on the controller, and the cluster state "new".
export const noAddresses: BrokenCluster = {
  version: '3.4',
  controllerFiles: ['certs/CA.pem', 'certs/etcd.pem', 'certs/etcd.key'],
  symptoms: [NO_IP_SANS, /remote error: tls: bad certificate/],
  async build(site) {
    await site.generate(
      'certs',
      opensslCa(['CA.pem', 'CA.key'], '/CN=myhost.test'),
      opensslIssue(['etcd.pem', 'etcd.key'], '/CN=etcd', ['CA.pem', 'CA.key'], ['basicConstraints=CA:FALSE']),
    );
    const name = (index: number) => `etcd${index}`;
    await site.onEachHost(async (host, index) => {
      await site.upload(host, 'certs', 'CA.pem etcd.pem etcd.key', '/etc/ssl/etcd');
      const command = execStart('/usr/local/bin/etcd', [
        `--name ${name(index)}`,
        '--data-dir /var/lib/etcd',
        '--listen-peer-urls https://0.0.0.0:2380',
        '--listen-client-urls https://0.0.0.0:2379',
        `--advertise-client-urls https://${host.address}:2379,https://${host.address}:4001`,
        `--initial-advertise-peer-urls https://${host.address}:2380`,
        `--initial-cluster ${site.formatCluster(name)}`,
        '--heartbeat-interval 1000',
        '--election-timeout 5000',
        ...CERT_AUTH,
        ...listTlsFlags('/etc/ssl/etcd/CA.pem', '/etc/ssl/etcd/etcd.pem', '/etc/ssl/etcd/etcd.key'),
      ]);
      await startUnit(host, ['User=root', 'Type=notify', command, 'Restart=always', 'RestartSec=10s']);
    });
  },
};
