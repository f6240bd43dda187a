/**
 * Users may select a choice by its label in an answers file, a flag or piped input, so the labels of earlier releases
 * stay valid.
 */

import { t } from './language.ts';
import { normalizeName } from './nearest.ts';

/** Former English label → current label. When you reword a label, add a row, and update the rows that point to it. */
const listFormerLabels = (): Record<string, string> => ({
  // Wizard choices
  'the CA on this machine': t`the CA on ${t`this computer`}`,
  'it signs a separate CA for etcd': t`to sign a separate CA for etcd`,
  'directly, but only for certain names': t`directly, for specific names only`,
  'directly, though it signs for others, too': t`directly, even though it is shared`,
  'yes, the usual': t`yes, defaults`,
  'no, my own settings': t`no, customize`,
  'yes, and renew them automatically': t`yes, and renew automatically`,
  'what is installed': t`already installed`,
  'to be set up': t`needs setup`,
  'yes, but accept only certain names': t`yes, but require specific names`,
  'no, somebody else signs': t`no, an external CA signs`,
  'directly, but only certain names get in': t`directly, for specific names only`,
  'no, ask me': t`no, customize`,
  'yes, but only certain names get in': t`yes, but require specific names`,
  // Cluster menus
  Replay: t`Apply settings`,
  Delete: t`Forget`,
  'Hand-offs': t`Connect a client`,
  'Connect a program': t`Connect a client`,
  'Free space': t`Reclaim space`,
  'Renew what is due': t`Renew due`,
  'Save a snapshot': t`Take a snapshot`,
  'Save daily': t`Back up daily`,
  'Save now': t`Back up now`,
  'Restore single keys': t`Restore selected keys`,
  'all that was deleted here': t`everything deleted here`,
  'Copy elsewhere': t`Copy off-site`,
  Messages: t`Alerts`,
  'E-mail': t`Email`,
  'Program of your own': t`Custom program`,
  'End it': t`Turn off`,
  // Doctor menus
  'Choose what you see': t`Choose a symptom`,
  'Point at endpoints': t`Diagnose endpoints`,
  'Mend it': t`Fix`,
  'Look again': t`Check again`,
  'Check it': t`Run checks`,
  'The pasted settings': t`Pasted settings`,
  'Another program': t`Another client`,
  'Install the right files': t`Repair the client`,
  'Install the correct files': t`Repair the client`,
  'It still fails': t`Still failing`,
});

/** Former label or id of a symptom in the doctor's menu → its current id. */
const FORMER_SYMPTOMS: Record<string, string> = {
  'Another member called this one on the peer port and refused its certificate. Only that other member knows why.':
    'peer-refused-here',
  'The server could not load its own certificate for this connection; its log names the file.': 'internal-error-alert',
  'The other end closed the connection in the middle of the TLS handshake, without an alert.': 'handshake-cut',
  'error reading server preface: EOF, or connection closed': 'connection-closed',
  'unknown service etcdserverpb.KV; etcdserver: not capable; transport is closing': 'connection-closed',
  'Nothing came back in time, and the line does not tell whether the connection was made at all.': 'deadline-exceeded',
  'unable to get local issuer certificate; unable to verify the first certificate': 'server-refused',
  'UNAVAILABLE: io exception, and below it «Caused by: … Connection refused»': 'client-gives-no-reason',
  'curl: (58) … key values mismatch': 'client-files-unusable',
  'The handshake was finished and the connection closed without an alert: etcd does so after checks of its own.':
    'closed-after-handshake',
  'The member cannot join the others: the cluster has no quorum, or this member does not reach it.': 'publish-timeout',
  'The cluster has no leader: fewer than half of the members can talk to each other.': 'no-quorum',
  'The connection to another member was lost.': 'peer-inactive',
  'etcd could not write to its data directory; the error beside it says why.': 'write-failed',
  'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk':
    'requests-slow',
  '…:2380 is unhealthy: failed to commit proposal: context deadline exceeded': 'deadline-exceeded',
  'etcd found something that cannot be right, and stopped: its data contradicts itself, or this release has a bug.':
    'etcd-crashed',
  'tls: client offered only unsupported versions: […]': 'tls-disagreement',
  'transport-closing': 'connection-closed',
  silence: 'deadline-exceeded',
};

/**
 * Finds the choice that had the label `typed` in an earlier release. Call it only after no current value or label has
 * matched.
 */
export function findByFormerLabel<T extends { value: string; label: string }>(
  choices: readonly T[],
  typed: string,
): T | undefined {
  const name = normalizeName(typed);
  const lookUp = (table: Record<string, string>) =>
    Object.entries(table).find(([former]) => normalizeName(former) === name)?.[1];
  const label = lookUp(listFormerLabels());
  const value = lookUp(FORMER_SYMPTOMS);
  return choices.find((choice) => choice.label === label || choice.value === value);
}
