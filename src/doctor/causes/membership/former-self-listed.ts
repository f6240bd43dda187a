import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { listMemberLists, type MemberList } from '../../checks/member-lists.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { Evidence } from '../../evidence.ts';
import { parseUrl } from '../../queries.ts';
import { type Cause, type Check, DOWN, type Observation } from '../types.ts';

/** Errors of a cluster in which one member is down. */
const REFUSES_MEMBERS = /unhealthy cluster|not enough started members|Peer URLs already exists|duplicate node name/;

const DELETE_NODE = t`K3s and RKE2 do that when the old node is deleted: kubectl delete node {node}. Leave the data of the other servers as it is.`;

/** Assumes the default client port. */
const toEndpoint = (url: string): string => `${parseUrl(url)?.scheme ?? 'https'}://${parseUrl(url)?.host}:2379`;

/** K3s and RKE2 name a member after its node, with a suffix of eight digits. */
const toNode = (name: string): string => name.replace(/-[0-9a-f]{8}$/, '');

/** A reinstalled host has a new member name, while its old entry is still listed with the same address. */
function findFormerSelf({ members, newcomer, line }: MemberList, { lines, manager }: Evidence): Observation | [] {
  const former = members.find(({ name, url }) => url === newcomer?.url && name !== '' && name !== newcomer.name);
  const others = members.filter((each) => each !== former);
  const [other] = others;
  if (newcomer === undefined || former === undefined || other === undefined || line === undefined) return [];
  const isOfNode = manager?.kind === 'k3s' && toNode(former.name) !== toNode(newcomer.name);
  return {
    title: t`The cluster still lists this host under its former name {former}, so it cannot join`,
    text: [
      t`${newcomer.name || t`This host`} joins with ${newcomer.url}, and the member list has that address already: for ${former.name}.`,
      quoteLine(line),
    ],
    hosts: line.host === undefined ? [] : [line.host],
    values: { former: former.name, node: toNode(former.name), endpoint: toEndpoint(other.url) },
    lines: lines.filter((each) => each === line || REFUSES_MEMBERS.test(each.raw)),
    instructions: [
      t`{former} is this host as it was before. Its data is gone, so the cluster waits for it in vain, and takes no new member meanwhile.`,
      t`Make sure that the other members work (${formatList(others.map(({ name }) => name))}). Then take only the entry {former} out of the list, on one of them. This host joins after that.`,
      ...(isOfNode ? [DELETE_NODE] : []),
    ],
    commands: [
      'etcdctl --endpoints={endpoint} member list -w table',
      'etcdctl --endpoints={endpoint} endpoint health --cluster',
      ...(isOfNode ? ['kubectl get nodes -o wide'] : []),
    ],
  };
}

/** K3s and RKE2 reject a second server with the name of a listed node. */
const DUPLICATE_NODE = /duplicate node name found/;

const findFormerNode = ({ lines }: Evidence): Observation[] => {
  const refused = lines.filter(({ raw }) => DUPLICATE_NODE.test(raw));
  const [line] = refused;
  if (line === undefined) return [];
  return [
    {
      title: t`The cluster still lists an earlier server with this host’s name, so it cannot join`,
      text: quoteLine(line),
      hosts: line.host === undefined ? [] : [line.host],
      values: { node: line.host ?? 'NODE' },
      lines: refused,
      instructions: [
        t`If this host was set up anew: on a server that works, delete its old node. K3s and RKE2 take its entry out of etcd with it. Then start this one again.`,
        t`If the other server still runs, give this one a name of its own (--node-name).`,
      ],
      commands: ['kubectl get nodes -o wide', 'kubectl delete node {node}'],
    },
  ];
};

/** One host or address that appears as two members in the pasted member lists. */
const detectFormerSelf: Check = (evidence) => [
  ...listMemberLists(evidence)
    .flatMap((list) => findFormerSelf(list, evidence))
    .slice(-1),
  ...findFormerNode(evidence),
];

export const formerSelfListed: Cause = {
  id: 'former-self-listed',
  family: 'membership',
  title: t`The cluster still lists this host under its former name, so it cannot join`,
  explanation: t`A host that is set up anew gets another member name, while the list keeps the old entry with the same address. That member never comes back: the cluster counts it as failed, and takes no second one with its address.`,
  checks: [detectFormerSelf],
  suggestedBy: { 'host-remade': 2, 'disk-lost': 2 },
  leadsTo: [...DOWN, 'reconfiguration-refused'],
  instructions: t`Compare the member list with the names and addresses of the hosts. Take out only the entry that no running host has.`,
  commands: ['etcdctl member list -w table'],
  approach: t`Check that the other members work, then remove the outdated entry from the member list.`,
};
