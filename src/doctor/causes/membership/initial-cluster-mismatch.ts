/** Cause: a member's --name or peer URL does not match its own entry in --initial-cluster. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import { etcdIsRunning } from '../../checks/contradictions.ts';
import { checkMembers } from '../../checks/membership.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { SETTING_REMEDIES } from '../remedies.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

const lacksSrvRecords = memoizeByLog((lines) => lines.some(({ raw }) => /error querying DNS SRV/.test(raw)));

export const initialClusterMismatch: Cause = {
  id: 'initial-cluster-mismatch',
  family: 'membership',
  title: t`--initial-cluster does not match this member’s name and peer URLs`,
  explanation: t`--initial-cluster lists each member once, as name=URL. A member looks up its --name in the list ("default" if unset) and compares the URL with --initial-advertise-peer-urls (http://localhost:2380 if unset): scheme, host and port must match. Often only one of the names includes the domain, or a line was copied without being edited.`,
  patterns: [
    // The name contains $, % or {: a variable that was not expanded.
    {
      match: /couldn't find local name "(?<name>[^"]{0,60}[$%{][^"]{0,60})" in the initial cluster/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      instructions: t`The name is literally {name}: the variable was not expanded. Use the real host name in --name and --initial-cluster. systemd expands only variables from the unit’s Environment and EnvironmentFile, and %H for the host name.`,
      commands: [({ settings }) => settings],
    },
    {
      match: /couldn't find local name "default" in the initial cluster/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      instructions: [
        t`This member has no --name, so it is called "default". Set --name to the name that --initial-cluster lists for this host’s URL.`,
        // Stands for the cause's default instructions below.
        '…',
      ],
    },
    {
      match: /couldn't find local name "(?<name>[^"]{0,120})" in the initial cluster/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      summary: t`The name of HOST, "$1", is not in its --initial-cluster.`,
    },
    {
      match: anyOf([
        /initial cluster .{0,2000} has duplicate url/,
        'has duplicate url',
        /two members? with (?:same name|the given name)/,
        'member exists with identical ID',
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
      summary: t`The --initial-cluster of HOST repeats a name or URL.`,
    },
    // The default URL in this error shows that the setting is missing. 7001 is the peer port of old releases.
    {
      match: /-(?<flag>initial-(?:advertise-peer-urls|cluster))[= ]\[?(?:\w+=)?http:\/\/localhost:(?:2380|7001)/,
      searchIn: 'message-and-error',
      certainty: 'proved',
      when: ({ message }) => /missing from|do not match|must include/.test(message),
      instructions: t`--{flag} has its default value, http://localhost:2380. Set --initial-advertise-peer-urls to the URL where the other members reach this member, and list the same URL after its name in --initial-cluster.`,
      commands: [({ settings }) => settings],
    },
    {
      match: anyOf([
        /-initial-cluster (?:has \S{1,300} but missing from|must include)/,
        /-initial-advertise-peer-urls has \S{1,300} but missing from/,
        /resolved urls: .{1,200} != /,
        /failed to resolve .{1,200} to match --initial-cluster/,
        /advertise URLs of \S{1,120} do not match in --initial-/,
        'has different advertised URLs in the cluster',
        /forgot to set -?-?initial-(?:cluster|advertise-peer-urls)/,
      ]),
      searchIn: 'message-and-error',
      certainty: 'proved',
      // Two other causes have similar errors: a peer URL that differs from the cluster's member list, and missing SRV
      // records.
      when: ({ raw }, _match, lines) => !/PeerURLs: no match found/.test(raw) && !lacksSrvRecords(lines),
    },
  ],
  checks: [checkMembers],
  ruledOutByLaterOutput: [etcdIsRunning],
  rankAfterEvent: { 'member-added': 3 },
  // A member whose --initial-cluster differs from that of the others computes a different cluster ID.
  leadsTo: [...DOWNTIME_EFFECTS, 'cluster-id-mismatch', 'no-existing-cluster'],
  instructions: t`List each member once in --initial-cluster, exactly matching its --name and --initial-advertise-peer-urls.`,
  commands: [({ settings }) => settings, 'cat /etc/etcd/etcd.conf'],
  fixedBy: 'replay',
  remedies: SETTING_REMEDIES,
};
