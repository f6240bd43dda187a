/**
 * The rows of the table of clients (see row.ts) for command-line tools, and for the client libraries in source code.
 */

import type { ClientLimits, ClientProgram } from '../types.ts';
import { commandLines, variables } from './commands.ts';
import { guessed } from './guess.ts';
import { CALL } from './guess-library.ts';
import { type Client, GO, OPENSSL, spell, toVariable } from './row.ts';
import type { Format } from './source.ts';
import { checkCurl, checkEtcdctl, checkWget } from './strict/flags.ts';
import { readCurl, readEtcdctl, readRequest } from './tool-commands.ts';

/** Spells a setting as a flag and as a variable: --ca-file and ETCDCTL_CA_FILE. */
const etcdctlForms = (name: string) => [`--${name}`, toVariable(`etcdctl-${name}`)];

/** Chooses etcdctl's rules by API version. These are the rules for v2; its row in `TOOLS` has those for v3. */
const refineEtcdctl = readEtcdctl({
  api: 'http',
  path: '/v2/members',
  usesTls: ({ scheme }) => scheme === 'https',
  settings: spell(
    {
      urls: ['endpoints', 'endpoint', 'peers'],
      ca: ['ca-file'],
      certificate: ['cert-file'],
      key: ['key-file'],
      login: ['username'],
      noDiscovery: ['no-sync'],
    },
    etcdctlForms,
  ),
});

const PYTHON_NAMES = { ca: 'ca_cert', certificate: 'cert_cert', key: 'cert_key' };

/**
 * Ansible passes the keyword arguments of `lookup('community.general.etcd3', 'key', ca_cert=…)` on to python-etcd3. The
 * marker matches the call up to its closing bracket, and `keywordCall` up to its first keyword argument.
 */
const ansibleLookup = guessed({
  marker: /\b(?:lookup|query|q)\( *['"](?:community\.general\.)?etcd3['"](?:[^()]|\([^()]{0,200}\)){0,999}/,
  names: PYTHON_NAMES,
  keywordCall: /\b(?:lookup|query|q)\( *['"](?:community\.general\.)?etcd3['"][^=()\n]{0,200}, */,
  isInTemplate: true,
});

/** The part of a row that all libraries share. */
const library = (
  id: string,
  name: string,
  limits: ClientLimits,
  format: Format | Format[],
  output?: ClientProgram['output'],
) => ({
  program: { id, name, limits, reload: 'rerun' as const, isGuessed: true as const, ...(output && { output }) },
  paths: [],
  formats: [format].flat(),
  settings: {},
  isLibrary: true as const,
});

export const TOOLS: Client[] = [
  {
    program: {
      id: 'etcdctl',
      name: 'etcdctl',
      limits: {},
      reload: 'rerun',
      isTool: true,
      output: { rank: 8, wording: /\betcdctl\b|^Error: +(?:context deadline exceeded|unhealthy cluster)/ },
    },
    paths: ['/etc/profile.d/etcdctl.sh', '/etc/etcdctl.env', '/etc/etcd/etcdctl.env'],
    formats: [
      commandLines(/etcdctl/, {
        word: /^(?:[^=\s]*[/\\])?etcdctl(?:\.exe)?$/,
        prefix: 'ETCDCTL_',
        switches: /^--(?:insecure|no-sync)/,
        refine: refineEtcdctl,
      }),
      variables('ETCDCTL_', refineEtcdctl),
    ],
    ...GO,
    check: checkEtcdctl,
    needsPort: true,
    defaultEndpoint: '127.0.0.1:2379',
    settings: spell(
      {
        urls: ['endpoints'],
        ca: ['cacert'],
        certificate: ['cert'],
        key: ['key'],
        insecure: ['insecure-skip-tls-verify'],
        plaintext: ['insecure-transport'],
        login: ['user'],
      },
      etcdctlForms,
    ),
    // Any unknown flag or variable may be a wrongly named TLS setting.
    suspectKeys: /^--|^ETCDCTL_/,
  },
  {
    program: {
      id: 'curl',
      name: 'curl',
      limits: { acceptsCommonName: true, completesChain: true, readsKeyFromCertificate: true },
      reload: 'rerun',
      isTool: true,
      output: { rank: 9, wording: /(?:^|[$#] )curl[: ]/ },
    },
    paths: [],
    formats: [
      commandLines(/curl/, { word: /^(?:[^=\s]*\/)?curl(?:\.exe)?$/, switches: /^--insecure$/, refine: readCurl }),
    ],
    check: checkCurl,
    api: 'http',
    isGeneralHttpClient: true,
    settings: {
      urls: ['URL'],
      ca: ['--cacert', 'CURL_CA_BUNDLE'],
      caData: ['--capath'],
      certificate: ['--cert', '-E'],
      key: ['--key'],
      insecure: ['--insecure', '-k'],
      maxTlsVersion: ['--tls-max'],
      passphrase: ['--pass'],
      login: ['--user', '-u', '--oauth2-bearer'],
    },
  },
  {
    program: {
      id: 'wget',
      name: 'wget',
      limits: { acceptsCommonName: true, readsKeyFromCertificate: true, withholdsCertificate: true },
      reload: 'rerun',
      isTool: true,
      output: { rank: 7, wording: /\bwget\b|^GnuTLS: |^Connecting to \S{1,300}.{0,600}\.\.\. connected/ },
    },
    paths: [],
    formats: [commandLines(/wget/, { word: /^(?:[^=\s]*\/)?wget$/, switches: /^--no-/, refine: readRequest })],
    check: checkWget,
    api: 'http',
    isGeneralHttpClient: true,
    settings: {
      urls: ['URL'],
      ca: ['--ca-certificate'],
      caData: ['--ca-directory'],
      certificate: ['--certificate'],
      key: ['--private-key'],
      insecure: ['--no-check-certificate'],
      login: ['--user', '--http-user'],
    },
  },
  {
    ...library(
      'jetcd',
      'jetcd',
      { acceptsCommonName: true, needsPkcs8: true, withholdsCertificate: true },
      guessed({
        marker: /\bjetcd\b|\bClient\s*\.builder\(\)\s*\.(?:endpoints|target)/,
        // `.sslContext(` with a builder, or `.sslContext(context)`.
        tls: /\.(sslContext)\((\w+(?:\(\))?\))?/,
        names: { ca: 'trustManager', certificate: 'keyManager', key: 'keyManager' },
      }),
      { rank: 6, wording: /\bjetcd\b|\bio\.(?:grpc|netty)\.|\bjavax\.net\.ssl\./ },
    ),
    api: 'grpc',
    needsScheme: true,
    usesTls: ({ hasTlsSettings }) => hasTlsSettings,
  },
  {
    ...library(
      'etcd3gw',
      'etcd3gw',
      { needsRoot: true, completesChain: true },
      guessed({
        marker: /\betcd3gw\b|\bEtcd3Client\([^)]{0,999}protocol/,
        names: { ...PYTHON_NAMES, scheme: 'protocol' },
        keywordCall: CALL,
      }),
    ),
    api: 'gateway',
  },
  {
    ...library(
      'node-etcd3',
      'etcd3 for Node.js',
      { ...OPENSSL, completesChain: true },
      guessed({
        marker: /\bnew Etcd3\(/,
        // `credentials: {`, or `credentials: value` and the shorthand `credentials,`.
        tls: /\b(credentials)(?:: *\{|(: *\w|,))/,
        names: { ca: 'rootCertificate', certificate: 'certChain', key: 'privateKey' },
      }),
    ),
    api: 'grpc',
    needsPort: true,
    sendsIpAsName: true,
    usesTls: ({ scheme, hasTlsSettings }) => hasTlsSettings || scheme === 'https',
  },
  {
    ...library('python-etcd3', 'python-etcd3', { ...OPENSSL, needsCaForTls: true }, [
      ansibleLookup,
      guessed({
        marker: /\betcd3\.(?:client|Etcd3Client)\(|^from etcd3 import/m,
        names: PYTHON_NAMES,
        keywordCall: CALL,
      }),
    ]),
    api: 'grpc',
    usesTls: ({ hasCa }) => hasCa,
  },
  {
    ...library(
      'clientv3',
      'Go clientv3',
      {},
      guessed({
        marker: /\bclientv3\.(?:New|Config)\b/,
        // `TLS: &tls.Config{`, or `TLS: config`.
        tls: /\b(TLS): *(?:&|(?!nil)(\w))/,
        names: { ca: 'TrustedCAFile|RootCAs', certificate: 'CertFile|Certificates', key: 'KeyFile|Certificates' },
      }),
    ),
    ...GO,
  },
];
