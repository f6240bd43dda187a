/** An existing CA, with or without its key, in files on this machine or on a member. Its key is never written anywhere. */

import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { formatCount } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readUtf8 } from '../../base/regular-file.ts';
import { DAY_MS, formatDay } from '../../base/time.ts';
import { createIntermediate } from '../../pki/ca.ts';
import { inspectCertificate, parseCertificates, toCertificatePem } from '../../pki/certificate.ts';
import { formatCertificateName } from '../../pki/problems.ts';
import { createAuthority } from '../../pki/signing-authority.ts';
import type { Anchor, LeafSpec } from '../../pki/types.ts';
import type { KnownCa } from '../../plan/controller-state.ts';
import { note, stop } from '../../plan/finding.ts';
import type { AuthorityFacts } from '../../plan/input.ts';
import type { Profile } from '../../profile/schema.ts';
import { type AskPassphrase, openOwnCa } from '../own.ts';
import { findOriginalOrCopy } from '../packed-copies.ts';
import { type CaSource, createFacts, type SourceOptions } from '../types.ts';
import { capDays, evaluateCa } from './evaluate.ts';
import { CaFileError, formatFileName, listHosts } from './files.ts';
import { type ExistingCa, loadExistingCa } from './load.ts';
import { signTrialCertificates } from './trial-signing.ts';

type ExistingSettings = NonNullable<Profile['ca']['existing']>;

export interface ExistingSourceOptions
  extends Pick<SourceOptions, 'profile' | 'profileArg' | 'state' | 'transports' | 'environment' | 'signal' | 'now'> {
  /** Prompts for the passphrase of the existing CA's key. */
  ask: AskPassphrase;
  /** Prompts for the passphrase of the cluster's own intermediate CA. */
  askOwn: AskPassphrase;
}

/** @throws WizardError `bug` for a profile that names no existing CA */
export function createExistingSource(options: ExistingSourceOptions): CaSource {
  const { profile, state, now, askOwn } = options;
  const { existing } = profile.ca;
  if (existing === undefined) throw new WizardError('bug', t`The profile does not specify an existing CA.`);
  const { intermediate } = existing;
  const fileName = formatFileName({ path: existing.certFile, host: existing.host });
  // Without a key, an external CA signs CSRs ('requests'); with one, certificates are signed in this run ('now').
  const defaultFacts = createFacts(t`the CA in ${fileName}`, existing.keyFile === undefined ? 'requests' : 'now');

  // The existing CA is the "parent" of the cluster's intermediate. Once it is loaded, the last answer is the right one.
  let parentPassphrase: string | undefined;
  const ask: AskPassphrase = async (question) => {
    parentPassphrase = await options.ask(question);
    return parentPassphrase;
  };
  // An intermediate CA that this run has created may have the parent's passphrase, which is not asked for again.
  let inheritedPassphrase: string | undefined;
  const askForIntermediate: AskPassphrase = async (question) =>
    (question.retry ? undefined : inheritedPassphrase) ?? askOwn(question);

  let loadingCa: Promise<ExistingCa> | undefined;
  const load = async (): Promise<ExistingCa> => {
    loadingCa ??= loadTrustedCa({ ...options, ask }, existing);
    try {
      return await loadingCa;
    } catch (thrown) {
      // The wizard checks again after the user has corrected the files.
      loadingCa = undefined;
      throw thrown;
    }
  };

  /** @throws WizardError `pki` without a usable CA and its key */
  const loadSigner = async () => {
    const { ca, chain, key } = await load().catch((thrown: unknown) => {
      if (!(thrown instanceof CaFileError)) throw thrown;
      const { what, why, remedy } = thrown.finding;
      throw new WizardError('pki', what, { why, next: remedy, host: existing.host });
    });
    if (key !== undefined) return { certificate: ca, chain, key };
    throw new WizardError(
      'pki',
      t`${profile.name} uses an external CA: the key for ${formatCertificateName(ca)} is not available on this computer.`,
      {
        why: t`The profile specifies no key (ca.existing.keyFile), so certificate signing requests (CSRs) are generated instead.`,
        next: [
          t`Generate the CSRs, have them signed, then run the same command again:`,
          `etcd-wizard replay ${options.profileArg}`,
        ],
      },
    );
  };

  return {
    async inspect(due): Promise<AuthorityFacts> {
      const savedCas = (await state.read()).ca;
      // The cluster has one CA for client traffic, and optionally another for peer traffic.
      const anchors: Anchor[] = profile.ca.peers === 'same' ? ['client'] : ['client', 'peer'];
      // Once the intermediates exist they do all the signing, so the parent's files need not be read.
      if (intermediate && anchors.every((anchor) => savedCas[anchor] !== undefined))
        return {
          ...defaultFacts,
          name: t`${profile.name}’s own CA`,
          signs: 'now',
          cappedDays: capDaysByOwnCas(savedCas, due, now()),
        };
      let existingCa: ExistingCa;
      try {
        existingCa = await load();
      } catch (thrown) {
        if (!(thrown instanceof CaFileError)) throw thrown;
        return { ...defaultFacts, findings: [thrown.finding] };
      }
      return { ...defaultFacts, ...(await inspectCa(existingCa, existing, due, defaultFacts.name, now)) };
    },

    async mint(_anchor, { commonName, validityDays }) {
      if (!intermediate) throw new WizardError('bug', t`${profile.name} does not have its own CA.`);
      const { keyAlgorithm } = profile.certificates;
      return createIntermediate(await loadSigner(), { commonName, keyAlgorithm, validityDays, now: now() });
    },

    // Guard: an intermediate CA's key is protected at least as well as the key that signed it. Setup and CA rotation encrypt it
    // with this passphrase, unless the user has chosen another one.
    async getParentPassphrase() {
      await loadSigner();
      inheritedPassphrase = parentPassphrase;
      return inheritedPassphrase;
    },

    async open() {
      if (intermediate) return openOwnCa(profile, state, now, askForIntermediate);
      const signer = await loadSigner();
      return createAuthority({ client: signer, peer: signer }, now);
    },

    close() {
      parentPassphrase = undefined;
      inheritedPassphrase = undefined;
      loadingCa = undefined;
      return Promise.resolve();
    },
  };
}

/** Evaluates the CA and, if it is usable and has a key, signs trial certificates with it. */
async function inspectCa(
  existingCa: ExistingCa,
  existing: ExistingSettings,
  due: readonly LeafSpec[],
  defaultName: string,
  now: () => number,
) {
  const { intermediate } = existing;
  const fileName = formatFileName({ path: existing.certFile, host: existing.host });
  const hosts = listHosts(existing);
  const { ca, chain, key } = existingCa;
  const input = { ca, chain, intermediate, due, certFile: existing.certFile, hosts, now: now() };
  const findings = [...existingCa.findings, ...evaluateCa(input)];
  if (key === undefined && intermediate)
    findings.push(
      stop('ca-key-missing', hosts, {
        what: t`${fileName} contains no private key, and the profile does not specify one.`,
        why: t`The CA must sign an intermediate CA for etcd (ca.existing.intermediate: true).`,
        remedy: [t`Set ca.existing.keyFile to the key file.`],
      }),
    );
  const isUsable = findings.every(({ severity }) => severity !== 'stop');
  if (key !== undefined && isUsable) {
    const trial = await signTrialCertificates({ ...input, key });
    // A warning about the chain already explains, more precisely, why clients that trust only the root would refuse.
    const isReported = findings.some(({ id }) => id.startsWith('ca-chain-') || id === 'ca-weak-signature');
    findings.push(...trial.filter(({ id }) => id !== 'ca-root-refuses' || !isReported));
  }
  const chainPem = toCertificatePem(...chain) || undefined;
  return {
    name: cleanLine(ca.info.commonName ?? (ca.info.subject || defaultName)),
    anchors: intermediate ? {} : { client: toCertificatePem(ca) },
    chainPem,
    signs: key === undefined ? 'requests' : 'now',
    checks: isUsable ? [...existingCa.checks, ...listChecks(existingCa, now())] : existingCa.checks,
    findings,
    cappedDays: capDays(ca.info.notAfter, due, now()),
  } satisfies Partial<AuthorityFacts>;
}

/** Loads the CA, with the certificate that members trust: the old one where the CA was renewed with the same key. */
async function loadTrustedCa(options: ExistingSourceOptions, existing: ExistingSettings): Promise<ExistingCa> {
  const { profile, state, profileArg, now } = options;
  // With an intermediate, the state folder and the profile's fingerprint describe the intermediate, not this CA.
  const trustedPem = existing.intermediate ? undefined : (await state.read()).ca.client?.certificatePem;
  const [trustedCa] = trustedPem === undefined ? [] : parseCertificates(trustedPem);
  const fingerprint = existing.intermediate ? undefined : (trustedCa?.info.fingerprint ?? profile.ca.fingerprint);
  const existingCa = await loadExistingCa({
    ...options,
    existing: await withPackedCopies(options, existing),
    now: now(),
    fingerprint,
  });
  const { ca } = existingCa;
  const isRenewed =
    trustedCa !== undefined &&
    trustedCa.info.fingerprint !== ca.info.fingerprint &&
    trustedCa.info.publicKey === ca.info.publicKey &&
    trustedCa.rawSubject.equals(ca.rawSubject);
  if (!isRenewed) return existingCa;
  const finding = note('ca-renewed', listHosts(existing), {
    what: t`${formatCertificateName(ca)} was renewed with the same key, but members still trust its old certificate.`,
    why: t`Certificates signed with this key are valid under both until the old CA certificate expires.`,
    remedy: [t`To roll out the new CA certificate:`, `etcd-wizard certs rotate-ca ${profileArg}`],
  });
  return { ...existingCa, ca: trustedCa, findings: [...existingCa.findings, finding] };
}

/**
 * Replaces the paths of files that this computer lacks with the copies from an imported profile (see packed-copies.ts).
 */
async function withPackedCopies(
  { state, environment }: ExistingSourceOptions,
  existing: ExistingSettings,
): Promise<ExistingSettings> {
  if (existing.host !== undefined) return existing;
  const find = (path: string) => findOriginalOrCopy(path, state.folder, environment.HOME);
  const certFile = find(existing.certFile);
  const withCopies = { ...existing, certFile, chainFile: existing.chainFile && find(existing.chainFile) };
  // Without a copy in use there is nothing to compare. With an intermediate, the cluster trusts that instead of this
  // CA.
  if (certFile === existing.certFile || existing.intermediate) return withCopies;
  // The CA may have been replaced since the import, so the copy counts only if it has the key that the cluster trusts.
  const trusted = await state.cas.read('client');
  if (trusted === undefined) return withCopies;
  const listKeys = (pem: string) => parseCertificates(pem).map(({ info }) => info.publicKey);
  const keys = listKeys(await readUtf8(certFile, MAX_BYTES.pem));
  return listKeys(trusted.certificatePem).some((key) => keys.includes(key)) ? withCopies : existing;
}

/** By leaf id: the shortened validity in days, where the cluster's own CA expires before the certificate would. */
function capDaysByOwnCas(
  savedCas: Partial<Record<Anchor, KnownCa>>,
  due: readonly LeafSpec[],
  now: number,
): Record<string, number> {
  const entries = Object.entries(savedCas).flatMap(([anchor, { certificatePem }]) => {
    const leaves = due.filter((spec) => spec.anchor === anchor);
    return Object.entries(capDays(inspectCertificate(certificatePem).notAfter, leaves, now));
  });
  return Object.fromEntries(entries);
}

function listChecks({ ca, key, chain }: ExistingCa, now: number): string[] {
  const { info } = ca;
  const years = Math.floor((info.notAfter - now) / (365.25 * DAY_MS));
  const end = formatDay(info.notAfter);
  return [
    t`${formatCertificateName(ca)} is a CA (${info.publicKeyAlgorithm}), valid until ${end}${years > 0 ? t`, ${formatCount(years, 'year')} from now` : ''}.`,
    ...(key === undefined ? [] : [t`etcd will accept its certificates (verified with in-memory test certificates).`]),
    // A CA that is not self-signed, and whose issuers are unknown.
    ...(chain.length === 0 && !info.selfSigned
      ? [t`It is an intermediate CA and the only CA that members trust.`]
      : []),
  ];
}
