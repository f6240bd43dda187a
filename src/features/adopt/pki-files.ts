/** Guesses where a member's host keeps certificates and keys, from etcd's flags and the file names of common guides. Pure. */
import { posix } from 'node:path';
import type { FileFact } from '../../base/facts.ts';
import { type Certificate, parseCertificates } from '../../pki/certificate.ts';
import type { Anchor } from '../../pki/types.ts';

export interface Pair {
  cert: string;
  key: string;
}

/** The etcd flag that names the trusted CA file of each port. */
export const TRUST_FLAGS: Record<Anchor, string> = { client: 'trusted-ca-file', peer: 'peer-trusted-ca-file' };

type Settings = Readonly<Record<string, string>>;

/** Names under which cfssl, openssl's guides and kubeadm keep a CA's key beside its certificate. */
export const listKeyPaths = (certificate: string): string[] => {
  const folder = posix.dirname(certificate);
  const stem = certificate.replace(/\.[^./]+$/, '');
  return [
    ...new Set([`${stem}-key.pem`, `${stem}.key`, ...['ca-key.pem', 'ca.key'].map((name) => posix.join(folder, name))]),
  ];
};

/**
 * Lists the certificate and key files that may work as a client's, best first. Files with the usual names of client
 * certificates come first. The member's own certificates come last, because only some allow client authentication.
 */
export function listClientPairs(settings: Settings): Pair[] {
  const folder = posix.dirname(settings['trusted-ca-file'] || settings['cert-file'] || '/etc/etcd/ssl/ca.pem');
  const inCaFolder = (cert: string, key: string) => ({ cert: posix.join(folder, cert), key: posix.join(folder, key) });
  const fromFlags = (prefix: string) => ({
    cert: settings[`${prefix}cert-file`] ?? '',
    key: settings[`${prefix}key-file`] ?? '',
  });
  return [
    ...['client', 'etcd-client', 'root', 'admin'].flatMap((name) => [
      inCaFolder(`${name}.pem`, `${name}-key.pem`),
      inCaFolder(`${name}.crt`, `${name}.key`),
    ]),
    // kubeadm's names.
    ...['healthcheck-client', '../apiserver-etcd-client'].map((name) => inCaFolder(`${name}.crt`, `${name}.key`)),
    ...['client-', '', 'peer-'].map(fromFlags),
  ].filter(({ cert, key }) => cert.startsWith('/') && key.startsWith('/'));
}

/** The files to read on a member's host. Of `secrets`, only the public key leaves the host. */
export function listPkiFiles(settings: Settings): { files: string[]; secrets: string[] } {
  const trusted = Object.values(TRUST_FLAGS).flatMap((flag) => settings[flag] || []);
  const pairs = listClientPairs(settings);
  const isAbsolute = (path: string) => path.startsWith('/');
  return {
    files: [...new Set([...trusted, ...pairs.map(({ cert }) => cert)])].filter(isAbsolute),
    secrets: [...new Set([...trusted.flatMap(listKeyPaths), ...pairs.map(({ key }) => key)])].filter(isAbsolute),
  };
}

/** @returns the certificates in a file; empty if it is missing, unreadable or holds none */
export function readCertificates(files: Readonly<Record<string, FileFact>>, path = ''): Certificate[] {
  try {
    return parseCertificates(files[path]?.content ?? '');
  } catch {
    return [];
  }
}
