/** Cause: a K3s or RKE2 server cannot use the bootstrap data in its datastore, usually because of a wrong token. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { ifText } from '../../log/whole-text.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

/** The user mentions more than one cluster. */
const SEVERAL_CLUSTERS =
  /\b(?:two|2|both|several|another|second|other|different) (?:\w+ )?clusters?\b|\bclusters\b.{0,80}\b(?:shar|same)/i;

export const k3sTokenDiffers: Cause = {
  id: 'k3s-token-differs',
  family: 'access',
  title: t`K3s cannot use the certificates and keys in its datastore`,
  explanation: t`K3s and RKE2 keep the CAs and keys for all servers in the datastore, encrypted with the first server’s token. A server with a different token cannot decrypt them. K3s also refuses to start if a file on a server is newer than the datastore’s copy (edited manually, or written while the clock was wrong), because it cannot tell which is correct.`,
  patterns: [
    {
      match: /bootstrap data already found and encrypted with different token/,
      blames: 'unknown',
      when: ifText((lines) => lines.some(({ raw }) => SEVERAL_CLUSTERS.test(raw))),
      instructions: t`K3s clusters cannot share a datastore, even with different prefixes: give each its own. Do not start a server with the other cluster’s token: that would mix the clusters.`,
    },
    {
      match: /bootstrap data already found and encrypted with different token/,
      blames: 'unknown',
      when: ifText((lines) => lines.some(({ raw }) => /--cluster-reset-restore-path|\brestor(?:e|ing)\b/i.test(raw))),
      title: t`The snapshot is from a cluster with a different token`,
      instructions: [
        t`K3s and RKE2 encrypt the cluster’s certificates in etcd with the server token. Restore with the old cluster’s token (--token, or "token:" in config.yaml). An old server has it in the file server/token.`,
        t`Without that token, a new server cannot use the snapshot. Look for it in backups, agent join commands and your automation.`,
      ],
    },
    {
      match: anyCaseOf([
        'bootstrap data already found and encrypted with different token',
        /failed to (?:decrypt|normalize) .{0,20}token/,
        'token CA hash does not match',
      ]),
      certainty: 'proved',
      blames: 'unknown',
      summary: t`HOST was started with a different token than the first server.`,
    },
    { match: /newer than datastore and could cause/, certainty: 'proved' },
  ],
  leadsTo: DOWNTIME_EFFECTS,
  instructions: [
    t`First confirm that this server belongs to the datastore’s cluster: every K3s cluster needs its own datastore, and using another cluster’s token would mix them.`,
    t`If it does, start it with the token from /var/lib/rancher/k3s/server/token on the first server (RKE2: rke2 instead of k3s).`,
    t`If a newer file was changed by accident, move it aside and restart K3s, which restores it from the datastore. To install new CAs, run "k3s certificate rotate-ca".`,
  ],
  commands: ['sudo cat /var/lib/rancher/k3s/server/token', 'date -u'],
};
