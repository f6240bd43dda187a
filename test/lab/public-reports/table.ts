/** Public reports of TLS failures, one in each row. README.md says how each set was chosen. */
import { hasKubelet } from '../kubelet.ts';
import * as cfssl from './cfssl.ts';
import * as clients from './clients.ts';
import * as connections from './connections.ts';
import * as containers from './containers.ts';
import * as guides from './kubernetes-guides.ts';
import * as members from './members.ts';
import * as openssl from './openssl.ts';
import * as programs from './programs.ts';
import {
  DOCKER_HOST,
  fixCluster,
  fixProgram,
  pasteInApp,
  pasteInTerminal,
  RECENT_HOSTS,
  type Replay,
  runPrintedSteps,
} from './replays.ts';

interface Report {
  /** The issue or pull request on GitHub. */
  source?: string;
  title: string;
  replay: Replay;
  /** Why the doctor does not get this program to work. The test fails once it does. */
  knownLimit?: string;
  isSkipped?: boolean;
}

export const REPORT_SETS: Record<string, Report[]> = {
  'set 1': [
    {
      title: 'the peers have TLS files, but still use http',
      replay: runPrintedSteps('flags', 'tls-off-despite-files', { faults: [['peers still on http', 'peer']] }),
    },
    {
      title: 'the shared certificate lacks its intermediate',
      replay: runPrintedSteps('flags', 'intermediate-missing', {
        faults: [['no intermediate', 'server']],
        isShared: true,
      }),
    },
    {
      title: 'one peer has a new CA of the same name',
      replay: runPrintedSteps('flags', 'ca-same-name-other-key', { faults: [['new CA of the same name', 'peer', 0]] }),
    },
    {
      title: 'the peers have a wildcard certificate',
      replay: runPrintedSteps('flags', 'peer-source-not-in-san', { faults: [['wildcard', 'peer']], caKey: 'hidden' }),
    },
    {
      title: 'the YAML file names no peer CA',
      replay: runPrintedSteps('yaml', 'wrong-ca', { faults: [['no peer CA', 'peer']] }),
    },
    {
      title: 'the peer files are in a closed folder',
      replay: runPrintedSteps('yaml', 'file-unreadable', { faults: [['closed folder', 'peer']] }),
    },
    {
      title: 'one server key is in a home folder',
      replay: runPrintedSteps('yaml', 'file-unreadable', { faults: [['key in a home folder', 'server', 1]] }),
    },
    {
      title: 'the peers moved to https without a member update',
      replay: runPrintedSteps('variables', 'peer-http-https-mix', {
        faults: [['https without member update', 'peer']],
        hasNoClient: true,
      }),
    },
    {
      title: 'one peer certificate has a wrong address',
      replay: runPrintedSteps('variables', 'peer-san-missing', {
        faults: [['wrong address', 'peer', 2]],
        isShared: true,
        caKey: 'client',
      }),
    },
    {
      title: 'the peer CA has expired',
      replay: runPrintedSteps('variables', 'ca-expired', { faults: [['expired CA', 'peer']], hasNoClient: true }),
    },
    {
      title: 'kubeadm’s certificates have expired',
      replay: runPrintedSteps('kubeadm', 'certificate-expired', {
        faults: [
          ['expired', 'peer'],
          ['expired', 'server'],
        ],
        caKey: 'hosts',
      }),
    },
    {
      title: 'kubeadm’s members trust another CA file',
      replay: runPrintedSteps('kubeadm', 'wrong-ca', { faults: [['other CA file', 'server']] }),
    },
  ],
  'set 2': [
    {
      source: 'opsnull/follow-me-install-kubernetes-cluster#352',
      title: "the shared certificate has the guide's sample addresses",
      replay: fixCluster(guides.sampleAddresses),
    },
    {
      source: 'etcd-io/etcd#15917',
      title: 'certificates and settings moved to DNS names, and the member list kept the addresses',
      replay: fixCluster(openssl.addressesToNames),
    },
    {
      source: 'etcd-io/etcd#9276',
      title: 'the peer certificate has a wildcard name, and the peer URLs have addresses',
      replay: fixCluster(cfssl.wildcardPeer),
    },
    {
      source: 'etcd-io/etcd#7544',
      title: "the peers use short names, and the company's certificates have full ones",
      replay: fixCluster(openssl.shortPeerNames),
    },
    {
      source: 'etcd-io/etcd#10128',
      title: 'an openssl certificate without addresses serves all members',
      replay: fixCluster(openssl.noAddresses),
    },
    {
      source: 'opsnull/follow-me-install-kubernetes-cluster#176',
      title: 'one member is certified for loopback only, and another made its own CA',
      replay: fixCluster(guides.emptyVariableAndSecondCa),
    },
    {
      source: 'kelseyhightower/kubernetes-the-hard-way#647',
      title: 'all files were made again, and the members were not restarted',
      replay: fixCluster(guides.staleCa),
    },
    {
      source: 'etcd-io/etcd#16802',
      title: 'the intermediate CA has the usage "ocsp signing", and etcd was started in a shell',
      replay: fixCluster(cfssl.restrictedIntermediate),
      knownLimit: 'The doctor does not find this fault.',
    },
    {
      source: 'etcd-io/etcd#19691',
      title: 'during a move to a new CA, one member got a certificate without its address',
      replay: fixCluster(cfssl.halfwayToNewCa),
    },
    {
      source: 'etcd-io/etcd#15949',
      title: 'kubeadm renewed one node, and its files were copied to the others',
      replay: fixCluster(guides.renewedAndCopied),
      isSkipped: !hasKubelet,
    },
  ],
  'set 3': [
    {
      source: 'patroni/patroni#2558',
      title: 'a misspelled variable leaves Patroni without its certificate',
      replay: fixProgram(programs.misspelledVariable),
    },
    {
      source: 'patroni/patroni#384',
      title: 'Patroni trusts the system’s CAs',
      replay: fixProgram(programs.systemCas),
    },
    {
      source: 'patroni/patroni#1009',
      title: 'Patroni cannot read its key',
      replay: fixProgram(programs.closedKey),
    },
    {
      source: 'labring/sealos#2413',
      title: 'the API server’s client certificate has expired',
      replay: fixProgram(programs.expiredClient),
    },
    {
      source: 'Praqma/LearnKubernetes#13',
      title: 'the API server has only a CA file',
      replay: fixProgram(programs.onlyCaFile),
    },
    {
      source: 'kubernetes/kubernetes#122639',
      title: 'the API server fails, because etcd’s certificate has expired',
      replay: fixProgram(programs.expiredServer),
    },
    {
      source: 'voxpupuli/puppet-k8s#132',
      title: 'the server certificate lacks clientAuth',
      replay: fixProgram(programs.noClientAuth),
    },
    {
      source: 'etcd-io/etcd#5272',
      title: 'etcd cannot enter the folder of its certificates',
      replay: fixProgram(programs.closedFolder),
    },
    {
      source: 'etcd-io/etcd#12930',
      title: 'only root can read the files, and the CA’s own pair is the server’s',
      replay: fixProgram(programs.caAsServer),
    },
    {
      source: 'etcd-io/etcd#11765',
      title: 'the TLS settings of a YAML file are not in their sections',
      replay: fixProgram(programs.flatYaml),
      knownLimit: 'The doctor names the fault, but has no repair for it.',
    },
  ],
  'set 4': [
    {
      source: 'kelseyhightower/kubernetes-the-hard-way#570',
      title: 'one address is not in the shared certificate',
      replay: pasteInTerminal(members.shiftedAddresses),
    },
    {
      source: 'etcd-io/etcd#6018',
      title: 'the peer certificates lack clientAuth',
      replay: pasteInTerminal(members.serverProfile),
    },
    {
      source: 'opsnull/follow-me-install-kubernetes-cluster#82',
      title: 'one member has another CA of the same name',
      replay: pasteInTerminal(members.secondCa),
    },
    {
      source: 'etcd-io/etcd#6200',
      title: 'the key is on the curve secp256k1 (inferred)',
      replay: pasteInTerminal(members.unsupportedCurve),
    },
    {
      source: 'etcd-io/etcd#6327',
      title: 'etcd may not read its CA file (inferred)',
      replay: pasteInTerminal(members.closedCaFile),
    },
    {
      source: 'opsnull/follow-me-install-kubernetes-cluster#100',
      title: 'etcdctl has no files',
      replay: pasteInTerminal(clients.noFiles),
    },
    {
      source: 'etcd-io/etcd#7654',
      title: 'curl does not trust the certificate from --auto-tls',
      replay: pasteInTerminal(clients.autoTls),
      knownLimit: 'No repair replaces or hands out a certificate from --auto-tls.',
    },
    {
      source: 'David-VTUK/CKA-StudyGuide#37',
      title: 'etcdctl has the server’s certificate with the CA’s key',
      replay: pasteInTerminal(clients.keyOfCa),
      isSkipped: !hasKubelet,
    },
    {
      source: 'prometheus/prometheus#6015',
      title: 'Prometheus may not read its files (inferred)',
      replay: pasteInTerminal(clients.closedFiles),
    },
    {
      source: 'etcd-io/etcd#5863',
      title: 'curl has no client certificate',
      replay: pasteInTerminal(clients.onlyCaFile),
    },
  ],
  'set 5': [
    {
      source: 'etcd-io/etcd#12887',
      title: 'the peer section has the names of the flags',
      replay: pasteInTerminal(members.prefixedKeys),
      knownLimit: 'Without a CA certificate, no plan renames the keys. The doctor names both edits, but only in prose.',
    },
    {
      source: 'etcd-io/etcd#2499',
      title: 'the members have no CA file for their peers',
      replay: pasteInTerminal(members.noPeerCa),
    },
    {
      source: 'etcd-io/etcd#971',
      title: 'the shared certificate is valid only for loopback',
      replay: pasteInApp(members.loopbackOnly),
    },
    {
      source: 'jplana/python-etcd#234',
      title: 'a Python script dials an address that the certificate lacks (inferred)',
      replay: pasteInApp(members.noAddress),
    },
    {
      source: 'etcd-io/etcd#9619',
      title: 'etcdctl has a certificate and a key, but no CA file',
      replay: pasteInTerminal(clients.noCaFlag),
    },
    {
      source: 'kragniz/python-etcd3#1610',
      title: 'a Python script swaps the CA file and the certificate (inferred)',
      replay: pasteInTerminal(clients.swappedFiles),
      isSkipped: clients.PYTHON_PACKAGES === undefined,
    },
    {
      source: 'etcd-io/etcd#10642',
      title: 'a snapshot command has its endpoint in a variable, and no files',
      replay: pasteInTerminal(clients.snapshotWithoutFiles),
    },
    {
      source: 'patroni/patroni#2023',
      title: 'Patroni has its files, but uses HTTP (inferred)',
      replay: pasteInApp(clients.noProtocol),
    },
    {
      source: 'etcd-io/etcd#8793',
      title: 'etcdctl may not read the member’s files',
      replay: pasteInApp(clients.withoutSudo),
    },
    {
      source: 'apache/apisix#4333',
      title: 'curl does not know the private CA',
      replay: pasteInApp(clients.privateCa),
    },
  ],
  'set 6': [
    {
      source: 'kubernetes-retired/etcdadm#379',
      title: 'every certificate but the CA’s has expired',
      replay: pasteInApp(members.allExpired, RECENT_HOSTS),
    },
    {
      source: 'kubernetes/kubeadm#3299',
      title: 'DHCP gave a kubeadm node another address',
      replay: pasteInTerminal(members.newLease, RECENT_HOSTS),
      knownLimit: 'The doctor names the fault, but gives its fix only in prose.',
      isSkipped: !hasKubelet,
    },
    {
      source: 'etcd-io/etcd#12449',
      title: 'a container’s variables include their quotation marks (inferred)',
      replay: pasteInApp(containers.quotedPaths, DOCKER_HOST),
    },
    {
      source: 'etcd-io/etcd#8667',
      title: 'etcd listens on its container’s loopback (inferred)',
      replay: pasteInTerminal(containers.innerLoopback, DOCKER_HOST),
      knownLimit: 'The data is in no volume, so the doctor prints no command that recreates the container.',
    },
    {
      source: 'canonical/k8s-snap#2145',
      title: 'etcdctl has documented paths that do not exist',
      replay: pasteInApp(clients.documentedPaths, RECENT_HOSTS),
    },
    {
      source: 'kubernetes-sigs/kubespray#3514',
      title: 'etcdctl has relative paths to the files of another CA',
      replay: pasteInTerminal(clients.otherFolder),
    },
    {
      source: 'etcd-io/etcd#6915',
      title: 'etcdctl’s variables have the names of the v2 API',
      replay: pasteInApp(clients.oldVariables),
    },
    {
      source: 'bitnami/containers#70554',
      title: 'a health check in a container has no CA file',
      replay: pasteInTerminal(containers.healthCheck, DOCKER_HOST),
    },
    {
      source: 'pgsty/pigsty#261',
      title: 'Patroni’s CA file differs from etcd’s',
      replay: pasteInApp(clients.regeneratedCa, RECENT_HOSTS),
    },
    {
      source: 'helm/charts#13605',
      title: 'Prometheus scrapes the TLS port over HTTP (inferred)',
      replay: pasteInTerminal(clients.plainScrape),
    },
  ],
  'set 7': [
    {
      source: 'etcd-io/etcd#13925',
      title: 'a Compose file lists the variables for automatic TLS without values (inferred)',
      replay: pasteInApp(containers.variablesWithoutValues, DOCKER_HOST),
    },
    {
      source: 'etcd-io/etcd#8405',
      title: 'etcd in a container listens on its host’s address',
      replay: pasteInTerminal(containers.hostAddressInContainer, DOCKER_HOST),
    },
    {
      source: 'rancher-archives/rke#565',
      title: 'etcdctl has no files under docker exec',
      replay: pasteInApp(containers.bareExec, DOCKER_HOST),
    },
    {
      source: 'rustyx/etcdv3-browser#15',
      title: 'a second container dials an etcd that has its default listener',
      replay: pasteInTerminal(containers.secondContainer, DOCKER_HOST),
      knownLimit: 'The data is in no volume, so the doctor prints no command that recreates the container.',
    },
    {
      source: 'etcd-io/etcd#7367',
      title: 'etcdctl’s endpoint for a container has no port (inferred)',
      replay: pasteInApp(containers.endpointWithoutPort, DOCKER_HOST),
    },
    {
      source: 'coreos/tectonic-forum#216',
      title: 'the certificate lacks the advertised address',
      replay: pasteInTerminal(connections.advertisedAddress),
    },
    {
      source: 'patroni/patroni#1939',
      title: 'a configuration file leaves the gateway off, which Patroni needs',
      replay: pasteInApp(connections.noGateway),
    },
    {
      source: 'etcd-io/etcd#10944',
      title: 'curl expects its certificate to name the user',
      replay: pasteInTerminal(connections.nameThroughGateway),
    },
    {
      source: 'coreos/bugs#1028',
      title: 'etcdctl uses HTTP on a Kubernetes node’s TLS port',
      replay: pasteInApp(connections.plainEndpoint),
      isSkipped: !hasKubelet,
    },
    {
      source: 'etcd-io/etcd#12146',
      title: 'etcdctl on another host dials an etcd that has its default listener',
      replay: pasteInTerminal(connections.defaultListener),
      knownLimit: 'No repair opens a port that asks for no client certificate. The doctor names the flags.',
    },
  ],
};
