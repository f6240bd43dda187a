import { t } from '../../../base/language.ts';
import { ifText } from '../../log/whole-text.ts';
import { type Cause, DOWN } from '../types.ts';

const SEVERAL_CLUSTERS =
  /\b(?:two|2|both|several|another|second|other|different) (?:\w+ )?clusters?\b|\bclusters\b.{0,80}\b(?:shar|same)/i;

export const k3sTokenDiffers: Cause = {
  id: 'k3s-token-differs',
  family: 'access',
  title: t`K3s cannot use the certificates and keys that it keeps in its datastore`,
  explanation: t`K3s and RKE2 keep their CAs and keys in the datastore, for all servers, encrypted with the token of the first one. A server with another token cannot decrypt them. And if a file on a server is newer than its copy there, because it was changed manually or written while the clock was wrong, K3s does not start: it cannot know which of the two is right.`,
  patterns: [
    {
      match: /bootstrap data already found and encrypted with different token/,
      blames: 'nobody',
      when: ifText((lines) => lines.some(({ raw }) => SEVERAL_CLUSTERS.test(raw))),
      instructions: t`K3s clusters cannot share a datastore, also not under different prefixes: give each its own. Do not start a server of one cluster with the token of the other: that would mix them.`,
    },
    {
      match: /bootstrap data already found and encrypted with different token/,
      blames: 'nobody',
      when: ifText((lines) => lines.some(({ raw }) => /--cluster-reset-restore-path|\brestor(?:e|ing)\b/i.test(raw))),
      title: t`The snapshot belongs to a cluster with another token`,
      instructions: [
        t`K3s and RKE2 encrypt the cluster’s certificates in etcd with the server token. Start the restore with the token that the old cluster had: --token, or "token:" in config.yaml. On an old server it is in the file server/token.`,
        t`Without that token the snapshot cannot be used on a new server. Look for it in backups, in the join commands of agents and in your automation.`,
      ],
    },
    {
      match:
        /bootstrap data already found and encrypted with different token|failed to (?:decrypt|normalize) .{0,20}token|token CA hash does not match/i,
      certainty: 'proved',
      blames: 'nobody',
      summary: t`HOST was started with another token than the first server.`,
    },
    { match: /newer than datastore and could cause/, certainty: 'proved' },
  ],
  leadsTo: DOWN,
  instructions: [
    t`First make sure that this server belongs to the cluster of that datastore: every K3s cluster needs one of its own, and the token of another cluster would mix them.`,
    t`If it does, start it with the token of the first server, which is stored there in /var/lib/rancher/k3s/server/token (RKE2: rke2 instead of k3s).`,
    t`A newer file that was not changed on purpose: move it away and start K3s again, which restores it from the datastore. To install new CAs, run "k3s certificate rotate-ca".`,
  ],
  commands: ['sudo cat /var/lib/rancher/k3s/server/token', 'date -u'],
};
