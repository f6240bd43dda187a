/** What a CA’s certificate can be that it cannot be used for etcd, or not well. */
import { below, dated, P256, pair, path, type Row, root, run } from './broken-made.ts';

run(`req -config @cnf ${P256} -nodes -keyout @v1.key -out @v1.csr -subj '/CN=v1'`);
run('x509 -req -in @v1.csr -signkey @v1.key -days 4000 -out @v1.crt');
run('genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out @plain.key');
run('ec -in @plain.key -conv_form compressed -out @compressed.key');
run(
  'req -x509 -config @cnf -key @compressed.key -out @compressed.crt -days 4000 -subj /CN=compressed -extensions good',
);
run(`req -x509 -config @cnf ${P256} -nodes -keyout @soon.key -out @soon.crt -days 40 -subj /CN=soon -extensions good`);
root('low', 'short');
root('rooteku', 'server');
root('rootnames', 'banned');
dated('past', '20230101000000Z', '20240102000000Z');

const SOON = /"soon" expires on \d{4}-\d\d-\d\d \(in (39|40) days\), but certificates should be valid for 1825 days/;
const ELSEWHERE =
  /"elsewhere" is not allowed to sign for etcd\.az1\.home, localhost, etcd\.az2\.home and etcd\.az3\.home/;
const UNKNOWN = 'stop ca-critical-extension';
/** A good CA below another one, which its chain file names. */
const withRoot = (name: string, issuer: string, more = '') => ({
  ...below(name, issuer, 'good', more),
  chainFile: path(`${issuer}.crt`),
});
const withKey = (name: string, key: string) => root(name, 'good', { key: `-newkey ${key}` });

export const brokenCas: Row[] = [
  // What it may sign.
  ['CA:FALSE', 'stop ca-flag', /"noca" .*: its basic constraints lack CA:TRUE/, root('noca', 'noca')],
  ['version 1', 'stop ca-version', /version 1 certificate, so it cannot be marked as a CA/, pair('v1')],
  ['a leaf', 'stop ca-is-leaf', /"web" is a server or client certificate, not a CA certificate/, pair('web')],
  ['no keyCertSign', 'stop ca-key-usage', /"nosign" .*: its key usage lacks keyCertSign/, root('nosign', 'nosign')],
  [
    'path length 0 for a CA that has to sign an intermediate',
    'stop ca-path-length',
    /"short" cannot sign an intermediate CA for etcd: its path length is 0/,
    { ...root('short', 'short'), intermediate: true },
  ],
  [
    'a root with path length 0',
    'warn ca-chain-path-length',
    /"low" has .* 0, but this chain needs 1/,
    withRoot('under', 'low'),
  ],
  ['usages: servers only', 'stop ca-usage', /to serverAuth, but .* also need clientAuth/, root('server', 'server')],
  ['usages: clients only', 'stop ca-usage', /to clientAuth, but .* also need serverAuth/, root('client', 'client')],
  ['usages: code signing', 'stop ca-usage', /also need serverAuth and clientAuth/, root('code', 'code')],
  [
    'usages of the root',
    'warn ca-chain-usage',
    /"rooteku" restricts .* to serverAuth/,
    withRoot('undereku', 'rooteku'),
  ],
  ['only other names permitted', 'stop ca-names', ELSEWHERE, root('elsewhere', 'elsewhere')],
  [
    'only some addresses permitted',
    'stop ca-names',
    /for ::1, 10\.0\.11\.2 and 10\.0\.11\.3/,
    root('subnet', 'subnet'),
  ],
  [
    'an excluded name',
    'stop ca-names',
    /"banned" is not allowed to sign for etcd\.az2\.home\./,
    root('banned', 'banned'),
  ],
  [
    'an excluded name of the root',
    'warn ca-chain-names',
    /"rootnames" .* for etcd\.az2\.home/,
    withRoot('undernames', 'rootnames'),
  ],
  [
    'constraints that Go does not support',
    UNKNOWN,
    /Go does not recognize: 2\.5\.29\.30/,
    root('directory', 'directory'),
  ],
  ['an unknown critical extension', UNKNOWN, /Go does not recognize: 1\.2\.3\.4\.5/, root('critical', 'critical')],
  [
    'a negative serial number',
    'stop ca-malformed',
    /"negative" uses an encoding that etcd cannot parse/,
    root('negative', 'good', { more: '-set_serial -5' }),
  ],
  ['a critical key identifier', 'stop ca-malformed', /"badski" uses an encoding/, root('badski', 'badski')],
  ['a compressed point', 'stop ca-malformed', /"compressed" uses an encoding/, pair('compressed')],
  // When, and how strong.
  ['expired', 'stop ca-expired', /"past" expired on 2024-01-02/, pair('past')],
  [
    'not yet valid',
    'stop ca-not-yet-valid',
    /"future" is not valid before 2044-01-01T00:00Z/,
    dated('future', '20440101000000Z', '20490101000000Z'),
  ],
  ['ends soon', 'warn ca-ends-early', SOON, pair('soon')],
  [
    'a root expired',
    'warn ca-chain-expired',
    /"past", in the chain of "young", expired on 2024/,
    withRoot('young', 'past'),
  ],
  ['Ed25519', 'warn ca-key-uncommon', /"ed25519" has a key of type Ed25519/, withKey('ed25519', 'ed25519')],
  ['P-521', 'warn ca-key-uncommon', /of type P-521/, withKey('p521', 'ec -pkeyopt ec_paramgen_curve:P-521')],
  ['secp256k1', 'stop ca-key-kind', /ecdsa-secp256k1/, withKey('k1', 'ec -pkeyopt ec_paramgen_curve:secp256k1')],
  ['Ed448', 'stop ca-key-kind', /that Go’s TLS library does not support: ed448/, withKey('ed448', 'ed448')],
  ['RSA-PSS', 'stop ca-key-kind', /not support: rsa-pss/, withKey('pss', 'rsa-pss -pkeyopt rsa_keygen_bits:2048')],
  ['RSA with 1024 bits', 'stop ca-key-weak', /"weak" has a 1024-bit RSA key/, withKey('weak', 'rsa:1024')],
  [
    'SHA-1, self-signed',
    'note ca-weak-self-signature',
    /"sha" is self-signed with ecdsa-with-SHA1/,
    root('sha', 'good', { more: '-sha1' }),
  ],
  ['SHA-1', 'warn ca-weak-signature', /was signed with ecdsa-with-SHA1/, withRoot('undersha', 'fine', '-sha1')],
  ['no key usage', 'note ca-not-strict', /"bare" lacks a key usage/, root('bare', 'bare')],
];
