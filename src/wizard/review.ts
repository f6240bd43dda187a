/** The warnings and notes that the wizard shows below its list of all answers. */

import { formatAlternatives } from '../base/format.ts';
import { t } from '../base/language.ts';
import { flatten } from '../base/nested.ts';
import { getQuorum } from '../etcd/members.ts';
import { compareVersions, KUBEADM_MINIMUM } from '../etcd/versions.ts';
import { usesStaticPods } from '../profile/kubeadm.ts';
import { findArchiveVersion, listArchiveHints } from './archives.ts';
import { findBetterRelease, listInstallHints } from './automatic-install.ts';
import { canIssueIntermediate, canRequireNames, getSharedUse, hasCaKey } from './ca-capabilities.ts';
import { findConsumersWithoutClient, listConsumers } from './consumers.ts';
import { findChosenCa } from './found-ca.ts';
import { describeLocalNames } from './questions/names.ts';
import { listSanHints } from './sans.ts';
import type { Answers, Hint } from './types.ts';
import { choosesOwnCa } from './validity.ts';
import { isPlainHttp } from './vault-fields.ts';
import { describeEvenCount, findCriticalZones } from './zones.ts';

const warn = (text: string): Hint => ({ severity: 'warn', text });
const note = (text: string): Hint => ({ severity: 'note', text });

/** The most important ones come first. */
export const listHints = (answers: Answers): Hint[] => [
  ...listCaHints(answers),
  ...listInstallHints(answers),
  ...listArchiveHints(answers),
  ...listVersionHints(answers),
  ...listHostHints(answers),
  ...listKubeletHints(answers),
  ...listConsumerHints(answers),
  ...listRenewalHints(answers),
  ...listSanHints(answers).map(({ severity, text }) => ({ severity, text })),
];

function listHostHints(answers: Answers): Hint[] {
  const { hosts = [] } = answers;
  const mdnsWarning = describeLocalNames(answers);
  const evenCountNote = describeEvenCount(hosts.length);
  const zones = findCriticalZones(hosts);
  return flatten([
    mdnsWarning !== undefined && warn(mdnsWarning),
    hosts.length === 2 && warn(t`2 members are less reliable than 1: if either is down, all writes fail. Use 1 or 3.`),
    evenCountNote !== undefined && note(evenCountNote),
    hosts.length > 7 &&
      note(
        t`With ${hosts.length} members, every write waits for ${getQuorum(hosts.length)} of them; 3, 5 or 7 is typical.`,
      ),
    zones.length > 0 && note(t`Losing zone ${formatAlternatives(zones)} stops the cluster: it would lose quorum.`),
  ]);
}

/** Warns if etcd may be too old for kubeadm. A package's version is not known until the hosts are inspected. */
function listVersionHints(answers: Answers): Hint[] {
  if (!listConsumers(answers).includes('kubeadm')) return [];
  const { install = 'auto', archives = [], etcdVersion } = answers;
  // The oldest etcd version that the latest kubeadm accepts.
  const { latest } = KUBEADM_MINIMUM;
  // The official release that is installed in place of an unsuitable package, if any.
  const release = findBetterRelease(answers);
  const isVersionKnown = usesStaticPods(answers) || install === 'archive' || release !== undefined;
  if (!isVersionKnown)
    return [
      note(
        t`kubeadm requires etcd ${latest} or later, and packages are often older. The plan checks the version. An official release avoids this.`,
      ),
    ];
  const version = usesStaticPods(answers) ? etcdVersion : (release ?? findArchiveVersion(archives));
  return version !== undefined && compareVersions(version, latest) < 0
    ? [warn(t`etcd ${version} is too old for current kubeadm versions, which require ${latest} or later.`)]
    : [];
}

function listKubeletHints(answers: Answers): Hint[] {
  if (!usesStaticPods(answers)) return [];
  return [
    note(
      t`Each host needs a kubelet and a container runtime; certificates go to /etc/kubernetes/pki${choosesOwnCa(answers) ? t`, with one CA for clients and peers, as in kubeadm` : ''}.`,
    ),
  ];
}

function listConsumerHints(answers: Answers): Hint[] {
  const { name = 'NAME' } = answers;
  const others = listConsumers(answers).filter((each) => each !== 'etcdctl');
  const withoutClient = findConsumersWithoutClient(answers);
  return flatten([
    withoutClient.length > 0 &&
      note(
        t`No client certificate is issued for ${withoutClient.join(', ')}, so it would have to share another client’s.`,
      ),
    others.length > 0 &&
      note(t`When etcd is up: ${others.map((each) => `etcd-wizard handoff ${each} ${name}`).join(', ')}.`),
  ]);
}

const listRenewalHints = ({ certificates, name = 'NAME' }: Answers): Hint[] =>
  certificates === 'renewed'
    ? [note(t`Once etcd is up, this computer will run "etcd-wizard certs renew ${name} --due" every few hours.`)]
    : [];

function listCaHints(answers: Answers): Hint[] {
  const { caSource, caUse, vaultReady, vaultUse, name = 'NAME' } = answers;
  const caFacts = caSource === 'existing' ? answers.caSeen : undefined;
  const isVault = caSource === 'vault';
  return flatten([
    caFacts?.isLeaf &&
      warn(
        t`${answers.caFile} is a server or client certificate, not a CA. Use the certificate of the CA that signed it.`,
      ),
    caFacts?.isLocked &&
      caUse === 'intermediate' &&
      note(
        t`Without its passphrase, the CA file cannot be checked yet. If this CA has path length 0, it cannot sign a separate CA for etcd: use --ca-use named, or pass --ca-passphrase-file to check now.`,
      ),
    caSource === 'existing' &&
      caUse === 'shared' &&
      warn(
        t`Any client with a certificate from this CA can read and change everything in etcd; ${adviseOnSharedCa(answers)}.`,
      ),
    getSharedUse(answers) === 'named' &&
      !canRequireNames(answers) &&
      warn(t`Patroni cannot connect if etcd requires specific names. Change how the CA is used.`),
    isSignedExternally(answers) &&
      note(
        t`The run writes signing requests (CSRs) and waits for the signed certificates in the same folder. You can stop and resume later.`,
      ),
    isVault &&
      answers.vaultPlainHttp === 'agreed' &&
      isPlainHttp(answers.vaultAddress) &&
      warn(t`Vault is used without TLS: anyone on the network path can read your token or password.`),
    isVault &&
      vaultReady === 'prepare' &&
      note(t`Vault is set up first: etcd-wizard vault prepare ${name}, then etcd-wizard replay ${name}.`),
    isVault &&
      vaultReady !== 'prepare' &&
      vaultUse === 'shared' &&
      warn(
        t`Any client with a certificate from this mount’s CA can read and change everything in etcd. To prevent this, use a dedicated mount or require specific names.`,
      ),
  ]);
}

function adviseOnSharedCa(answers: Answers): string {
  if (canIssueIntermediate(answers)) return t`an intermediate CA just for etcd prevents this`;
  return canRequireNames(answers) ? t`requiring specific names prevents this` : t`a CA just for etcd prevents this`;
}

/** The CA's key is not available here. */
const isSignedExternally = (answers: Answers): boolean =>
  answers.caSource === 'found'
    ? findChosenCa(answers)?.ca.keyFile === undefined
    : answers.caSource === 'existing' && !hasCaKey(answers);
