/** Questions about the CA; those about Vault are in vault.ts. */
import { t } from '../../base/language.ts';
import { usesStaticPods } from '../../profile/kubeadm.ts';
import { canIssueIntermediate, hasCaKey, isCaBundle, readCaUse } from '../ca-capabilities.ts';
import { normalizePath, validatePath } from '../file-paths.ts';
import { findChosenCa, formatCaSource, listFoundCaChoices, listOfferedCas, parseCaSource } from '../found-ca.ts';
import type { Answers, ProfilePart, QuestionEntry } from '../types.ts';

declare module '../types.ts' {
  interface Answers {
    /** found: a CA at kubeadm's path. */
    caSource?: 'self-signed' | 'existing' | 'vault' | 'found';
    caFile?: string;
    /** requests: an external CA signs certificate requests. */
    caSigner?: 'key' | 'requests';
    caKey?: string;
    /** '' for none. */
    caChain?: string;
    /** named: the CA signs for others, so etcd accepts only certificates with certain names. */
    caUse?: 'intermediate' | 'dedicated' | 'named' | 'shared';
  }
}

const isExisting = ({ caSource }: Answers): boolean => caSource === 'existing';

export const AUTHORITY: readonly QuestionEntry[] = [
  {
    id: 'caSource',
    kind: 'choice',
    title: t`Which CA signs the certificates?`,
    label: 'CA',
    why: t`Members and clients trust each other because one certificate authority (CA) signed all their certificates; its key controls all access. The wizard can create a CA just for this cluster. Its key stays on this computer, never on a host, and nothing else trusts it. You can also use a CA or a Vault that you already have. etcd might then accept other certificates that it signs, and the wizard shows how to prevent that.`,
    hint: (answers) =>
      listOfferedCas(answers).length > 0
        ? t`self-signed is simplest; a CA made for etcd was found, which you can use instead`
        : t`self-signed: needs nothing else`,
    default: () => 'self-signed',
    choices: (answers) => [
      {
        value: 'self-signed',
        label: t`self-signed`,
        detail: usesStaticPods(answers)
          ? t`A new certificate authority (CA), for clients and peers alike.`
          : t`A new certificate authority (CA), made just for this cluster.`,
      },
      { value: 'existing', label: t`existing`, detail: t`You have a CA as a file.` },
      { value: 'vault', label: 'Vault', detail: t`HashiCorp Vault or OpenBao signs, and keeps the key.` },
      ...listFoundCaChoices(answers),
    ],
    parse: parseCaSource,
    format: formatCaSource,
    toProfile: writeCaSource,
    // A CA on a host must be discovered again.
    fromProfile: ({ ca = {} }) => (ca.existing?.host === undefined ? { caSource: ca.source ?? 'self-signed' } : {}),
  },
  {
    id: 'caFile',
    kind: 'text',
    title: t`Which file holds the CA’s certificate?`,
    label: t`CA certificate`,
    why: t`The certificate is the public half of the CA. Members and clients get a copy, so that they know whose signatures to trust. PEM, DER and PKCS#12 (.p12 or .pfx, which may also hold the key) can be read. The file is not changed. If you have no such file, go back and choose self-signed: the wizard then makes a CA.`,
    hint: ({ caSeen }) =>
      caSeen === undefined ? t`the full path on this computer, such as ~/ca/ca.crt` : t`found: ${caSeen.name}`,
    when: isExisting,
    validate: (text) => validatePath(text, '~/ca/ca.crt'),
    parse: (text) => ({ caFile: normalizePath(text) }),
    profileField: 'ca.existing.certFile',
  },
  {
    id: 'caSigner',
    kind: 'choice',
    title: t`Do you have this CA’s key?`,
    label: t`CA key`,
    why: t`With the key the wizard signs by itself, now and at every renewal. Without it, the wizard writes a request (CSR) for each certificate into a folder, with instructions for the owner of the key. It continues once the signed certificates are in that folder. The members’ own keys never leave their hosts.`,
    hint: () => t`with the key, everything is automatic`,
    when: (answers) => isExisting(answers) && !isCaBundle(answers),
    default: () => 'key',
    choices: () => [
      {
        value: 'key',
        label: t`yes, as a file`,
        detail: t`The wizard signs, and asks for a passphrase if there is one.`,
      },
      {
        value: 'requests',
        label: t`no, an external CA signs`,
        detail: t`The wizard writes requests and waits for the certificates.`,
      },
    ],
    fromProfile: ({ ca }) => ({ caSigner: ca?.existing?.keyFile === undefined ? 'requests' : 'key' }),
  },
  {
    id: 'caKey',
    kind: 'text',
    title: t`Which file holds the CA’s key?`,
    label: t`CA key file`,
    why: t`This key signs the certificates. It is read only when there is something to sign, used in memory, and never copied into the profile or onto a host. If it has a passphrase, you are asked for it then. All common formats can be read: PKCS#8, PKCS#1 and SEC1, encrypted or not.`,
    hint: ({ caFile, caSeen }) => {
      if (caSeen?.keyFile === undefined) return t`the full path on this computer`;
      return caSeen.keyFile === caFile
        ? t`the certificate’s file holds the key, too`
        : t`the file beside the certificate`;
    },
    when: (answers) => isExisting(answers) && !isCaBundle(answers) && answers.caSigner === 'key',
    default: ({ caFile = '', caSeen }) => caSeen?.keyFile ?? guessKeyFile(caFile),
    validate: (text, { caFile, caSeen }) =>
      validatePath(text, '~/ca/ca.key') ??
      (normalizePath(text) === caFile && caSeen?.keyFile !== caFile
        ? t`That is the certificate; its key is usually in a file of its own.`
        : undefined),
    parse: (text) => ({ caKey: normalizePath(text) }),
    profileField: 'ca.existing.keyFile',
  },
  {
    id: 'caChain',
    kind: 'text',
    title: t`Is there a file with the CAs above it?`,
    label: t`Chain`,
    why: t`Another CA signed this one. Members trust exactly the CA that signs for them, so etcd itself needs nothing more. Some clients check the whole chain up to the root, though, and need the CAs above it as well. Leave this empty if your file already holds them, or if you only use etcd’s own tools.`,
    hint: () => t`usually not needed: press Enter for none`,
    when: (answers) => isExisting(answers) && !isCaBundle(answers) && answers.caSeen?.selfSigned === false,
    validate: (text) => (text.trim() === '' ? undefined : validatePath(text, '~/ca/chain.pem')),
    parse: (text) => ({ caChain: normalizePath(text) }),
    profileField: 'ca.existing.chainFile',
  },
  {
    id: 'caUse',
    kind: 'choice',
    title: t`How should this CA be used?`,
    label: t`CA is used`,
    why: t`etcd accepts every certificate from the CA it trusts and checks nothing else. If your CA also signs for web servers, a VPN or colleagues, each of them could read and change everything in etcd. The best solution is a separate CA for etcd, signed by yours: members then trust only that one. Its key stays on this computer. If that is not possible, etcd can accept only certificates that contain a certain name.`,
    hint: (answers) =>
      canIssueIntermediate(answers)
        ? t`a separate CA for etcd: other certificates from yours are refused`
        : hasCaKey(answers)
          ? t`this CA may not sign another CA (its path length is 0); certain names are the next best thing`
          : t`select "only for etcd" only if it signs nothing else`,
    when: isExisting,
    default: (answers) => (canIssueIntermediate(answers) ? 'intermediate' : hasCaKey(answers) ? 'named' : 'shared'),
    choices: (answers) => [
      ...(canIssueIntermediate(answers)
        ? [
            {
              value: 'intermediate',
              label: t`it signs a separate CA for etcd`,
              detail: t`Safest: other certificates from it are refused.`,
            },
          ]
        : []),
      { value: 'dedicated', label: t`directly: it is only for etcd`, detail: t`It signs for nothing but this etcd.` },
      {
        value: 'named',
        label: t`directly, but only for certain names`,
        detail: t`It signs for others, too; etcd requires a certain name.`,
      },
      {
        value: 'shared',
        label: t`directly, though it signs for others, too`,
        detail: t`etcd accepts every certificate from it.`,
      },
    ],
    toProfile: ({ caUse }) => ({
      ca: {
        ...(caUse === 'dedicated' && { dedicated: true }),
        ...(caUse === 'intermediate' && { existing: { intermediate: true } }),
      },
    }),
    fromProfile: ({ ca = {} }) => ({ caUse: ca.existing?.intermediate ? 'intermediate' : readCaUse(ca) }),
  },
];

/** The usual places: `ca-key.pem` beside `ca.pem`, otherwise `ca.key`. */
function guessKeyFile(certificate: string): string {
  if (/\.pem$/i.test(certificate)) return certificate.replace(/\.pem$/i, '-key.pem');
  return certificate === '' ? '' : `${certificate.replace(/\.(crt|cer|cert|der)$/i, '')}.key`;
}

function writeCaSource(answers: Answers): ProfilePart {
  if (answers.caSource !== 'found') return { ca: { source: answers.caSource ?? 'self-signed' } };
  const found = findChosenCa(answers);
  if (found === undefined) throw new RangeError('the wizard is not finished: the CA that was found is there no more');
  const { certFile, keyFile } = found.ca;
  // kubeadm creates this CA for etcd only.
  return { ca: { source: 'existing', dedicated: true, existing: { certFile, keyFile, host: found.host } } };
}
