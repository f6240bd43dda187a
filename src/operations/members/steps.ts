/** The actions by which a member leaves or joins, through the cluster's API. */

import { t } from '../../base/language.ts';
import { findListed } from '../../etcd/members.ts';
import { transferLeadership } from '../../health/change.ts';
import { sampleCluster } from '../../health/wait.ts';
import { OLD_ADDRESSES_FILE } from '../../plan/questions.ts';
import type { ActionOf } from '../../plan/types.ts';
import { getTransport } from '../../replay/apply/context.ts';
import { changeMembership } from '../../replay/apply/members.ts';
import { runScript } from '../../replay/apply/run-on.ts';
import { getHealthTarget } from '../../replay/apply/start.ts';
import type { ApplyContext, Operation } from '../../replay/options.ts';

async function removeMember(context: ApplyContext, action: ActionOf<'member-remove'>): Promise<void> {
  if (action.clientUrl !== undefined) await handLeadershipOver(context, action, action.clientUrl);
  await changeMembership(
    context,
    action,
    t`${action.host} could not be taken out of the cluster.`,
    async (client, members) => {
      if (members.some(({ id }) => id === action.memberId)) await client.removeMember(action.memberId);
    },
  );
}

/** Without a leader writes wait for an election, a second or more; a leader that names its successor is followed at once. */
async function handLeadershipOver(
  context: ApplyContext,
  { host, memberId }: ActionOf<'member-remove'>,
  clientUrl: string,
): Promise<void> {
  const target = await getHealthTarget(context);
  const { members } = await sampleCluster(target);
  const follower = members.find(
    ({ role, sample }) => role === 'follower' && sample.quorumRead && sample.leaderId === memberId,
  )?.sample.memberId;
  if (follower === undefined) return;
  const leader = { ...target, members: [{ name: host, clientUrl }] };
  await transferLeadership(leader, { from: memberId, to: follower }, context.signal);
}

const addMember = (context: ApplyContext, action: ActionOf<'member-add'>): Promise<void> =>
  changeMembership(
    context,
    action,
    t`${action.host} could not be announced to the cluster.`,
    async (client, members) => {
      if (!members.some(({ peerUrls }) => peerUrls.includes(action.peerUrl))) await client.addLearner([action.peerUrl]);
    },
  );

const promoteMember = (context: ApplyContext, action: ActionOf<'member-promote'>): Promise<void> =>
  changeMembership(context, action, t`${action.host} did not get its vote.`, async (client, members) => {
    const learner = findListed(members, { name: action.host, peerUrl: action.peerUrl });
    if (learner?.isLearner) await client.promoteMember(learner.id);
  });

export const MEMBER_STEPS: Operation['steps'] = {
  'member-add': addMember,
  'member-promote': promoteMember,
  'member-remove': removeMember,
};

/**
 * $1 file that lists what was added, $2 device, $3 the host's own old address or nothing, $4 source of connections to the peers, then for
 * each peer `OLD,PRESENT`. While the host has its old address, it dials its peers from that one, which its certificate has. The kernel
 * removes the address after an hour, and with it the routes that use it. A failure leaves nothing behind.
 */
const SCRIPT = `file=$1 device=$2 own=$3 source=$4
shift 4
case $source in *:*) bits=128 flags=nodad ;; *) bits=32 flags= ;; esac
restore() {
  [ -f "$file" ] || return 0
  while read -r line; do ip $line 2>/dev/null; done <"$file"
  rm -f -- "$file"
}
fail() { printf '%s\\n' "$1"; restore; exit 1; }
command -v ip >/dev/null || fail @denied
command -v ping >/dev/null || ping() { busybox ping "$@"; }
had=$(grep -sxF "address del $own/$bits dev $device" "$file")
restore
[ -n "$own$*" ] || exit 0
for peer in "$@"; do
  case $(ip route get "\${peer#*,}" 2>/dev/null) in *' via '*) fail @apart ;; esac
done
if [ -n "$own" ] && [ -z "$had" ]; then
  # Another device may have it by now, elsewhere or on this network. That one answers ARP even if it drops pings.
  ping -c 1 -W 1 "$own" >/dev/null 2>&1 && fail @taken
  ip route replace "$own/$bits" dev "$device" || fail @denied
  ping -c 1 -W 1 "$own" >/dev/null 2>&1
  neighbour=$(ip neigh show "$own" dev "$device")
  ip route del "$own/$bits" dev "$device"
  case $neighbour in *lladdr*) fail @taken ;; esac
fi
umask 077
if [ -n "$own" ]; then
  printf '%s\\n' "address del $own/$bits dev $device" >"$file"
  ip address add "$own/$bits" dev "$device" valid_lft 3600 preferred_lft 3600 $flags 2>/dev/null ||
    ip address add "$own/$bits" dev "$device" || fail @denied
fi
for peer in "$@"; do
  for address in "\${peer%,*}" \${own:+"\${peer#*,}"}; do
    printf '%s\\n' "route del $address/$bits dev $device" >>"$file"
    ip route replace "$address/$bits" dev "$device" src "$source" || fail @denied
  done
done`;

/** Longer than TimeoutStopSec of the unit. */
const STOP_MS = 90_000;

export async function setOldAddress(
  context: ApplyContext,
  { host, device, own = '', source, peers, stops }: ActionOf<'old-address'>,
): Promise<void> {
  const isChanged = context.touched.has(host);
  if (stops) await context.service.stop(getTransport(context, host), { timeoutMs: STOP_MS, signal: context.signal });
  await runScript(context, host, SCRIPT, {
    args: [OLD_ADDRESSES_FILE, device, own, source, ...peers.map(({ before, now }) => `${before},${now}`)],
    step: t`old address`,
    what: t`the old addresses cannot be used for the time of the change`,
    explain: (output) =>
      output.includes('@taken')
        ? t`Another device answers at ${own}.`
        : output.includes('@apart')
          ? t`A router is between the members, and it does not know their old addresses.`
          : t`Even root may not change its addresses, as in some containers.`,
    next: [
      t`Nothing is lost. Give the hosts their old addresses back, in the router’s DHCP settings or where their network is set up, and put`,
      t`these into the profile again: then the cluster works as before. After that, move one host at a time.`,
    ],
  }).catch((thrown: unknown) => {
    if (!isChanged) context.touched.delete(host);
    throw thrown;
  });
}
