/** The README beside the requests, for the user and for the operator of the CA. Pure. */
import type { LeafSpec } from '../../pki/types.ts';
import type { RequestRecord } from '../../plan/controller-state.ts';

/** `pi1-server.csr`; of clients on this machine `client@root.csr`, which cannot be a member's name. */
export const getRequestFile = ({ id, host, commonName }: Pick<LeafSpec, 'id' | 'host' | 'commonName'>): string =>
  `${host === undefined ? `client@${commonName}` : `${host}-${id.slice(id.lastIndexOf('/') + 1)}`}.csr`;

/** What to run when the certificates are here. @param profileArg quoted */
export const getResumeCommand = (records: readonly RequestRecord[], profileArg: string): string =>
  records.find(({ command }) => command !== undefined)?.command ?? `etcd-wizard replay ${profileArg}`;

/** What a certificate for a role must be good for, by openssl's names. */
export const getUsages = ({ role }: Pick<LeafSpec, 'role'>): string[] =>
  role === 'client' ? ['clientAuth'] : ['serverAuth', 'clientAuth'];

const USAGE_WORDS: Readonly<Record<string, string>> = {
  serverAuth: 'server authentication',
  clientAuth: 'client authentication',
};

/**
 * Plain ASCII: it is read on other machines, by other people, in whatever editor they have.
 * @param called the profile argument, quoted
 */
export function renderRequestsReadme(cluster: string, called: string, records: readonly RequestRecord[]): string {
  const days = Math.max(...records.map(({ spec }) => spec.validityDays));
  return `${[
    `Certificate requests of the etcd cluster ${cluster}`,
    '',
    `Each of the ${records.length} .csr files here asks for one certificate. The private keys are not here and are not needed:`,
    'each waits on the machine that will use it.',
    '',
    'What is asked for',
    '=================',
    ...records.flatMap(({ spec }) => ['', ...requestLines(spec)]),
    '',
    'What must be in each certificate',
    '================================',
    '  - the names and addresses of its request, as subject alternative names: etcd reads no others;',
    '  - the extended key usages of its request. Servers and peers need BOTH, server and client authentication:',
    '    members dial each other with the certificate that they serve with;',
    `  - a validity of up to ${days} days. Shorter is taken, too; it is renewed the same way.`,
    '',
    'Three ways to sign',
    '==================',
    '',
    ...openssl(days),
    '',
    ...step(days),
    '',
    ...operator(days),
    '',
    'What comes back',
    '===============',
    '  Put it into this folder, under any name: PEM, DER, PKCS#7 or one bundle of all, with or without the chain. Each',
    '  certificate is told apart by its key. Then run again:',
    '',
    `    ${getResumeCommand(records, called)}`,
    '',
    '  or, from elsewhere:',
    '',
    `    etcd-wizard certs import ${called} FILE...`,
    '',
    '  Never send a private key along: whoever made one made it for nothing.',
  ].join('\n')}\n`;
}

function requestLines(spec: LeafSpec): string[] {
  const { host, role, commonName, organization, anonymous, ipAddresses, dnsNames, keyAlgorithm } = spec;
  const words = {
    server: `the clients' port of the member ${host}`,
    peer: `the peers' port of the member ${host}`,
    client: `the member ${host} as a client (etcdctl there)`,
  }[role];
  return [
    getRequestFile(spec),
    `  for        ${host === undefined ? `the client ${commonName}` : words}`,
    `  subject    ${[...(organization ? [`O=${organization}`] : []), `${anonymous ? 'O' : 'CN'}=${commonName}`].join(', ')}`,
    ...(dnsNames.length > 0 ? [`  names      ${dnsNames.join(', ')}`] : []),
    ...(ipAddresses.length > 0 ? [`  addresses  ${ipAddresses.join(', ')}`] : []),
    `  usages     ${getUsages(spec)
      .map((usage) => USAGE_WORDS[usage])
      .join(' and ')}`,
    `  key        ${keyAlgorithm}`,
  ];
}

/** `-copy_extensions` came with OpenSSL 3.0; older versions need an extension file. */
const openssl = (days: number): string[] => [
  'With openssl 3, where certificate and key of the CA are (CA.pem, CA-KEY.pem):',
  '',
  '    for csr in *.csr; do',
  '      openssl x509 -req -in "$csr" -CA CA.pem -CAkey CA-KEY.pem -CAcreateserial \\',
  `        -days ${days} -copy_extensions copy -out "\${csr%.csr}.pem"`,
  '    done',
  '',
  'With openssl 1.1, which copies nothing by itself: the extensions are read from the request.',
  '',
  '    for csr in *.csr; do',
  '      text=$(openssl req -in "$csr" -noout -text -nameopt utf8)',
  "      san=$(printf '%s\\n' \"$text\" | sed -n '/Subject Alternative Name/{n;s/IP Address:/IP:/g;s/^ *//;p;}')",
  "      eku=clientAuth; case $text in *'Web Server Authentication'*) eku=serverAuth,clientAuth ;; esac",
  '      {',
  '        echo "basicConstraints=critical,CA:FALSE"',
  '        echo "keyUsage=critical,digitalSignature,keyEncipherment"',
  '        echo "extendedKeyUsage=$eku"',
  '        [ -z "$san" ] || echo "subjectAltName=$san"',
  '      } | openssl x509 -req -in "$csr" -CA CA.pem -CAkey CA-KEY.pem -CAcreateserial \\',
  `        -days ${days} -sha256 -extfile /dev/stdin -out "\${csr%.csr}.pem"`,
  '    done',
];

/** @see step certificate sign: the profile `csr` keeps names and usages of the request; without a duration it signs for a day. */
const step = (days: number): string[] => [
  'With step (smallstep):',
  '',
  '    for csr in *.csr; do',
  `      step certificate sign --profile csr --not-after ${days * 24}h "$csr" CA.pem CA-KEY.pem >"\${csr%.csr}.pem"`,
  '    done',
];

const operator = (days: number): string[] => [
  'By a desk (a corporate CA, Active Directory Certificate Services): send the .csr files and this text. The template must',
  `  - have both application policies, server authentication and client authentication, and ${days} days or less;`,
  '  - take subject and alternative names from the request ("Supply in the request"), IP addresses among them.',
  'For AD CS, where the template is called ETCD:',
  '',
  '    certreq -submit -attrib "CertificateTemplate:ETCD" pi1-server.csr pi1-server.cer',
];
