/** Endpoints and client files from etcdctl's flags and environment variables, with etcdctl's meaning. */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { cleanLine } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { quote } from '../base/quote.ts';
import { explainFileError, readFileOrPipe } from '../base/regular-file.ts';
import { parseCertificates } from '../pki/certificate.ts';
import { hasMatchingKey, readPrivateKey } from '../pki/private-key.ts';
import type { TlsCredentials } from '../pki/types.ts';
import { readSystemCas } from '../state/system-cas.ts';
import { DEFAULT_ENDPOINT, type Endpoint } from './types.ts';

/** Values of the flags; what is absent comes from the environment. */
export interface TargetFlags {
  endpoints?: string;
  cacert?: string;
  cert?: string;
  key?: string;
}

export interface HealthTarget {
  endpoints: Endpoint[];
  credentials: TlsCredentials;
}

/**
 * @param environment read for ETCDCTL_ENDPOINTS, _CACERT, _CERT and _KEY
 * @throws WizardError `usage` for endpoints, `bad-input` for files
 */
export async function readTarget(
  flags: TargetFlags,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<HealthTarget> {
  const given = {
    endpoints: flags.endpoints ?? environment.ETCDCTL_ENDPOINTS,
    cacert: flags.cacert ?? environment.ETCDCTL_CACERT,
    cert: flags.cert ?? environment.ETCDCTL_CERT,
    key: flags.key ?? environment.ETCDCTL_KEY,
  };
  const hasCertificates = [given.cacert, given.cert, given.key].some((path) => path !== undefined && path !== '');
  return {
    endpoints: parseEndpoints(given.endpoints || DEFAULT_ENDPOINT, hasCertificates),
    credentials: await readCredentials(given),
  };
}

/**
 * Parses comma-separated endpoints. As in etcdctl, one without a scheme is https if certificates are given.
 * @throws WizardError `usage`
 */
export function parseEndpoints(text: string, hasCertificates: boolean): Endpoint[] {
  const parts = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  const endpoints = parts.map((part) => {
    const url = /^[a-z][a-z0-9+.-]*:\/\//i.test(part) ? part : `${hasCertificates ? 'https' : 'http'}://${part}`;
    const parsed = URL.parse(url);
    // An endpoint must not have a user, a path or a query.
    if (
      parsed === null ||
      !/^https?:$/.test(parsed.protocol) ||
      parsed.href !== `${parsed.protocol}//${parsed.host}/`
    ) {
      throw new WizardError('usage', t`"${cleanLine(part)}" is not a valid endpoint.`, {
        why: t`An endpoint is a host and port, or an http(s) URL with both.`,
        next: ['etcd-wizard health --endpoints https://10.0.11.1:2379,https://10.0.21.1:2379'],
      });
    }
    // The URL parser drops an explicit :80 or :443, so that is read from the text. Without any port, 2379 is meant.
    const port = parsed.port || (/:(80|443)\/?$/.exec(part)?.[1] ?? '2379');
    return { name: `${parsed.hostname}:${port}`, url: `${parsed.protocol}//${parsed.hostname}:${port}` };
  });
  if (endpoints.length === 0)
    throw new WizardError('usage', t`No endpoint specified.`, {
      next: ['etcd-wizard health --endpoints https://10.0.11.1:2379'],
    });
  return uniqBy(endpoints, ({ url }) => url);
}

/**
 * Reads and checks a client's files before anything is dialed.
 * @throws WizardError `bad-input`
 */
async function readCredentials({
  cacert,
  cert,
  key,
}: Pick<TargetFlags, 'cacert' | 'cert' | 'key'>): Promise<TlsCredentials> {
  if (Boolean(cert) !== Boolean(key)) {
    throw new WizardError(
      'usage',
      cert
        ? t`A client certificate was specified without its key.`
        : t`A key was specified without its client certificate.`,
      { next: [t`Pass both --cert and --key, or neither.`] },
    );
  }
  const caPem = cacert ? await readPem(cacert, parseCertificates) : await readSystemCas();
  if (!cert || !key) return { caPem };
  const [certPem, keyPem] = await Promise.all([readPem(cert, parseCertificates), readPem(key, readPrivateKey)]);
  if (!hasMatchingKey(certPem, keyPem)) {
    throw new WizardError(
      'bad-input',
      t`The key ${cleanLine(key)} does not match the certificate ${cleanLine(cert)}.`,
      {
        why: t`They must be generated together; one of the two files is from a different pair.`,
        next: [
          t`Their public keys differ. Find the pair that matches:`,
          `openssl x509 -in ${quote(cert)} -noout -pubkey`,
          `openssl pkey -in ${quote(key)} -pubout`,
        ],
      },
    );
  }
  return { caPem, certPem, keyPem };
}

/** @param check throws for other content */
async function readPem(path: string, check: (pem: string) => unknown): Promise<string> {
  try {
    const pem = (await readFileOrPipe(path, MAX_BYTES.pem)).bytes.toString('latin1');
    check(pem);
    return pem;
  } catch (cause) {
    const { why, next } = explainFileError(cause);
    throw new WizardError('bad-input', t`${cleanLine(path)} cannot be used.`, {
      why,
      next: next.length > 0 ? next : [`ls -l ${quote(path)}`],
      cause,
    });
  }
}
