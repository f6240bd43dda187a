/** What is known only of the end of a member or of its setup: that it stopped, too late, or with other words than etcd's. */
import { t } from '../../base/language.ts';
import { anyCaseOf } from '../any-of.ts';
import { NOT_SHOWN } from '../context/all-clear.ts';
import { detectFormerAddress } from '../context/former-address.ts';
import { isOfOtherService } from '../log/manager.ts';
import { hasTlsError, ifText } from '../log/whole-text.ts';
import { detectEarlierFailure, detectFailedTask, detectLastWords, detectLateStart } from '../rules/last-words.ts';
import { detectServiceRestarts } from '../rules/start.ts';
import { detectPlainReason, detectRancherLeftovers, detectToolMessage } from '../rules/tools.ts';
import type { LineRule } from '../types.ts';
import { createStopCauses, inFamily, likelyInLine, possibleInLine } from './family.ts';

/** systemd's words for a member that waits for a quorum. */
export const START_TIMEOUT =
  /start operation timed out|Job for etcd\S{0,20} failed because a timeout|Failed to start etcd\S{0,20}: Connection timed out|Start(?:ing)? .{0,60}etcd.{0,60}timed out|code=killed.{0,40}timeout|Failed with result 'timeout'/i;

const isOfEtcd: LineRule['when'] = (line, _match, lines) => !isOfOtherService(line, lines);

const STOPS = createStopCauses('start', [
  {
    id: 'service-restarts',
    title: t`etcd stops again right after its start`,
    explanation: t`The service manager only says that etcd stopped, and after several times it gives up. The reason is in the last lines that etcd itself wrote before that.`,
    lineRules: [
      possibleInLine(
        anyCaseOf([
          /etcd\S{0,30}: (?:main process exited|Failed with result|Scheduled restart job)/,
          /code=exited, status=[12]\//,
          /\(Result: (?:exit-code|start-limit)\)/,
          /etcd\S{0,20} is not running/,
          'Back-off restarting failed container',
          'CrashLoopBackOff',
          /\bExited +etcd\b/,
          /etcd\S{0,40} exited with code [12]\b/,
          /respawning in \d+ secs/,
          /Job for etcd\S{0,20} failed because the (?:control|service)/,
          /etcd\S{0,20} (?:holdoff time over|service failed|entered failed state|failed\.$)/,
          /Failed to start \W?etcd\b(?!.{0,40}: Unit)/,
        ]),
        { when: isOfEtcd },
      ),
      likelyInLine(/Start request repeated too quickly|start-limit-hit|start limit hit/i, { when: isOfEtcd }),
    ],
    observe: detectServiceRestarts,
    words: t`Read the last lines that etcd itself wrote before it stopped. If systemd has given up, reset the unit before you start it again.`,
    commands: [({ log }) => log(), ({ unit }) => unit && `sudo systemctl reset-failed ${unit}`],
    fixedBy: 'replay',
  },
  {
    id: 'ended-with-reason',
    title: t`etcd does not run, and the last lines before its end say why`,
    explanation: t`Whatever starts etcd (a unit, a container, a script in its image) ended with these lines. They may be about that script and not about etcd itself.`,
    observe: detectLastWords,
    isLastResort: true,
    passesOn: true,
    words: t`Correct what this line tells of, then start it again: "{reason}"`,
    commands: [({ restart }) => restart, ({ log }) => log()],
  },
  {
    id: 'script-stopped',
    title: t`A script or a service manager around etcd says what is wrong`,
    explanation: t`The message is not from etcd itself: certificates and data may be sound. What it asks for comes first; etcd’s own log has what follows.`,
    observe: detectPlainReason,
    leadsTo: ['service-restarts'],
    isLastResort: true,
    passesOn: true,
    words: t`Do what the message asks for, then run the same program again.`,
    commands: [({ log }) => log()],
  },
  {
    id: 'earlier-step-failed',
    title: t`The playbook failed earlier on another host, and the errors here follow from that`,
    explanation: t`Ansible goes on with the hosts that are left. What the failed one should have made for them, such as the CA and the certificates, is then missing.`,
    observe: detectEarlierFailure,
    isLastResort: true,
    words: t`Look further up in the output for the first "fatal: [{host}]", solve that, and run the whole playbook again.`,
  },
  {
    id: 'start-timeout',
    title: t`systemd ended etcd because it was not ready in time`,
    explanation: t`With Type=notify systemd waits until etcd reports that it is ready, and etcd does so only when it has a quorum. The first of several members therefore waits for the others: start all of them together.`,
    lineRules: likelyInLine(START_TIMEOUT, { when: ifText((lines) => !hasTlsError(lines)) }),
    words: t`Start all members at the same time (systemctl start --no-block etcd), and check whether they reach each other; TimeoutStartSec=0 lets systemd wait.`,
    commands: [({ start, unit }) => (unit ? `sudo systemctl start --no-block ${unit}` : start)],
    fixedBy: 'replay',
  },
]);

/** What is known only of the end of a member: that it stopped, too late, or with other words than etcd's. */
export const END = [
  ...STOPS,
  ...inFamily('start', [
    {
      id: 'caller-gave-up',
      title: t`The program that waits for etcd gave up before etcd was there`,
      explanation: t`kubeadm and other installers wait for a fixed time. etcd itself comes up, only later: its image still has to be fetched, or the disk is slow. Its member may already be in the list of the cluster, which then waits for it.`,
      observe: detectLateStart,
      leadsTo: ['service-restarts', 'member-not-started'],
      words: [
        t`See what took the time between the creation of etcd’s container and its first line: most often the image. Fetch the images before the next try (kubeadm config images pull).`,
        t`If etcd runs on this host now, look at the member list from another one. Before this host joins once more, undo the half join there (kubeadm reset on this new host alone), and see that its entry has left the member list.`,
        t`Newer releases of kubeadm wait longer.`,
      ],
      commands: ['sudo crictl ps -a | grep etcd', ({ log }) => log(), 'etcdctl member list -w table'],
    },
  ]),
  ...inFamily('start', [
    {
      id: 'former-address',
      title: t`The members still look for each other at their former addresses`,
      explanation: t`etcd keeps the peer URLs of all members in its data. A new address of a host, or in its settings, does not change them there.`,
      observe: detectFormerAddress,
      leadsTo: ['peer-unreachable', 'member-down'],
      words: [
        t`Give the hosts their former addresses back ({former}), as second ones beside the new: the members then find each other again, and no data is lost.`,
        t`After that, tell the cluster the new address of one member after another, with "etcdctl member update ID --peer-urls=…". Its settings and the names in its certificates need the new address, too.`,
      ],
      commands: ['ip -brief address', 'etcdctl member list'],
    },
    {
      id: NOT_SHOWN,
      title: t`Something is wrong, and the text does not show why`,
      explanation: t`None of the lines names a cause that is known here. That does not mean that all is well: most often the decisive line is further up in the log, or in the log of another member or program.`,
      words: t`Add the log of etcd from its last start on, and the whole output of the command that fails.`,
      commands: [({ log }) => log(1000)],
    },
  ]),
];

/** What sets up etcd on a host, and ends or waits before etcd can say anything. */
export const TOOL = createStopCauses('start', [
  {
    id: 'setup-stopped',
    title: t`The program that sets up etcd here stopped, or waits for something`,
    explanation: t`kubeadm, K3s, Talos, kOps, Ansible and charts have conditions of their own before they start etcd, and limits for how long they wait. The message is theirs: certificates and data of etcd may be sound.`,
    observe: [detectToolMessage, detectFailedTask, detectRancherLeftovers],
    leadsTo: ['data-dir-is-file', 'start-timeout', 'no-existing-cluster', 'config-file-invalid'],
    passesOn: true,
    words: t`Do what the message asks for, then run the same program again.`,
    commands: [({ log }) => log()],
  },
]);
