/** Reports on standalone clusters with certificates from cfssl. */
import type { BrokenCluster } from './cluster-site.ts';
import {
  CLIENT,
  cfsslCa,
  cfsslConfig,
  cfsslIssue,
  listTlsSections,
  PEER,
  RESTARTING,
  SERVER,
  startUnit,
} from './tools.ts';

// CentOS's package with the CoreOS guide. Assumed: the guide's folder, with the CA key, is on the controller.
export const wildcardPeer: BrokenCluster = {
  version: '3.4',
  controllerFiles: ['cfssl/ca.pem', 'cfssl/client.pem', 'cfssl/client-key.pem'],
  symptoms: [/rejected connection.*remote error: tls: bad certificate/],
  async build(site) {
    const name = (index: number) => `kube-etcd-0${index + 1}`;
    await site.addNames((index) => [`${name(index)}.mydomain.test`]);
    const hosts = ['127.0.0.1', ...site.hosts.map(({ address }) => address)];
    await site.generate(
      'cfssl',
      cfsslConfig({ default: PEER, server: SERVER, client: CLIENT, peer: PEER }),
      cfsslCa({ CN: 'My own CA' }),
      cfsslIssue('server', 'server', { CN: 'server', hosts }),
      cfsslIssue('client', 'client', { CN: 'client', hosts: [''] }),
      // The reporter's command names no profile, so the default one must have had usages.
      cfsslIssue('peer', '', { CN: 'peer', hosts: ['*.mydomain.test'] }),
    );
    await site.onEachHost(async (host, index) => {
      await host.sh('useradd --system etcd && install -d -o etcd -g etcd /var/lib/etcd');
      const files = 'ca.pem server.pem server-key.pem peer.pem peer-key.pem';
      await site.upload(host, 'cfssl', files, '/etc/etcd/tls', 'etcd:etcd');
      const variables = {
        NAME: name(index),
        DATA_DIR: '/var/lib/etcd/default.etcd',
        LISTEN_PEER_URLS: `https://${host.address}:2380`,
        LISTEN_CLIENT_URLS: `https://${host.address}:2379,https://127.0.0.1:2379`,
        INITIAL_ADVERTISE_PEER_URLS: `https://${host.address}:2380`,
        ADVERTISE_CLIENT_URLS: `https://${host.address}:2379`,
        INITIAL_CLUSTER: site.formatCluster(name),
        CERT_FILE: '/etc/etcd/tls/server.pem',
        KEY_FILE: '/etc/etcd/tls/server-key.pem',
        CLIENT_CERT_AUTH: 'true',
        TRUSTED_CA_FILE: '/etc/etcd/tls/ca.pem',
        PEER_CERT_FILE: '/etc/etcd/tls/peer.pem',
        PEER_KEY_FILE: '/etc/etcd/tls/peer-key.pem',
        PEER_CLIENT_CERT_AUTH: 'true',
        PEER_TRUSTED_CA_FILE: '/etc/etcd/tls/ca.pem',
        PEER_AUTO_TLS: 'false',
      };
      const lines = Object.entries(variables).map(([key, value]) => `ETCD_${key}="${value}"\n`);
      await host.write('/etc/etcd/etcd.conf', lines.join(''));
      await host.sh('mv /usr/local/bin/etcd* /usr/bin');
      const service = [
        'Type=notify',
        'User=etcd',
        'WorkingDirectory=/var/lib/etcd/',
        'EnvironmentFile=-/etc/etcd/etcd.conf',
        // The package starts etcd through a shell.
        'ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd"',
        'Restart=on-failure',
      ];
      await startUnit(host, service, '/usr/lib/systemd/system');
    });
  },
};

// The report explains etcd-io/etcd#11736.
// Assumed: the folder, and that the certificate files include the intermediate.
export const restrictedIntermediate: BrokenCluster = {
  version: '3.5',
  members: 1,
  hostFiles: () => ['/home/pi/tls/root.pem', '/home/pi/tls/client.pem', '/home/pi/tls/client-key.pem'],
  serverName: () => 'localhost',
  logCommand: 'cat /home/pi/tls/nohup.out',
  symptoms: [/certificate specifies an incompatible key usage/],
  async build(site) {
    const usages = ['cert sign', 'crl sign', 'ocsp signing'];
    // Debian's cfssl has the older of the two spellings.
    const intermediate = { expiry: '43800h', usages, is_ca: true, ca_constraint: { is_ca: true } };
    await site.generate(
      'tls',
      cfsslConfig({ p2p: PEER }, { intermediate }),
      cfsslCa({ CN: 'root' }, 'root'),
      cfsslIssue('intermediate', 'intermediate', { CN: 'intermediate' }, 'root'),
      'openssl x509 -in intermediate.pem -noout -ext basicConstraints | grep CA:TRUE',
      cfsslIssue('server', 'p2p', { CN: 'server', hosts: ['localhost', '127.0.0.1'] }, 'intermediate'),
      cfsslIssue('client', 'p2p', { CN: 'client' }, 'intermediate'),
      'tee -a server.pem client.pem <intermediate.pem',
    );
    const host = site.lab.host(0);
    await host.sh('install -d -o pi -g pi /home/pi/tls');
    for (const stem of ['root', 'intermediate', 'server', 'client'])
      await site.upload(host, 'tls', `${stem}.pem ${stem}-key.pem`, '/home/pi/tls', 'pi:pi');
    const flags = [
      '--client-cert-auth --trusted-ca-file root.pem --cert-file server.pem --key-file server-key.pem',
      '--listen-client-urls https://localhost:2379 --advertise-client-urls https://localhost:2379',
    ];
    await site.controller.ssh(host, 'pi', `cd tls; nohup etcd ${flags.join(' ')} >nohup.out 2>&1 </dev/null &`);
  },
};

// The reporter's reproduction with cfssl, not Vault. Assumed: the hosts' paths, and that both CAs are on the controller.
export const halfwayToNewCa: BrokenCluster = {
  version: '3.5',
  controllerFiles: ['pki/bundle.pem', 'pki/client.pem', 'pki/client-key.pem'],
  symptoms: [/cannot validate certificate for .* because it doesn't contain any IP SANs/],
  async build(site) {
    const name = (index: number) => `etcd-${index + 1}`;
    const dnsName = (index: number) => `${name(index)}.corp.test`;
    await site.addNames((index) => [dnsName(index)]);
    await site.generate(
      'pki',
      cfsslConfig({ kubernetes: PEER }),
      cfsslCa({ CN: 'Old root' }, 'old-ca'),
      cfsslCa({ CN: 'New root' }),
      cfsslIssue('client', 'kubernetes', { CN: 'client' }, 'old-ca'),
      'cat old-ca.pem ca.pem >bundle.pem',
    );
    for (const [index, host] of site.hosts.entries()) {
      const hosts = [dnsName(index), host.address];
      await site.generate('pki', cfsslIssue('etcd', 'kubernetes', { CN: 'etcd', hosts }, 'old-ca'));
      await host.sh('useradd --system etcd && install -d -m 700 -o etcd /var/lib/etcd');
      await site.upload(host, 'pki', 'bundle.pem etcd.pem etcd-key.pem', '/etc/etcd/pki', 'etcd:etcd');
    }
    await site.onEachHost(async (host, index) => {
      const lines = [
        `name: ${name(index)}`,
        'data-dir: /var/lib/etcd',
        `listen-peer-urls: https://${host.address}:2380`,
        `listen-client-urls: https://${host.address}:2379`,
        `initial-advertise-peer-urls: https://${host.address}:2380`,
        `advertise-client-urls: https://${host.address}:2379`,
        `initial-cluster: ${site.formatCluster(name)}`,
        ...listTlsSections('/etc/etcd/pki/bundle.pem', '/etc/etcd/pki/etcd.pem', '/etc/etcd/pki/etcd-key.pem'),
      ];
      await host.write('/etc/etcd/etcd.yaml', `${lines.join('\n')}\n`);
      const command = 'ExecStart=/usr/local/bin/etcd --config-file /etc/etcd/etcd.yaml';
      await startUnit(host, ['Type=notify', 'User=etcd', command, ...RESTARTING]);
    });
    await site.storeKey();
    const renewal = cfsslIssue('etcd', 'kubernetes', { CN: 'etcd', hosts: [dnsName(0)] });
    await site.generate('pki', renewal, 'mv ca-key.pem ca_key.pem');
    await site.upload(site.lab.host(0), 'pki', 'etcd.pem etcd-key.pem', '/etc/etcd/pki', 'etcd:etcd');
    await site.lab.host(0).sh('systemctl stop etcd && systemctl start --no-block etcd');
  },
};
