/**
 * Patroni as a connected program (program.ts). The printed commands avoid restarts where they can, because each restart of a
 * primary is a failover. Patroni reloads its certificates and discovers members by itself.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { fillScript } from '../../../base/fill-script.ts';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import { parseTiming } from '../../../etcd/tuning.ts';
import { FIXED_PATH } from '../../../hosts/scripts/path.ts';
import { warn } from '../../../plan/finding.ts';
import { renderPatroni } from '../render/patroni.ts';
import FIND_PATRONI from './find-patroni.sh';
import {
  formatService,
  listInstances,
  listMemberAddresses,
  type PatroniInstance,
  sortLatestFirst,
} from './patroni-instances.ts';
import { checkRestore, listStepsAfterRestore, PATRONI_DATA } from './patroni-restore.ts';
import { formatAsRoot, type Program, type ProgramInput, restartService } from './program.ts';
import USE_ETCD from './use-etcd.sh';

export const getSectionFile = ({ profile }: Pick<ProgramInput, 'profile'>): string =>
  `/etc/patroni/etcd-${profile.name}/etcd3.yml`;
/**
 * The path at which use-etcd.sh is installed. It is outside /etc/patroni, which may belong to postgres, because root runs it.
 */
const getScriptFile = ({ profile }: ProgramInput): string => `/usr/local/sbin/patroni-use-${profile.name}`;

/**
 * The command that puts the etcd3 section into Patroni's configuration. The user runs it, because that file is the
 * user's and Patroni has no drop-in folder.
 */
const formatSwitch = ({ host, configFile }: PatroniInstance, ...laterCommands: string[]): string =>
  formatAsRoot(host, quoteAll([getScriptFile(host.input), configFile]), ...laterCommands);

const formatRestart = (each: PatroniInstance): string => formatSwitch(each, restartService(each.host, each.service));

/** A running Patroni needs a restart if none of its endpoints is left, or if it has a password and no systemd to reload it. */
const needsRestart = ({ host, isRunning, endpoints: endpointCount }: PatroniInstance): boolean =>
  isRunning && (endpointCount === 0 || (host.input.password !== undefined && host.facts.init !== 'systemd'));

function formatUpdate(each: PatroniInstance): string {
  if (needsRestart(each)) return formatRestart(each);
  if (each.isRunning && each.host.input.password) return formatSwitch(each, `systemctl reload ${each.service}`);
  return formatSwitch(each);
}

const isConnected = ({ isRunning, endpoints: endpointCount }: PatroniInstance): boolean =>
  isRunning && endpointCount > 0;

/**
 * The commands for instances that already use this cluster, but not yet the wizard's files.
 * @param connected the instances that use this cluster, replicas first
 */
function listSwitchSteps(connected: readonly PatroniInstance[]): string[] {
  const instancesToSwitch = connected.filter(({ usesOurFiles, host }) => !usesOurFiles || host.isNew);
  if (instancesToSwitch.length === 0) return [];
  // Without a restart, such an instance goes on using the certificate files that the user gave it.
  const keepsOwnFiles = instancesToSwitch.some((each) => !each.usesOurFiles && !needsRestart(each));
  return [
    t`Patroni already uses this cluster. Update its etcd3 section (a backup is kept), replicas first:`,
    ...instancesToSwitch.map((each) => `  ${formatUpdate(each)}`),
    ...(keepsOwnFiles ? [t`Keep its current certificate files: it uses them until its next restart.`] : []),
  ];
}

/**
 * The longest election timeout that is safe. A stopping member can answer "unavailable" for 5 s plus two election timeouts, and
 * Patroni then tries no other one. Patroni gives up after 8 to 10 s.
 */
const MAX_SAFE_ELECTION_MS = 1500;

function adviseOnFailsafe({ profile }: ProgramInput): string[] {
  const timing = parseTiming(undefined, profile.etcd.extraArgs['election-timeout']);
  if (timing === undefined || timing.electionMs <= MAX_SAFE_ELECTION_MS) return [];
  return [
    t`With this cluster’s election-timeout, restarting a member can demote the primary of Patroni before 4.0.6. To prevent that, set failsafe_mode to true with patronictl edit-config.`,
  ];
}

export const patroni: Program = {
  script: FIND_PATRONI,
  listArguments: listMemberAddresses,
  effects: {
    outage: t`If etcd is down for longer than Patroni’s retry_timeout (10 seconds by default), PostgreSQL turns read-only until etcd is back, and may then fail over.`,
    restore: t`PostgreSQL may be read-only during the restore and for about half a minute after it, and may fail over.`,
    removal: t`PostgreSQL turns read-only there until Patroni has another store. Its data is not touched.`,
    disconnect: t`A running Patroni keeps working until it next connects to etcd, which may be weeks later. PostgreSQL then turns read-only until Patroni has another store. Its data is not touched.`,
  },
  data: PATRONI_DATA,
  checkRestore,
  listStepsAfterRestore,
  listStepsAfterDisconnect(hosts) {
    const running = listInstances(hosts).filter(({ usesOurFiles, isRunning }) => usesOurFiles && isRunning);
    if (running.length === 0) return [];
    const replicasFirst = sortLatestFirst(running).reverse();
    return [
      t`To stop Patroni and PostgreSQL now, run these in order:`,
      ...replicasFirst.map((each) => `  ${formatService(each, 'stop')}`),
    ];
  },
  listSettings(input) {
    const section = getSectionFile(input);
    const { content, file } = renderPatroni({ ...input, format: 'etcd3' });
    const script = fillScript(USE_ETCD, { FIXED_PATH, SECTION: section, CLUSTER: input.profile.name });
    return [
      file ?? { path: section, content: `${content}\n`, isSecret: true },
      { path: getScriptFile(input), content: script, mode: 0o755 },
    ];
  },
  listNextSteps(hosts) {
    // The latest primary comes first, which is the order for starting. Updates go in reverse, replicas first.
    const instances = sortLatestFirst(listInstances(hosts));
    const unconnectedInstances = instances.filter((each) => !isConnected(each));
    const lines = hosts
      .filter(({ scriptOutput }) => !scriptOutput.has('config'))
      .map(
        ({ host, input }) =>
          t`${host.name} has no Patroni configuration yet. When you create it, add the section in ${getSectionFile(input)}.`,
      );
    lines.push(...adviseOnFailsafe(hosts[0].input));
    const updates = listSwitchSteps(instances.filter(isConnected).reverse());
    if (unconnectedInstances.length === 0) return [...updates, ...lines];
    return [
      ...updates,
      t`If Patroni already runs with another store, stop it on all hosts first, and begin with the primary.`,
      t`Put the etcd3 section into Patroni’s configuration (a backup is kept) and start it:`,
      ...unconnectedInstances.map((each) => `  ${formatRestart(each)}`),
      ...lines,
    ];
  },
  describeUpdate(changed) {
    const instances = sortLatestFirst(listInstances(changed).filter(({ usesOurFiles }) => usesOurFiles)).reverse();
    if (instances.length === 0) return [];
    const hosts = uniq(instances.map(({ host }) => host.host.name));
    const commands = instances.map(formatUpdate);
    if (instances.some(needsRestart))
      return warn('client-restart', hosts, {
        what: t`${'Patroni'} on ${formatList(hosts)} needs a restart after this update.`,
        why: t`PostgreSQL restarts with it, and restarting the primary causes a failover.`,
        remedy: [t`Run these in order, replicas first:`, ...commands],
      });
    return warn('client-settings', hosts, {
      what: t`Patroni on ${formatList(hosts)} needs the new settings in its configuration.`,
      why: t`It needs no restart, and PostgreSQL keeps running.`,
      remedy: commands,
    });
  },
};
