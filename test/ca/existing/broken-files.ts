/** What the files of a CA can hold, or be, that they cannot be used. */
import { symlinkSync } from 'node:fs';
import { createLocalTransport } from '../../../src/hosts/local.ts';
import { hasLegacy } from '../../pki/openssl.ts';
import { cut, folder, pair, path, type Row, read, run, write } from './broken-made.ts';

write('gap.pem', read('middle.crt') + read('other.crt'));
write('withleaf.pem', read('web.crt') + read('fine.crt') + read('middle.crt'));
write('stray.pem', read('other.crt') + read('fine.crt') + read('middle.crt'));
write('several.pem', read('other.crt') + read('fine.crt') + read('third.crt') + read('fine.crt'));
write('fine.pub', run('pkey -in @fine.key -pubout'));
run('pkcs12 -export -nokeys -in @fine.crt -passout pass: -out @nokey.p12');
write('openssh.key', '-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n');
if (hasLegacy) run('ec -in @fine.key -des -passout pass:word -out @des.key -provider legacy -provider default');
write('cut.crt', read('fine.crt').slice(0, 300));
write('hole.crt', cut('fine.crt', 3, 4));
write('hole.key', cut('fine.key', 2, 3));
write('picture.crt', Buffer.from('89504e470d0a1a0a', 'hex'));
write('empty.crt', '');
write('huge.crt', Buffer.alloc(1024 * 1024 + 1, 'a'));
symlinkSync(path('loop.crt'), path('loop.crt'));

const issuing = (chainFile: string) => ({ ...pair('issuing'), chainFile: path(chainFile) });
const cert = (name: string) => ({ certFile: path(name) });
const key = (name: string) => ({ keyFile: path(name) });
const bundle = (name: string) => ({ certFile: path(name), keyFile: undefined });
const UNUSABLE = 'stop ca-file-unusable';
/** Nothing else has these words, so that they can be searched for. */
export const WRONG = ['Distel-17-Moos', 'Distel-18-Moos', 'Distel-19-Moos'] as const;

/** Where a file is not named it is that of "fine". */
export const brokenFiles: Row[] = [
  // Chains.
  ['a chain of another CA', 'stop ca-chain-unrelated', /other\.crt does not contain the issuer/, issuing('other.crt')],
  [
    'a chain without the intermediate CA',
    'stop ca-chain-unrelated',
    /fine\.crt does not contain the issuer/,
    issuing('fine.crt'),
  ],
  ['an incomplete chain', 'stop ca-chain-gap', /in .*gap\.pem ends at "middle"/, issuing('gap.pem')],
  ['a chain with a leaf', 'warn ca-chain-leaf', /also contains "web", which is ignored/, issuing('withleaf.pem')],
  [
    'a chain with an unrelated CA',
    'warn ca-chain-stray',
    /also contains "other", which is ignored/,
    issuing('stray.pem'),
  ],
  ['a key instead of a chain', 'stop ca-chain-empty', /no certificate \(found a private key\)/, issuing('fine.key')],
  ['several CAs in one file', 'note ca-several', /contains 3 different CAs; using "fine"/, cert('several.pem')],
  // Files.
  ['a key of another CA', 'stop ca-key-mismatch', /other\.key does not match "fine"/, key('other.key')],
  [
    'certificate and key files swapped',
    'stop ca-files-swapped',
    /fine\.key contains the key and .*fine\.crt contains the certificate/,
    { ...cert('fine.key'), ...key('fine.crt') },
  ],
  ['a key as certificate', 'stop ca-certificate-is-key', /a private key but no certificate/, cert('fine.key')],
  [
    'a request as certificate',
    'stop ca-certificate-is-request',
    /is a certificate signing request/,
    cert('middle.csr'),
  ],
  [
    'a public key as certificate',
    'stop ca-certificate-missing',
    /no certificate \(found a public key\)/,
    cert('fine.pub'),
  ],
  ['a certificate as key', 'stop ca-key-is-certificate', /a certificate but no private key/, key('other.crt')],
  ['a public key as key', 'stop ca-key-missing', /contains no private key \(found a public key\)/, key('fine.pub')],
  [
    'PKCS#12 without a key, for an intermediate',
    'stop ca-key-missing',
    /nokey\.p12 contains no private key, and the profile does not specify one/,
    { ...bundle('nokey.p12'), intermediate: true },
  ],
  [
    'a wrong passphrase, three times',
    'stop ca-passphrase',
    /Incorrect passphrase for .*locked\.key\./,
    key('locked.key'),
    { answers: [...WRONG, 'word'] },
  ],
  [
    'a wrong passphrase from a file',
    'stop ca-passphrase',
    /Incorrect passphrase for .*locked\.key\./,
    key('locked.key'),
    { caPassphrase: WRONG[0] },
  ],
  [
    'a wrong password of a PKCS#12',
    'stop ca-passphrase',
    /Incorrect password for .*fine\.p12\./,
    bundle('fine.p12'),
    { answers: [...WRONG] },
  ],
  ['a key in OpenSSH format', UNUSABLE, /cannot be used\. This private key cannot be read/, key('openssh.key')],
  ...(hasLegacy
    ? [['a key under DES', UNUSABLE, /This private key cannot be read/, key('des.key'), { answers: ['word'] }] as Row]
    : []),
  ['a certificate cut off', UNUSABLE, /The CERTIFICATE that starts on line 1 has no END line/, cert('cut.crt')],
  ['a certificate with a line missing', UNUSABLE, /This certificate cannot be read/, cert('hole.crt')],
  ['a key with a line missing', UNUSABLE, /This private key cannot be read/, key('hole.key')],
  ['an image as certificate', UNUSABLE, /This is not a certificate or key in PEM format/, cert('picture.crt')],
  ['a missing file', 'stop ca-file-missing', /nowhere\.crt is missing/, cert('nowhere.crt')],
  ['a folder', 'stop ca-file-folder', /is a folder/, { keyFile: folder }],
  ['an empty file', 'stop ca-file-empty', /empty\.crt is empty/, cert('empty.crt')],
  ['a huge file', 'stop ca-file-huge', /huge\.crt is larger than 1 MiB/, cert('huge.crt')],
  ['a device', 'stop ca-file-special', /\/dev\/zero is not a regular file/, { certFile: '/dev/zero' }],
  ['a link to itself', 'stop ca-file-failed', /loop\.crt could not be read/, cert('loop.crt')],
  // On a member.
  ['a file on an unconnected member', 'stop ca-host', /not connected to pi1/, { host: 'pi1' }],
  ...Object.entries({
    missing: path('nowhere.crt'),
    folder,
    special: '/dev/zero',
    empty: path('empty.crt'),
    huge: path('huge.crt'),
    relative: 'ca.crt',
  }).map(([id, certFile]): Row => {
    const transports = new Map([['pi1', createLocalTransport('pi1')]]);
    return [`on a member: ${id}`, `stop ca-file-${id}`, / on pi1 is /, { certFile, host: 'pi1' }, { transports }];
  }),
];
