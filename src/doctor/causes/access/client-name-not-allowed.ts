import { t } from '../../../base/language.ts';
import { isValidForHost } from '../../../pki/hostname.ts';
import { findSetting, formatSetting, splitList } from '../../queries.ts';
import type { Cause, Pattern } from '../types.ts';
import { forEachCaller } from './shared.ts';

/** etcd would treat the proxy's common name as the user of all its clients. */
const NAMED_PROXY: Pattern = {
  match: /cert has non empty Common Name \((?<name>[^)]{1,200})\)/,
  blames: 'nobody',
  title: t`The certificate of etcd’s grpc-proxy has a common name (CN), and must have none`,
  instructions: t`Issue a client certificate without a CN for --cert of the grpc-proxy, with names of hosts only. etcd takes the CN of a certificate ("{name}") for its user, and all clients of the proxy would be that user.`,
  commands: ['openssl x509 -in {file} -noout -subject -ext subjectAltName'],
};

const detectNameNotAllowed = forEachCaller(({ acceptor, port, leaf }) =>
  ['hostname', 'cn'].flatMap((kind) => {
    const setting = findSetting(acceptor, `${port}-cert-allowed-${kind}`);
    // A list since 3.5.14 and 3.6, a single value before. No value contains a comma.
    const allowed = splitList(setting?.value ?? '');
    const fits = (each: string) => (kind === 'cn' ? leaf.commonName === each : isValidForHost(leaf, each));
    if (setting === undefined || allowed.length === 0 || allowed.some(fits)) return [];
    const has =
      kind === 'cn'
        ? t`has the common name "${leaf.commonName ?? ''}"`
        : t`names ${[...leaf.dnsNames, ...leaf.ipAddresses].join(', ') || t`no host`}`;
    return t`${has}; ${acceptor.name} accepts only ${formatSetting(setting)}`;
  }),
);

export const clientNameNotAllowed: Cause = {
  id: 'client-name-not-allowed',
  family: 'access',
  title: t`The certificate is valid, but etcd does not accept its name`,
  explanation: t`--client-cert-allowed-hostname, --peer-cert-allowed-cn and --peer-cert-allowed-hostname limit which certificate names etcd accepts. The presented certificate has another name. etcd’s gateway presents the server certificate, so it can be refused as well.`,
  patterns: [
    NAMED_PROXY,
    {
      match:
        /client certificate authentication failed|cert has non empty Common Name|remote certificate (?:CN|hostname).{0,60}not allowed/,
      on: 'text',
      certainty: 'proved',
      blames: 'other',
    },
  ],
  checks: [detectNameNotAllowed],
  instructions: t`Issue the certificate with the demanded name, or correct or drop the setting.`,
  commands: [
    'openssl x509 -in {file} -noout -subject -ext subjectAltName',
    ({ settings }) => settings && `${settings} | grep allowed`,
  ],
  fixedBy: 'replay',
};
