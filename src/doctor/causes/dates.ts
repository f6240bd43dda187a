/**
 * Validity and clocks. When a side refuses a certificate by its dates, the certificate or a clock is wrong; the line shows whose
 * clock.
 */

import { t } from '../../base/language.ts';
import { getValidity } from '../../pki/expiry.ts';
import { findRenewalFailure } from '../../plan/renewal-failure.ts';
import { anyCaseOf } from '../any-of.ts';
import { judgeOnce } from '../log/whole-text.ts';
import { CLIENT, findMember, formatSide, formatTime } from '../queries.ts';
import { collectClocks, formatDuration, getHostClockError, getTrueTime } from '../rules/clocks.ts';
import { ofMembers, type Rule } from '../rules/frame.ts';
import { detectPrintedExpiry } from '../rules/printed-certificates.ts';
import { findRefusedDials } from '../rules/trust.ts';
import type { LineRule } from '../types.ts';
import { inFamily, likely, likelyInLine, possible, states, statesInLine } from './family.ts';

/** Go prints the clock of the side that refuses, and the limit that it compared with. */
const DATE =
  /certificate has expired or is not yet valid(?:: current time (?<now>\S+) is (?<order>after|before) (?<limit>\S+?))?(?=["\s),]|$)/;

/** Go up to 1.13 prints no times, and a terminal may have cut them off. */
export const DATE_WITHOUT_TIMES =
  /certificate has expired or is not yet valid(?!: current time \S+ is (?:after|before))/;

/**
 * Clocks before this date are wrong, because clusters are younger: a Pi without a battery clock boots into 1970 or the date of
 * its image.
 */
const LONG_AGO = Date.UTC(2016, 0, 1);

/** A log has the certificates that its host refuses, and these are never its own. */
const OF_REMOTES = t`Renew the certificates of {remotes}: those are the ones that are refused.`;

const dateRule = (order: 'after' | 'before', rule: Omit<LineRule, 'match'>): LineRule => ({
  match: DATE,
  certainty: 'likely',
  on: 'both',
  blames: 'other',
  ...rule,
  when: (line, match, lines) =>
    match.groups?.order === order && !clockIsAbsurd(match.groups.now) && (rule.when?.(line, match, lines) ?? true),
});
const clockIsAbsurd = (now: string | undefined): boolean => now !== undefined && Date.parse(now) < LONG_AGO;

/** A member compares its clock with that of each peer. */
const DRIFT = /found high clock drift|the clock difference against peer \S+ is too high|clock (?:skew|drift)/i;
const hasErrors = judgeOnce((lines) => lines.some(({ error }) => error !== ''));

/** More than the error of any HTTP date: such a clock is wrong even if all certificates are still valid. */
const ABSURD_MS = 300_000;

/** TLS alert 45 (RFC 8446, 6.2), which Go also sends for a certificate that is not yet valid. */
const EXPIRED = 45;

/**
 * A member refuses a certificate by its dates that is valid by our clock. If nothing else is known of its clock, that clock is
 * wrong.
 */
const detectRefusalByDates: Rule = (evidence) =>
  findRefusedDials(evidence).flatMap((dial) => {
    const { certificate } = evidence.client ?? {};
    const [leaf] = certificate?.certificates ?? [];
    const now = getTrueTime(evidence);
    if (dial.alert !== EXPIRED || leaf === undefined || getValidity(leaf, now) !== 'valid') return [];
    if (findMember(evidence, dial.to)?.clock !== undefined) return [];
    return {
      certainty: 'likely',
      hosts: [dial.to],
      text: t`${dial.url} refuses ${certificate?.path} by its dates (alert ${EXPIRED}), although it is valid from ${formatTime(leaf.notBefore)} to ${formatTime(leaf.notAfter)} and the time here is ${formatTime(now)}.`,
    };
  });

/** Clocks that drift apart: etcd warns from one second on. */
const detectClockDrift: Rule = (evidence) =>
  collectClocks(evidence).flatMap(({ host, synchronised }) => {
    const off = getHostClockError(evidence, host);
    if (host === CLIENT || off === 0) return [];
    const kept = synchronised === false ? t`, and no time service corrects it` : '';
    return {
      certainty: Math.abs(off) >= ABSURD_MS ? 'proved' : 'likely',
      hosts: [host],
      text: t`The clock of ${formatSide(host)} is ${formatDuration(off)} ${off > 0 ? t`ahead` : t`behind`}${kept}; etcd warns from 1 s on.`,
    };
  });

const detectRenewalFailure = ofMembers(({ name, facts, files }, evidence) => {
  const why =
    facts &&
    findRenewalFailure(files['server-cert']?.certificates.slice(0, 1) ?? [], getTrueTime(evidence), facts.files);
  return why && t`${name} could not renew its certificates by itself. ${why}`;
});

export const DATES = inFamily('dates', [
  {
    id: 'certificate-expired',
    title: t`A certificate has expired`,
    explanation: t`Both sides refuse a certificate after its last day. If the clock of the side that refuses is right, a new certificate is needed. The expired certificate may also be a CA above it, because the message is the same.`,
    confusedWith: {
      'clock-wrong': t`Compare the clock of the host that printed the line (its "current time", if the line has one) with the real time. If they differ, that clock is wrong.`,
      'ca-expired': t`Compare notAfter of the certificate and of its CAs. That shows which one has expired.`,
    },
    lineRules: [
      dateRule('after', { certainty: 'likely', words: ['…', OF_REMOTES] }),
      possible(DATE_WITHOUT_TIMES, { blames: 'other', words: ['…', OF_REMOTES] }),
      likelyInLine(
        anyCaseOf([
          /certificate has expired(?! or)/,
          'ERR_CERT_DATE_INVALID',
          /UTC +<invalid>/,
          'CertificateExpired',
          /invalid peer certificate: (?:certificate )?expired/,
          'SEC_ERROR_EXPIRED_CERTIFICATE',
          'CERT_E_EXPIRED',
          'SEC_E_CERT_EXPIRED',
          /bad_cert,\s?cert_expired/,
          'certificate chain uses expired',
          'timestamp check failed',
          /\bCertExpired\b/,
          'CERT_HAS_EXPIRED',
          'verify error:num=10:',
          'error 10 at 0 depth',
        ]),
        { blames: 'other' },
      ),
    ],
    observe: detectPrintedExpiry,
    words: [
      t`Issue the certificate again and install it; etcd uses a renewed server or peer pair from the next handshake on, without a restart.`,
      t`With a profile: certs renew. Without one: the tool that issued it (kubeadm certs renew, cfssl, openssl, Vault).`,
    ],
    commands: ['etcd-wizard certs renew PROFILE', 'openssl x509 -in {file} -noout -subject -dates'],
    fixedBy: 'renew',
  },
  {
    id: 'ca-expired',
    title: t`The CA itself has expired`,
    explanation: t`When a CA has expired, every certificate that it signed is refused, whatever its own dates say. Renewing those certificates does not help. Renew the CA (same key, new dates), or replace it (trust the new one beside the old until every host has it).`,
    confusedWith: {
      'certificate-expired': t`If the end time in the line is notAfter of the certificate itself, only the certificate has expired.`,
    },
    lineRules: [statesInLine(/error 10 at [1-9] depth/, { blames: 'nobody' })],
    leadsTo: ['certificate-expired'],
    words: [
      t`Renew the CA with the same key and name, or replace it with overlap: first trust both CAs on every host, then issue certificates from the new one, then remove the old one.`,
      t`With a profile, certs rotate-ca does that. When the CA has expired already, all members change at once, and every client needs its new files afterwards.`,
      t`Replace an expired intermediate CA in the certificate file that includes it: etcd reads that file on every handshake.`,
      t`Then restart the members one by one: etcd reads its CA file only at its start.`,
    ],
    commands: ['etcd-wizard certs rotate-ca PROFILE', 'openssl x509 -in {file} -noout -subject -dates'],
    fixedBy: 'new-ca',
  },
  {
    id: 'host-renewal-failed',
    title: t`A host fails to renew its certificates by itself`,
    explanation: t`The profile has renewOnHosts: each host has Vault sign new certificates when two thirds of the life of the old ones are over, and tries every hour. The old ones stay in use, and expire if that goes on.`,
    observe: detectRenewalFailure,
    leadsTo: ['certificate-expired'],
    words: [
      t`Renew the certificates from here meanwhile.`,
      t`Correct the reason. If Vault refuses the login, a replay gives the host a new one.`,
    ],
    commands: [
      'etcd-wizard certs renew PROFILE',
      ({ unit }) => unit && 'sudo journalctl -u etcd-wizard-renewal -n 20 --no-pager',
    ],
    fixedBy: 'renew',
  },
  {
    id: 'certificate-not-yet-valid',
    title: t`A certificate is not yet valid`,
    explanation: t`A certificate also has a first moment. If it was issued on a machine whose clock is ahead, it cannot be used until the other clocks have caught up. More often it is the other way round: the clock of the host that refuses is behind.`,
    confusedWith: {
      'clock-wrong': t`Compare the current time in the line with the real time. If it is behind, the clock of that host is wrong and the certificate is fine.`,
    },
    lineRules: [
      dateRule('before', {
        certainty: 'likely',
        values: ({ groups }) => ({
          gap: formatDuration(Date.parse(groups?.limit ?? '') - Date.parse(groups?.now ?? '')),
        }),
        words: [
          t`The certificate begins {gap} after the time that the host which refuses it has. Either that clock is behind, or the one of the machine that made the certificate was ahead then: compare both with the real time, and set the one that is off.`,
          t`If it was ahead, make the certificate again once that clock is right, or wait for that time. A hardware clock that keeps the local time is ahead at each boot until a time service has corrected it: "sudo hwclock --systohc" sets it.`,
        ],
        commands: ['date -u', 'timedatectl', 'openssl x509 -in {file} -noout -dates'],
      }),
      likelyInLine(
        /certificate is not yet valid|CertificateNotYetValid|invalid peer certificate: (?:certificate )?not valid yet|NotValidYet|not yet been activated|chain uses not yet valid|\bCertNotValidYet\b|CERT_NOT_YET_VALID|verify error:num=9:/i,
        { blames: 'other', when: ({ raw }) => !/has expired or is not yet valid/.test(raw) },
      ),
    ],
    words: [
      t`Compare the clocks of all hosts and of the machine that issued it; set the one that is off.`,
      t`If the clocks are right, issue the certificate again: a few minutes of backdating avoid this.`,
    ],
    commands: ['date -u', 'openssl x509 -in {file} -noout -dates'],
    fixedBy: 'renew',
  },
  {
    id: 'clock-wrong',
    title: t`The clock of a host is wrong`,
    explanation: t`A Raspberry Pi has no clock that runs without power. Until it has asked a time server it has an old date, and every certificate looks not yet valid. Virtual machines that were paused have the same trouble. The certificates are fine; the clock has to be set, and kept right.`,
    confusedWith: {
      'certificate-not-yet-valid': t`If the current time in the line is the real time, the clock is right and the certificate is not valid yet.`,
    },
    lineRules: [
      states(DATE, {
        summary: t`HOST has the time $1, so every certificate looks not yet valid there.`,
        when: (_line, { groups }) => groups?.order === 'before' && clockIsAbsurd(groups.now),
      }),
      likely(DRIFT, { blames: 'nobody', when: (_line, _match, lines) => !hasErrors(lines) }),
      // etcd itself does not need exact clocks: next to errors, clock drift is rarely their cause.
      possible(DRIFT, { blames: 'nobody', when: (_line, _match, lines) => hasErrors(lines) }),
    ],
    observe: [detectRefusalByDates, detectClockDrift],
    leadsTo: ['certificate-not-yet-valid', 'certificate-expired'],
    words: t`Set the clock and let a time service keep it right: chrony, systemd-timesyncd, or ntpd on Alpine. On a Pi it has to run before etcd.`,
    commands: ['date -u', 'sudo timedatectl set-ntp true', 'timedatectl timesync-status'],
    fixedBy: 'clock',
  },
]);
