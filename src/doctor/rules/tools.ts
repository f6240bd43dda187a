/** What the programs around etcd say: installers, scripts and service managers. They check and wait for things of their own. Pure. */

import { t } from '../../base/language.ts';
import { getNamedGroups, quoteLine } from '../engine/patterns.ts';
import type { LogLine } from '../evidence.ts';
import { FORMER_RANCHER } from '../fix/steps-by-setting.ts';
import { ifOthersHealthy, type Step, type Steps } from '../types.ts';
import { inText, type Rule, type Sign } from './frame.ts';
import { DISTRIBUTION_MESSAGES } from './tool-messages/distributions.ts';
import { KUBEADM_MESSAGES } from './tool-messages/kubeadm.ts';
import { SCRIPT_MESSAGES } from './tool-messages/scripts.ts';
import type { ToolMessage } from './tool-messages/types.ts';

const MESSAGES: readonly ToolMessage[] = [...KUBEADM_MESSAGES, ...DISTRIBUTION_MESSAGES];

/**
 * What the programs say that set up etcd: kubeadm, the kubelet, K3s, Talos, kOps, Ansible. They check and wait for things of their
 * own, so such a message is no fault of etcd. The member list shows faults that a message about waiting does not.
 */
export const detectToolMessage: Rule = ({ lines, printed = [] }) => {
  const hasReason =
    lines.some(({ isOwn, error, level }) => isOwn === true && (error !== '' || level === 'fatal')) ||
    printed.some(({ memberList }) => memberList !== undefined);
  const explained = new Set<LogLine>();
  const isSaid = (pattern: RegExp): boolean => lines.some(({ raw }) => pattern.test(raw));
  return MESSAGES.filter(
    ({ isVague, beside = [] }) => (isVague !== true || !hasReason) && beside.every(isSaid),
  ).flatMap(({ match, title, words, commands, followedBy }): Sign | [] => {
    const found = lines.flatMap((line) => {
      const said = explained.has(line) ? null : match.exec(line.raw);
      return said === null ? [] : { line, values: getNamedGroups(said) };
    });
    const [first] = found;
    if (first === undefined) return [];
    const own = found.map(({ line }) => line);
    for (const line of own) explained.add(line);
    const { values } = first;
    const { host = first.line.host } = values;
    return {
      title,
      words,
      commands,
      text: own.slice(0, 2).map(quoteLine),
      hosts: host === undefined ? [] : [host],
      values,
      lines: [...own, ...lines.filter((line) => !own.includes(line) && followedBy?.test(line.raw) === true)],
    };
  });
};

/** Behind the word of a program even a sentence is a message. */
const IS_MESSAGE = /^\W*(?:error|fatal|failed|failure|warning|docker|make)\b/i;
const IS_TYPED = /^(?:\S+@\S+[^$#]*[$#]|[$#%>]) /;
/** The file in which the script keeps the output of etcd. */
const LOG_FILE = /(?<![\w.])(?<file>\/[\w./-]{1,200}\.(?:log|err|out))\b/;

/** etcd's own messages have causes. */
const isMessage = ({ raw, isProse, isSetting, isOwn }: LogLine): boolean =>
  isOwn !== true && isSetting !== true && (isProse !== true || IS_MESSAGE.test(raw)) && !IS_TYPED.test(raw);

/** What a script, an installer or a service manager says in a plain sentence, where neither etcd nor a client says more. */
export const detectPlainReason: Rule = inText(({ lines, manager }) => {
  if (!lines.some(({ raw }) => /etcd/i.test(raw))) return [];
  const messages = lines.filter(isMessage);
  for (const { match, title, words, commands = [] } of SCRIPT_MESSAGES) {
    const line = messages.find(({ raw }) => match.test(raw));
    const found = line === undefined ? null : match.exec(line.raw);
    if (line === undefined || found === null) continue;
    const file = lines.flatMap(({ raw }) => LOG_FILE.exec(raw)?.groups?.file ?? [])[0];
    const asksForLog = commands.some((command) => typeof command === 'function');
    const isLost = manager === undefined || manager.kind === 'command';
    return {
      title,
      words,
      commands: [...(file !== undefined && asksForLog && isLost ? [`tail -n 50 ${file}`] : []), ...commands],
      text: quoteLine(line),
      hosts: line.host === undefined ? [] : [line.host],
      values: { ...(line.target !== undefined && { target: line.target }), ...getNamedGroups(found) },
      lines: messages.filter(({ raw }) => match.test(raw)),
    };
  }
  return [];
});

const LOOK_AT_ALL = t`On each control plane see whether etcd-manager runs, and read the end of its log there. A host that is missing often has no volume: see in the cloud whether the volumes for etcd are attached, each in the zone of its host.`;
const KEEP = t`Keep all volumes: they have the data.`;

/** @returns title and steps */
const KINDS: readonly (readonly [RegExp, string, Steps])[] = [
  [
    /etcd has 0 members registered; must issue restore-backup/,
    t`etcd-manager found no member with data, and waits for a backup to restore`,
    {
      words: [
        t`First see whether the old volumes still exist and are attached: with them, nothing has to be restored.`,
        t`Only if they are gone: etcd-manager-ctl lists the backups in the cluster’s store, and tells etcd-manager which one to take. Both clusters (main and events) need it. Then start etcd-manager again on all control planes.`,
      ],
      commands: [({ log }) => log()],
    },
  ],
  [
    /insufficient peers (?:in our gossip group|to (?:expand|remove|lift))|don't have sufficient peers|can't expand cluster - don't have quorum/,
    t`Too few control planes run etcd-manager, so it does not touch the cluster`,
    {
      words: [
        t`Start the missing control planes: more than half of them must run etcd-manager and reach each other (ports 3994 to 3997, 2380 and 2381).`,
        LOOK_AT_ALL,
        KEEP,
      ],
      commands: [({ status }) => status, ({ log }) => log()],
    },
  ],
  [
    /etcd has unhealthy members/,
    t`A member of etcd does not work, and etcd-manager has no other host that could take its place`,
    {
      words: [
        t`Find the control plane whose etcd does not answer: etcd-manager’s log names the members ("unable to reach member") and the hosts that run it (peers). Get etcd to run there; etcd-manager does the rest.`,
        LOOK_AT_ALL,
        KEEP,
      ],
      commands: [({ status }) => status, ({ log }) => log()],
    },
  ],
];

/** What etcd-manager (kops) waits for: it changes a cluster only while enough hosts run it. */
export const detectWaitingManager: Rule = ({ lines }) => {
  for (const [pattern, title, steps] of KINDS) {
    const said = lines.filter(({ raw }) => pattern.test(raw));
    const [line] = said;
    if (line !== undefined) return { title, ...steps, text: quoteLine(line), lines: lines.filter(isOfLoop) };
  }
  return [];
};

const isOfLoop = ({ raw }: { raw: string }): boolean =>
  KINDS.some(([pattern]) => pattern.test(raw)) || /etcd cluster reconciliation loop/.test(raw);

const ETCDCTL =
  'kubectl -n kube-system exec etcd-NODE -- etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key';

const removeEntry = (...words: readonly Step[]): Steps => ({
  words,
  commands: [
    'kubectl -n kube-system get pods -l component=etcd -o wide',
    `${ETCDCTL} member list`,
    ifOthersHealthy(`${ETCDCTL} member remove ID`),
  ],
});

const SILENT = removeEntry(
  t`kubeadm asks every member in etcd’s own list, and {target} does not answer. If that host still exists, start etcd there. If it is gone for good, the list still has it: "kubectl delete node" leaves it there.`,
  t`"kubeadm reset" leaves it there, too, if it does not reach the other members. The address may then be that of the host that joins.`,
  ifOthersHealthy(t`Then take the entry with that address, and no other one, out of the list, and join again.`),
);

interface ListedHostMessage extends Steps {
  match: RegExp;
  /** Usual only if a host was taken out before. */
  followsReset?: true;
}

const OF_LISTED_HOSTS: readonly ListedHostMessage[] = [
  {
    match:
      /(?:check-etcd|etcd cluster is not healthy): .{0,120}(?:failed to dial endpoint (?:https?:\/\/)?|dial tcp )(?<target>[\w.[\]:-]+?)(?: with |: .{0,20}connection refused)/,
    ...SILENT,
  },
  { match: /phase check-etcd: (?!.{0,200}(?:dial |x509|tls: ))/, ...SILENT, followsReset: true },
  {
    match: /\[reset\] failed to remove etcd member/i,
    ...removeEntry(
      t`"kubeadm reset" could not take this host out of etcd’s member list. If it was the only control plane, there is nothing left to do.`,
      ifOthersHealthy(t`Otherwise take its entry, and no other one, out of the list before it joins again.`),
    ),
  },
  {
    match: /error execution phase .{0,200}(?:Peer URLs already exists|member ID already exist)/,
    ...removeEntry(
      t`etcd’s member list still has this host: an earlier join did not end, or "kubeadm reset" did not reach the other members.`,
      ifOthersHealthy(
        t`Take its entry, and no other one, out of the list. Then run "kubeadm reset" on this host, and join again.`,
      ),
    ),
  },
];

const isReset = ({ raw }: LogLine): boolean => /\bkubeadm reset\b|\[reset\]|\bdelete node\b/.test(raw);

/**
 * kubeadm adds a host to etcd’s member list and takes it out, and asks every member of the list before. An entry that it leaves
 * there is a member that does not run.
 */
export const detectListedHost: Rule = ({ lines }) =>
  OF_LISTED_HOSTS.filter(({ followsReset }) => followsReset === undefined || lines.some(isReset)).flatMap(
    ({ match, words, commands }): Sign[] =>
      lines.flatMap((line) => {
        const found = match.exec(line.raw);
        const { target } = found?.groups ?? {};
        if (found === null) return [];
        return {
          text: quoteLine(line),
          hosts: target === undefined ? [] : [target.replace(/:\d+$/, '')],
          values: { target: target ?? t`one of them` },
          words,
          commands,
          lines: [line],
        };
      }),
  );

const NOT_HEALTHY = /Failed to bring up Etcd Plane: .{0,80}hosts \[(?<hosts>[^\]]{1,400})\]/;
/** The reason is known to the other end alone. */
const REFUSED = /remote error: tls: (?:bad certificate|unknown certificate)/;
const WAS_USED =
  /\b(?:was|were|been|used) (?:\w+ ){0,3}?(?:in|for|part of|by) (?:an?(?:other)?|the) (?:\w+ ){0,2}?cluster\b|\b(?:old|previous|former|deleted|earlier) (?:rancher |rke |custom )?(?:cluster|installation)\b|\b(?:re-?install|deleted)\w* (?:\w+ ){0,2}?(?:rancher|cluster)\b/i;

/** Rancher and RKE say only that etcd is not healthy. etcd’s log beside it, or the user, tells of an earlier cluster. */
export const detectRancherLeftovers: Rule = ({ lines }) => {
  const failed = lines.filter(({ raw }) => NOT_HEALTHY.test(raw));
  const refused = lines.filter(({ raw }) => REFUSED.test(raw));
  const told = lines.filter(({ raw }) => WAS_USED.test(raw));
  const hasReason = lines.some(({ isOwn, error, level }) => isOwn && (/x509/.test(error) || level === 'fatal'));
  const [first] = failed;
  if (first === undefined || hasReason || (refused.length === 0 && told.length === 0)) return [];
  const hosts = NOT_HEALTHY.exec(first.raw)?.groups?.hosts?.split(/[\s,]+/) ?? [];
  return {
    title: t`The node still has certificates or data of an earlier cluster`,
    text: [...told.slice(0, 1), ...refused.slice(0, 1), first].map(quoteLine),
    hosts,
    lines: [...failed, ...refused, ...lines.filter(({ raw }) => /cluster ID mismatch/i.test(raw))],
    ...FORMER_RANCHER,
  };
};
