/** The wizard's questions about certificates: key type, validity, clients and extra names. */

import { parseDuration, SECONDS_PER_DAY } from '../../base/duration.ts';
import { formatCount } from '../../base/format.ts';
import { getLocale, t } from '../../base/language.ts';
import { MAX_COUNT } from '../../base/limits.ts';
import { CLIENT_NAME, isCertificateName } from '../../profile/names.ts';
import type { KeyAlgorithm } from '../../profile/schema.ts';
import { listDefaultClients } from '../consumers.ts';
import { trimAddress } from '../host-lists/words.ts';
import { splitWords } from '../hosts.ts';
import { listExtraSans } from '../sans.ts';
import type { Answers, ProfilePart, QuestionEntry } from '../types.ts';
import { choosesOwnCa, getDefaultValidity } from '../validity.ts';
import { validateList } from './common.ts';

declare module '../types.ts' {
  interface Answers {
    /**
     * usual: the defaults. own: ask for each setting. renewed: the defaults, and a timer on this computer renews them.
     * The timer is not part of the profile, so `fromProfile` never returns 'renewed'.
     */
    certificates?: 'usual' | 'own' | 'renewed';
    keyAlgorithm?: KeyAlgorithm;
    validityDays?: number;
    /** Common names of client certificates. */
    clients?: string[];
    extraSans?: string[];
    /** Names and addresses added in the table of certificates. */
    sanTable?: string[];
  }
}

/** Splits a list of names and addresses. A pasted URL is reduced to its host. */
const splitNames = (text: string): string[] => splitWords(text).map(trimAddress);
const validateNames = (text: string): string | undefined =>
  validateList(splitNames(text).join(' '), isCertificateName, t`a DNS name or an IP address`, MAX_COUNT.extraNames);

const isCustomized = ({ certificates }: Answers): boolean => certificates === 'own';
function describeClients(answers: Answers): string {
  const names = listDefaultClients(answers);
  return names.length === 1 ? t`one client named ${names[0]}` : t`clients ${names.join(', ')}`;
}
/** With Vault the role determines the type of key. */
const hasVaultRole = ({ caSource }: Answers): boolean => caSource === 'vault';

function describeDefaults(answers: Answers): string {
  const clients = describeClients(answers);
  if (hasVaultRole(answers)) return t`5 years or the role’s limit; ${clients}.`;
  if (!choosesOwnCa(answers)) return t`P-256 keys, valid for 5 years, ${clients}.`;
  return answers.caSource === 'existing'
    ? t`P-256 keys, valid for 20 years or as long as your CA, ${clients}.`
    : t`P-256 keys, valid for 20 years, ${clients}.`;
}

export const CERTIFICATES: readonly QuestionEntry[] = [
  {
    id: 'certificates',
    kind: 'choice',
    title: t`Use default certificates?`,
    label: t`Certificates`,
    why: t`All connections to and between members are encrypted, and both sides present a certificate. The defaults suit almost everyone: P-256 keys (with Vault, whatever its role requires), valid for 20 years (5 if Vault or your CA signs them), a client certificate named root for you and one for each application that will use etcd. The health view shows how many days are left.`,
    hint: (answers) =>
      hasVaultRole(answers)
        ? t`fine for most setups: the Vault role decides most of it anyway`
        : t`fine for most setups: fast on a Pi and supported everywhere`,
    default: () => 'usual',
    choices: (answers) => {
      const isVault = hasVaultRole(answers);
      return [
        {
          value: 'usual',
          label: t`yes, defaults`,
          summary: t`default`,
          detail: describeDefaults(answers),
        },
        {
          value: 'own',
          label: t`no, customize`,
          summary: t`custom`,
          detail: isVault
            ? t`Validity, clients and other names; Vault sets the key type.`
            : t`Key type, validity, clients and other names.`,
        },
        {
          value: 'renewed',
          label: t`yes, and renew automatically`,
          summary: t`default, renewed automatically`,
          detail: t`Defaults, plus a user timer on this computer that renews them.`,
        },
      ];
    },
    toProfile: (answers) => {
      if (isCustomized(answers)) return {};
      const clients = listDefaultClients(answers);
      // The profile's default is one client named `root`.
      return clients.length > 1 ? writeClients(clients) : {};
    },
    fromProfile: ({ certificates: { keyAlgorithm, validityDays, clients } = {} }, answers) => {
      const names = clients?.map(({ commonName }) => commonName).join(' ');
      const hasUsualClients = names === undefined || names === listDefaultClients(answers).join(' ');
      // A profile may state the own CA's default.
      const isStatedDefault = choosesOwnCa(answers) && validityDays === getDefaultValidity(answers);
      const hasUsualValidity = validityDays === undefined || isStatedDefault;
      return { certificates: keyAlgorithm === undefined && hasUsualValidity && hasUsualClients ? 'usual' : 'own' };
    },
  },
  {
    id: 'keyAlgorithm',
    kind: 'choice',
    title: t`Which key type?`,
    label: t`Keys`,
    why: t`All of these are secure today. P-256 is by far the fastest on small computers and works with anything that supports TLS 1.2. Use RSA for old clients or if a policy requires it. This applies to every certificate and every CA the wizard creates; an existing CA keeps its key.`,
    hint: () => t`ECDSA P-256: fast on a Pi and supported everywhere`,
    when: (answers) => isCustomized(answers) && !hasVaultRole(answers),
    default: () => 'ecdsa-p256',
    choices: () => [
      { value: 'ecdsa-p256', label: 'ECDSA P-256', detail: t`Fast and small; the usual choice.` },
      { value: 'ecdsa-p384', label: 'ECDSA P-384', detail: t`If required by policy; slightly slower.` },
      { value: 'rsa-2048', label: 'RSA 2048', detail: t`For old clients.` },
      { value: 'rsa-3072', label: 'RSA 3072', detail: t`If required by policy.` },
      { value: 'rsa-4096', label: 'RSA 4096', detail: t`If required by policy; slow on a Pi.` },
    ],
    profileField: 'certificates.keyAlgorithm',
  },
  {
    id: 'validityDays',
    kind: 'number',
    title: t`How long should certificates be valid?`,
    label: t`Days valid`,
    why: t`A member becomes unreachable when its certificate expires. A long lifetime means fewer renewals; a short one limits the damage if a key is stolen. Renewal needs no downtime: etcd reloads its certificates for every connection.`,
    hint: () => t`days, or a duration such as 5 years or 18 months`,
    explainText: describeValidity,
    when: isCustomized,
    default: (answers) => String(getDefaultValidity(answers)),
    defaultHelp: t`7300; 1825 if Vault or your CA signs them`,
    validate: (text) => {
      const days = parseDays(text);
      return days >= 1 && days <= MAX_DAYS
        ? undefined
        : t`Type a number of days from 1 to 36500, or a duration such as 5 years.`;
    },
    parse: (text) => ({ validityDays: parseDays(text) }),
    profileField: 'certificates.validityDays',
  },
  {
    id: 'clients',
    kind: 'list',
    title: t`Which clients need a certificate?`,
    label: t`Clients`,
    why: t`Every client needs a certificate to read or write. One for yourself is enough to start. Give each application its own, so you can replace one without affecting the rest. If you enable etcd authentication, this name is the user name.`,
    hint: (answers) =>
      t`names separated by spaces; root is for you${listDefaultClients(answers).length > 1 ? t`, the rest are for applications that will use etcd` : ''}`,
    when: isCustomized,
    default: (answers) => listDefaultClients(answers).join(' '),
    validate: (text) => {
      if (splitWords(text).length === 0)
        return t`Add at least one client, such as root: the cluster is unusable without one.`;
      if (new Set(splitWords(text)).size < splitWords(text).length) return t`Type each name only once.`;
      return validateList(
        text,
        (word) => CLIENT_NAME.test(word),
        t`a client name: letters, digits, ".", "_", "-", ":", "@"`,
        MAX_COUNT.clients,
      );
    },
    toProfile: ({ clients }) => (clients === undefined ? {} : writeClients(clients)),
    fromProfile: ({ certificates }) => ({ clients: certificates?.clients?.map(({ commonName }) => commonName) }),
  },
  {
    id: 'extraSans',
    kind: 'list',
    title: t`Which other names or addresses will clients use?`,
    label: t`Other names`,
    why: t`A client rejects a server whose certificate does not cover the name it connected to. Add any load balancer name, virtual IP or name that resolves to all members. Each host’s own address and names are always included.`,
    hint: () => t`usually none; separate with spaces, *.home is allowed`,
    when: isCustomized,
    validate: validateNames,
    parse: (text) => ({ extraSans: splitNames(text) }),
    // There is no `toProfile`, because the next question writes these names together with its own.
    fromProfile: ({ certificates }) => ({ extraSans: certificates?.extraSans }),
  },
  {
    id: 'sanTable',
    kind: 'sans',
    title: t`What each certificate will cover`,
    label: t`Extra names`,
    why: t`A certificate lists the names and addresses its host can be reached at (its SANs). Using any other fails with "certificate is valid for …, not …", the most common TLS error. Make sure the table has every name and address you will use. Server certificates are presented to clients, peer certificates to other members. Anything you add goes into every server certificate.`,
    hint: () => t`the members’ own addresses and names are always covered`,
    validate: validateNames,
    parse: (text) => ({ sanTable: splitNames(text) }),
    toProfile: (answers) => ({ certificates: { extraSans: listExtraSans(answers) } }),
    // With custom certificates, the previous question has already read the profile's names.
    fromProfile: ({ certificates: { extraSans = [] } = {} }, answers) =>
      isCustomized(answers) || extraSans.length === 0 ? {} : { sanTable: [...extraSans] },
  },
];

const MAX_DAYS = 36_500;

/** Whole days; 0 for anything else. */
const parseDays = (text: string): number => Math.round((parseDuration(text, SECONDS_PER_DAY) ?? 0) / SECONDS_PER_DAY);

/** "1825 days (5 years), until 19 December 2031" @param now in epoch milliseconds */
export function describeValidity(text: string, now: number): string | undefined {
  const days = parseDays(text);
  if (days < 1 || days > MAX_DAYS) return undefined;
  const years = Math.round(days / 36.5) / 10; // days / 365, rounded to one decimal
  const span = `${formatCount(days, 'day')}${years >= 1 ? ` (${formatCount(years, 'year')})` : ''}`;
  const end = new Date(now + days * SECONDS_PER_DAY * 1000);
  const date = end.toLocaleDateString(getLocale(), { day: 'numeric', month: 'long', year: 'numeric' });
  // A bare number always means days, but the user may have meant a small one as years.
  const mayMeanYears = /^\s*\d{1,2}\s*$/.test(text);
  return t`${span}, until ${date}${mayMeanYears ? t`; for years, type "${formatCount(days, 'year')}"` : ''}`;
}

const writeClients = (names: readonly string[]): ProfilePart => ({
  certificates: { clients: names.map((commonName) => ({ commonName })) },
});
