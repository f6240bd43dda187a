/** Signs one certificate by `MOUNT/sign/ROLE`. The key is created here and never sent; the result is verified before it is used. */

import { cleanLine } from '../../base/clean.ts';
import { asWizardError } from '../../base/errors.ts';
import { formatDuration } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { DAY_MS } from '../../base/time.ts';
import { type Certificate, parseCertificates, parseChain, toCertificatePem } from '../../pki/certificate.ts';
import { orderChain } from '../../pki/chain-order.ts';
import { createCsr } from '../../pki/leaf.ts';
import { readPublicKey } from '../../pki/private-key.ts';
import type { IssuedLeaf, LeafSpec } from '../../pki/types.ts';
import { verifyForRole } from '../../pki/verify.ts';
import { findLeafProblems } from '../../plan/leaves.ts';
import { VaultError, type VaultKind } from './errors.ts';
import { buildPath } from './path.ts';
import { getList, getText } from './response.ts';
import type { VaultSession } from './session.ts';
import { createSignError } from './sign-errors.ts';

export interface SignOptions {
  session: VaultSession;
  mount: string;
  role: string;
  /** The CA that members trust. */
  anchor: Certificate;
  /** The role sets not_after, so Vault refuses a requested validity. */
  hasFixedEnd: boolean;
  /** Epoch milliseconds. */
  now(): number;
}

/** A certificate ends this long before its CA, because the request takes some seconds and clocks differ. */
const CA_EXPIRY_MARGIN_MS = 300_000;

/** @throws VaultError when Vault refuses, or when etcd could not use the certificate */
export async function signLeaf(spec: LeafSpec, options: SignOptions): Promise<IssuedLeaf> {
  const { session, mount, role, anchor, hasFixedEnd, now } = options;
  const { csrPem, keyPem } = await createCsr(spec);
  const validityMs = Math.min(spec.validityDays * DAY_MS, anchor.info.notAfter - now() - CA_EXPIRY_MARGIN_MS);
  const request = {
    method: 'POST',
    path: buildPath(mount, 'sign', role),
    purpose: t`sign ${spec.id} with role ${cleanLine(role)}`,
    host: spec.host,
  } as const;
  const response = await session.request({
    ...request,
    body: {
      csr: csrPem,
      // Depending on its settings a role takes the names from the request or from these fields.
      common_name: spec.commonName,
      alt_names: spec.dnsNames.join(','),
      ip_sans: spec.ipAddresses.join(','),
      exclude_cn_from_sans: true,
      format: 'pem',
      ttl: hasFixedEnd ? undefined : `${Math.max(60, Math.floor(validityMs / 1000))}s`,
    },
    accept: [400, 403, 404, 500],
  });
  if (response.status >= 400) throw createSignError(response, { session, request, spec, mount, role });
  const chainPem = [getText(response.data, 'issuing_ca') ?? '', ...getList(response.data, 'ca_chain')].join('\n');
  const pem = getText(response.data, 'certificate') ?? '';
  const chain = verifyCertificate(spec, { pem, chainPem, keyPem, anchor, now: now() }, `${mount}/roles/${role}`);
  return { spec, certificatePem: toCertificatePem(...chain), keyPem };
}

interface SignedCertificate {
  pem: string;
  /** PEM of the CAs that Vault sent with it. */
  chainPem: string;
  keyPem: string;
  anchor: Certificate;
  now: number;
}

/**
 * Checks key, names, usages, and whether etcd would accept the certificate.
 * @returns the leaf and the CAs above it, without the root
 */
function verifyCertificate(
  spec: LeafSpec,
  { pem, chainPem, keyPem, anchor, now }: SignedCertificate,
  rolePath: string,
): Certificate[] {
  const createError = (what: string, why: string, next: string[] = [], kind: VaultKind = 'wrong-certificate') =>
    new VaultError(kind, what, { why, next, host: spec.host, step: t`issuing ${spec.id}` });
  const roleAdvice = [t`Check the role’s settings:`, `vault read ${cleanLine(rolePath)}`];
  let leaf: Certificate;
  let others: Certificate[];
  try {
    [leaf, ...others] = [...parseCertificates(pem), ...parseChain(chainPem)];
  } catch (cause) {
    throw createError(t`Vault returned no valid certificate for ${spec.id}.`, asWizardError(cause).message);
  }
  const { info } = leaf;
  if (info.publicKey !== readPublicKey(keyPem))
    throw createError(
      t`Vault returned a certificate for ${spec.id} that does not match the requested key.`,
      t`A proxy between this computer and Vault modified the request or the response.`,
      [t`Nothing was installed. Find that proxy before you continue.`],
    );
  if (info.notBefore > now)
    throw createError(
      t`Vault’s clock is ahead of this computer’s: the certificate for ${spec.id} is not valid yet.`,
      t`It becomes valid in ${formatDuration(info.notBefore - now)}.`,
      [t`Sync both clocks with NTP, then run the same command again:`, 'timedatectl'],
      'clock',
    );
  const chain = orderChain(leaf, others, now).chain.filter((each) => !each.info.selfSigned);
  const sentChain = chain.map((each) => each.info);
  // With 'usages', the certificate may have more EKUs than were asked for.
  const differences = findLeafProblems(spec, info, now, anchor.info, sentChain, 'usages');
  if (differences.length > 0)
    throw createError(
      t`The certificate that Vault signed does not match what ${spec.id} needs.`,
      `${differences.join('; ')}.`,
      roleAdvice,
    );
  const verification = verifyForRole(spec.role, {
    leaf: toCertificatePem(leaf, ...chain),
    roots: toCertificatePem(anchor),
    now,
  });
  if (!verification.ok)
    throw createError(
      t`etcd would reject the certificate that Vault signed for ${spec.id}.`,
      verification.problems.map(({ message }) => message).join(' '),
      roleAdvice,
    );
  return [leaf, ...chain];
}
