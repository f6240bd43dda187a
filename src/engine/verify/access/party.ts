/** A party is whoever holds a certificate of the cluster: a client, a program on one host, or a member's host. */

import { t } from '../../../base/language.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { inspectCertificates } from '../../../pki/certificate.ts';
import type { CertificateInfo } from '../../../pki/types.ts';
import READ_FILES from './read-files.sh';

export interface PartyFiles {
  certPem: string;
  keyPem: string;
  certificate: CertificateInfo;
  /** The certificates that follow it in its file. */
  intermediates: CertificateInfo[];
}

export interface Party {
  /** For the result: "laptop", "k3s on pi1". */
  name: string;
  /** The client whose rights it has. Absent for a member's certificates, which have full access. */
  client?: string | undefined;
  /** Absent if they could not be read. */
  files: PartyFiles | undefined;
  /** The login in the party's own settings. */
  login?: { user: string; password: string } | undefined;
  /** What gives it working files again. */
  remedy?: string[] | undefined;
  /** Set for a peer certificate, which the peer port accepts only from its own host. */
  peerHost?: Transport | undefined;
}

export type PartyWithFiles = Party & { files: PartyFiles };

export const hasFiles = (party: Party): party is PartyWithFiles => party.files !== undefined;

/** @returns undefined unless both are there, because a file on a host may hold anything */
export function parseFiles(certPem = '', keyPem = ''): PartyFiles | undefined {
  try {
    const [certificate, ...intermediates] = inspectCertificates(certPem);
    return certificate && keyPem !== '' ? { certPem, keyPem, certificate, intermediates } : undefined;
  } catch {
    return undefined;
  }
}

/** Lets {@link readHostFiles} share a sudo call with the steps around it. */
export const announceHostFiles = (transport: Transport): void => transport.announce?.([{ script: READ_FILES }]);

/**
 * Reads certificates, keys and settings as root. The caller keeps them in memory only.
 * @param patterns shell patterns
 * @returns the texts by path, or undefined if the host fails
 */
export async function readHostFiles(
  transport: Transport,
  patterns: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, string> | undefined> {
  const options = { args: patterns, privileged: true, signal, timeoutMs: 30_000, label: t`read client files` };
  const result = await transport.exec(READ_FILES, options).catch(() => undefined);
  signal.throwIfAborted();
  if (result?.code !== 0) return undefined;
  const lines = result.stdout.toString().matchAll(/^([^\t\n]+)\t(.*)$/gm);
  return new Map(lines.map(([, path = '', base64 = '']) => [path, Buffer.from(base64, 'base64').toString()]));
}
