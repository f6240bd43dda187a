/** Usable existing CAs, created by openssl: certificates that they sign must pass openssl’s and etcd’s checks. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { inspectCertificate, inspectCertificates } from '../../../src/pki/certificate.ts';
import { hasMatchingKey } from '../../../src/pki/private-key.ts';
import { verifyLikeGo } from '../../../src/pki/verify.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import { createWorkspace, openssl } from '../../pki/openssl.ts';
import { examined, severe, stage } from './existing-support.ts';

const { run, write, path } = createWorkspace();
const read = (name: string) => readFileSync(path(name), 'utf8');
write(
  'ca.cnf',
  `[req]\ndistinguished_name=dn\n[dn]\n[inter]\nbasicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign,cRLSign\nsubjectKeyIdentifier=hash\nauthorityKeyIdentifier=keyid,issuer\n`,
);
run(
  "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout @root.key -out @root.crt -days 3650 -addext keyUsage=critical,keyCertSign,cRLSign -subj '/O=Home/CN=Homelab Root CA'",
);
const below = (name: string, issuer: string) => {
  run(`req -newkey rsa:2048 -nodes -keyout @${name}.key -out @${name}.csr -subj '/CN=${name} CA'`);
  run(
    `x509 -req -in @${name}.csr -CA @${issuer}.crt -CAkey @${issuer}.key -days 2000 -extfile @ca.cnf -extensions inter -out @${name}.crt`,
  );
};
below('middle', 'root');
below('issuing', 'middle');
write('chain.pem', `${read('root.crt')}some words\n${read('middle.crt')}`.replaceAll('\n', '\r\n'));
run('pkcs12 -export -in @issuing.crt -inkey @issuing.key -certfile @chain.pem -passout pass:word -out @issuing.p12');

describe('an existing CA', () => {
  run('x509 -in @root.crt -outform DER -out @root.pem');
  run('pkey -in @root.key -outform DER -out @root-key.pem');
  run('pkcs8 -topk8 -in @root.key -passout pass:word -out @locked.key');
  run('ec -in @root.key -aes128 -passout pass:word -out @old.key');
  run('pkcs12 -export -in @root.crt -inkey @root.key -passout pass:word -out @root.p12');
  run('pkcs12 -export -in @root.crt -inkey @root.key -passout pass: -out @empty.p12');
  const old = '-keypbe PBE-SHA1-3DES -certpbe PBE-SHA1-3DES -macalg sha1';
  run(`pkcs12 -export ${old} -in @root.crt -inkey @root.key -passout pass:word -out @old.p12`);
  write('both.pem', read('root.crt') + read('root.key'));
  write('several.pem', read('issuing.crt') + read('root.crt') + read('root.crt'));
  it.each<[string, certFile: string, keyFile?: string | undefined, answers?: string[]]>([
    ['PEM files', 'root.crt', 'root.key'],
    ['DER files', 'root.pem', 'root-key.pem'],
    ['an encrypted key', 'root.crt', 'locked.key', ['word']],
    ['a key in the old encrypted format, with the third passphrase', 'root.crt', 'old.key', ['Word', 'wort', 'word']],
    ['a PKCS #12 file', 'root.p12', undefined, ['word']],
    ['an old PKCS #12 file, named as certificate and key', 'old.p12', 'old.p12', ['word']],
    ['a PKCS #12 file without a password', 'empty.p12'],
    ['one file for certificate and key', 'both.pem'],
    ['a file with several CAs, selected by the key', 'several.pem', 'root.key'],
  ])('can be read from %s', async (_, certFile, keyFile, answers = []) => {
    const existing = { certFile: path(certFile), ...(keyFile !== undefined && { keyFile: path(keyFile) }) };
    const { source, facts, asked, profile } = await examined({ existing, answers });
    expect(facts.findings.filter(({ severity }) => severity !== 'note')).toEqual([]);
    expect(facts).toMatchObject({ name: 'Homelab Root CA', signs: 'now', cappedDays: {} });
    expect(inspectCertificate(facts.anchors.client ?? '').fingerprint).toBe(
      inspectCertificate(read('root.crt')).fingerprint,
    );
    expect(asked).toHaveLength(answers.length);
    const [leaf] = await (await source.open()).issue(listLeafSpecs(profile).slice(0, 1));
    expect(asked, 'asked once in a run').toHaveLength(answers.length);
    expect(inspectCertificates(leaf?.certificatePem ?? '')).toHaveLength(1);
    expect(
      openssl([
        'verify',
        '-x509_strict',
        '-purpose',
        'sslserver',
        '-CAfile',
        path('root.crt'),
        write('leaf.pem', leaf?.certificatePem ?? ''),
      ]).text,
    ).toContain(': OK');
    expect(hasMatchingKey(leaf?.certificatePem ?? '', leaf?.keyPem ?? '')).toBe(true);
  });
});

describe('an intermediate with its chain', () => {
  const p12 = { certFile: path('issuing.p12') };
  const files = { certFile: path('issuing.crt'), keyFile: path('issuing.key'), chainFile: path('chain.pem') };

  it.each([
    ['three files, with an unordered chain', files, []],
    ['one PKCS #12 file', p12, ['word']],
  ])('is the only trusted CA, and certificates include its chain: %s', async (_, existing, answers) => {
    const { facts, source, profile } = await examined({ existing, answers });
    expect(severe(facts.findings)).toEqual([]);
    expect(facts.checks.join(' ')).toContain('Chain: "middle CA" and "Homelab Root CA".');
    expect(inspectCertificate(facts.anchors.client ?? '').subject).toBe('CN=issuing CA');
    expect(inspectCertificates(facts.chainPem ?? '').map(({ commonName }) => commonName)).toEqual([
      'middle CA',
      'Homelab Root CA',
    ]);
    const leaves = await (await source.open()).issue(listLeafSpecs(profile));
    for (const { spec, certificatePem } of leaves) {
      expect(inspectCertificates(certificatePem).map(({ commonName }) => commonName)).toEqual([
        spec.commonName,
        'issuing CA',
        'middle CA',
      ]);
      for (const purpose of spec.role === 'client' ? (['client'] as const) : (['client', 'server'] as const))
        for (const trusted of ['root.crt', 'issuing.crt'])
          expect(verifyLikeGo({ leaf: certificatePem, roots: read(trusted), purpose, now: Date.now() }).ok).toBe(true);
    }
    const leaf = write('leaf.pem', leaves[0]?.certificatePem ?? '');
    const verify = (...options: string[]) =>
      openssl(['verify', '-x509_strict', '-purpose', 'sslserver', '-untrusted', leaf, ...options, leaf]).text;
    expect(verify('-CAfile', path('root.crt'))).toContain(': OK');
    expect(verify('-partial_chain', '-CAfile', path('issuing.crt'))).toContain(': OK');
    expect(verify('-CAfile', path('issuing.crt')), 'openssl insists on a root otherwise').not.toContain(': OK');
  });

  it('is included in certificates without a chain file', async () => {
    const { source, profile, facts } = await examined({ existing: { ...files, chainFile: undefined } });
    expect(facts.findings).toEqual([]);
    const [leaf] = await (await source.open()).issue(listLeafSpecs(profile).slice(0, 1));
    expect(inspectCertificates(leaf?.certificatePem ?? '').map(({ commonName }) => commonName)).toEqual([
      'localhost',
      'issuing CA',
    ]);
  });
});

describe('an intermediate CA for etcd', () => {
  it('is the only trusted CA and signs without the existing one', async () => {
    run('pkcs8 -topk8 -in @issuing.key -passout pass:word -out @issuing-locked.key');
    const setting = {
      existing: {
        certFile: path('issuing.crt'),
        keyFile: path('issuing-locked.key'),
        chainFile: path('chain.pem'),
        intermediate: true,
      },
      answers: ['word'],
    };
    const { source, facts, state, asked, profile } = await examined(setting);
    expect(severe(facts.findings)).toEqual([]);
    expect(facts).toMatchObject({ name: 'issuing CA', anchors: {}, signs: 'now' });
    expect(profile.ca.peers).toBe('separate');
    await state.saveCa(
      'client',
      await source.mint('client', { commonName: 'homelab etcd client CA', validityDays: 3650 }),
    );
    await state.saveCa('peer', await source.mint('peer', { commonName: 'homelab etcd peer CA', validityDays: 3650 }));
    await source.close();
    expect(asked).toHaveLength(1);

    // From now on the other CA's files may be gone.
    const later = await stage({
      ...setting,
      existing: { ...setting.existing, certFile: '/nowhere', keyFile: '/nowhere' },
      answers: [],
      state,
    });
    const again = await later.source.inspect(listLeafSpecs(profile));
    expect(again).toMatchObject({ signs: 'now', findings: [], cappedDays: {} });
    const leaves = await (await later.source.open()).issue(listLeafSpecs(profile));
    expect(later.asked).toEqual([]);
    const { ca } = await state.read();
    const end = inspectCertificate(read('issuing.crt')).notAfter;
    for (const { spec, certificatePem } of leaves) {
      const own = ca[spec.anchor]?.certificatePem ?? '';
      expect(inspectCertificate(own)).toMatchObject({ issuer: 'CN=issuing CA', pathLength: 0, notAfter: end });
      expect(inspectCertificates(certificatePem).map(({ commonName }) => commonName)).toEqual([
        spec.commonName,
        `homelab etcd ${spec.anchor} CA`,
        'issuing CA',
        'middle CA',
      ]);
      const trusts = (roots: string) =>
        verifyLikeGo({ leaf: certificatePem, roots, purpose: 'client', now: Date.now() }).ok;
      expect(trusts(own)).toBe(true);
      expect(trusts(read('root.crt'))).toBe(true);
      expect(trusts(ca[spec.anchor === 'peer' ? 'client' : 'peer']?.certificatePem ?? '')).toBe(false);
    }
    const leaf = write('leaf.pem', leaves[0]?.certificatePem ?? '');
    const own = write('own.pem', ca.client?.certificatePem ?? '');
    for (const trusted of [
      ['-CAfile', path('root.crt')],
      ['-partial_chain', '-CAfile', own],
    ])
      expect(openssl(['verify', '-x509_strict', '-untrusted', leaf, ...trusted, leaf]).text).toContain(': OK');
  });
});

describe('the location of the files', () => {
  it('may be relative to the home or the current folder', async () => {
    const home = await examined({
      existing: { certFile: '~/root.crt', keyFile: '~/root.key' },
      environment: { HOME: path('.') },
    });
    expect(home.facts.findings).toEqual([]);
    const relative = await examined({ existing: { certFile: 'package.json' } });
    expect(severe(relative.facts.findings)).toEqual(['stop ca-file-unusable']);
  });
});

describe('the adopted CA', () => {
  const existing = { certFile: path('root.crt'), keyFile: path('root.key') };
  const adopted = async () => {
    const first = await examined({ existing });
    await first.state.saveCa('client', { certificatePem: first.facts.anchors.client ?? '' });
    return first.state;
  };

  it('signs certificates valid under the old certificate after a renewal with the same key', async () => {
    run(
      "req -x509 -new -key @root.key -out @renewed.crt -days 4000 -addext keyUsage=critical,keyCertSign,cRLSign -subj '/O=Home/CN=Homelab Root CA'",
    );
    const state = await adopted();
    const { source, facts, profile } = await examined({
      existing: { ...existing, certFile: path('renewed.crt') },
      state,
    });
    expect(severe(facts.findings)).toEqual(['note ca-renewed']);
    expect(inspectCertificate(facts.anchors.client ?? '').fingerprint).toBe(
      inspectCertificate(read('root.crt')).fingerprint,
    );
    const [leaf] = await (await source.open()).issue(listLeafSpecs(profile).slice(0, 1));
    for (const roots of ['root.crt', 'renewed.crt'])
      expect(
        verifyLikeGo({ leaf: leaf?.certificatePem ?? '', roots: read(roots), purpose: 'server', now: Date.now() }).ok,
      ).toBe(true);
  });
});

describe('a CA without its key', () => {
  it('is the lowest one of a bundle', async () => {
    write('bundle.pem', read('root.crt') + read('issuing.crt') + read('middle.crt'));
    const { facts } = await examined({ existing: { certFile: path('bundle.pem') } });
    expect(facts).toMatchObject({ signs: 'requests', name: 'issuing CA', findings: [] });
  });
});
