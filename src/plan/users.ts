/** Plans etcd's users and roles, which limit each client to the access that the profile gives it. */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { findKnownFaults } from '../etcd/known-faults.ts';
import {
  type EtcdUsers,
  formatAccess,
  isManaged,
  listOtherUsers,
  listStepsBack,
  listUserSteps,
  NO_USERS,
  switchOff,
  type UserStep,
  type WantedUser,
} from '../etcd/users.ts';
import { getMinorVersion } from '../etcd/versions.ts';
import { hasLimitedClients } from '../profile/client-access.ts';
import { listConsumerKinds } from '../profile/consumers.ts';
import type { Profile } from '../profile/schema.ts';
import { planAction } from './action.ts';
import { isRenewal, isRepair, isRestore, skipsUnrelatedWork } from './allowed.ts';
import { findRecord } from './applied/record.ts';
import { findVersionChange } from './archive-actions.ts';
import { checkClientCertificates } from './certificates.ts';
import type { UnfinishedOperation } from './controller-state.ts';
import { warnOfAuthentication, warnOfKubernetes } from './cut-off-clients.ts';
import { type Findings, stop, warn } from './finding.ts';
import type { PlanInput } from './input.ts';
import { listLeafSpecs } from './leaves.ts';
import { listNarrowedClients } from './open-watches.ts';
import type { Check } from './preflight/check.ts';
import type { Action } from './types.ts';
import type { ClusterView } from './view.ts';

/** One etcd user for each of the profile's clients and each host's own client certificate. */
export function listWantedUsers(profile: Profile): WantedUser[] {
  const { clients } = profile.certificates;
  const names = listLeafSpecs(profile).flatMap(({ role, commonName }) => (role === 'client' ? [commonName] : []));
  return uniq(['root', ...names]).map((name) => {
    const { access, anonymous } = clients.find(({ commonName }) => commonName === name) ?? {};
    return { name, ...(access && { access }), ...(anonymous && { hasPassword: true }) };
  });
}

/** The users whose limits keep the wizard's authentication on, although the profile has none. */
const listProtectedUsers = (profile: Profile, present: EtcdUsers): string[] =>
  isManaged(present) && !hasLimitedClients(profile) ? listOtherUsers(present, listWantedUsers(profile)) : [];

/**
 * The steps that make etcd's users match the profile.
 *
 * Guard: authentication stays on while etcd has users that are not the wizard's. Without it, they could read and write
 * everything.
 * @param isOn authentication is enabled
 */
export function listUserChanges(
  { profile, allowed }: Pick<PlanInput, 'profile' | 'allowed'>,
  present: EtcdUsers,
  isOn: boolean,
): UserStep[] {
  const wantedUsers = listWantedUsers(profile);
  if (allowed.addsClient !== undefined) {
    const newUsers = wantedUsers.filter(({ name }) => name === allowed.addsClient && !(name in present.users));
    return isOn && isManaged(present) ? listUserSteps(newUsers, present, { isOn, removes: false }) : [];
  }
  if (hasLimitedClients(profile) || listProtectedUsers(profile, present).length > 0)
    // The run's profile may lack absent members, so no user is removed then.
    return listUserSteps(wantedUsers, present, { isOn, removes: allowed.absentMembers === undefined });
  return isManaged(present) ? listStepsBack(present) : [];
}

/**
 * Whether this run turns the wizard's etcd users off while it upgrades members from 3.4. etcd's upgrade_3_5.md: "3.5
 * changes a format of WAL entries related to auth".
 */
export function pausesUsers({ hosts, input }: ClusterView): boolean {
  const { observed } = input;
  if (isRenewal(input) || !observed?.users || !isManaged(observed.users)) return false;
  // After an interruption, only a limit in the profile would show that authentication has to come back.
  if (listProtectedUsers(input.profile, observed.users).length > 0) return false;
  return hosts.some((view) => {
    const { from, to } = findVersionChange(view) ?? {};
    return from !== undefined && to !== undefined && getMinorVersion(from) === '3.4' && getMinorVersion(to) !== '3.4';
  });
}

const isUnfinishedPackageUpgrade = ({ kind }: UnfinishedOperation): boolean => kind === 'packages';

/** Whether the cluster that a restore replaces is known to have served without authentication. */
function hadNoAuthentication({ input, present, serves }: ClusterView): boolean {
  if (serves) return (present?.users ?? present?.usersProblem) === undefined;
  const record = findRecord(input.facts);
  return record !== undefined && !hasLimitedClients(record.profile);
}

function findChange(cluster: ClusterView): { steps: UserStep[]; turnsAuth?: 'on' | 'off' } | undefined {
  const { input, state } = cluster;
  const { profile, observed, allowed } = input;
  // A restore brings its data with the users set. Its findings still depend on what changes for the clients.
  if (isRestore(input) && state !== 'running')
    return hasLimitedClients(profile)
      ? { steps: [], ...(hadNoAuthentication(cluster) && { turnsAuth: 'on' }) }
      : undefined;
  // The users of a stopped cluster cannot be read. The next replay compares them.
  if (state === 'stopped' || observed?.usersProblem !== undefined) return undefined;
  const presentUsers = observed?.users;
  // An unfinished package upgrade may have left members on 3.4 and 3.5, with authentication paused. Only that upgrade
  // or its rollback (`allowed.packages`) turns it on again.
  const isPausedByUpgrade = !presentUsers && input.state.operations?.some(isUnfinishedPackageUpgrade);
  if (isPausedByUpgrade && !allowed.packages) return undefined;
  const steps = listUserChanges(input, presentUsers ?? NO_USERS, presentUsers !== undefined && !pausesUsers(cluster));
  if (steps.length === 0) return undefined;
  if (steps.some(({ method }) => method === 'AuthDisable')) return { steps, turnsAuth: 'off' };
  return { steps, ...(!presentUsers && { turnsAuth: 'on' }) };
}

function describeChange(profile: Profile, turnsOff: boolean) {
  if (turnsOff)
    return {
      title: t`disable etcd authentication: every client can read and write everything`,
      why: t`The profile no longer restricts any client.`,
    };
  if (!hasLimitedClients(profile))
    return {
      title: t`give the profile’s clients etcd users with full access`,
      why: t`Authentication stays on, because etcd has users that the profile does not manage.`,
    };
  const accessSummaries = profile.certificates.clients.flatMap(({ commonName, access }) =>
    access ? [t`${commonName} can ${formatAccess(access)}`] : [],
  );
  return {
    title: t`restrict clients to what the profile allows, using etcd users`,
    why: t`${accessSummaries.join('; ')}. The profile’s other clients are not limited to a key prefix.`,
  };
}

/** These actions come after the members have their certificates, and before a new member saves its first snapshot. */
export function planUsers(cluster: ClusterView): Action[] {
  const [first] = cluster.hosts;
  const change = findChange(cluster);
  if (!change?.steps.length || first === undefined) return [];
  const isPaused = pausesUsers(cluster);
  const pause =
    isPaused && change.turnsAuth !== 'off'
      ? planAction('users', first.name, {
          id: 'users:pause',
          title: t`disable client restrictions during the upgrade`,
          why: t`etcd 3.4 and 3.5 write users to their logs differently. Until all members are upgraded, every client can read and write everything.`,
          commands: [switchOff().command],
          pauses: true,
          round: 0,
        })
      : [];
  const users = planAction('users', first.name, {
    id: 'users',
    ...describeChange(cluster.input.profile, change.turnsAuth === 'off'),
    commands: change.steps.map(({ command }) => command),
    ...(listNarrowedClients(cluster, isPaused).length > 0 && { endsWatches: true }),
    // Round 0 runs before any member changes, and round 3 after all of them have.
    round: isPaused && change.turnsAuth === 'off' ? 0 : 3,
  });
  return [...pause, ...users];
}

/** Unknown users are not absent ones: a limit can then be neither set nor lifted. Maintenance goes on without that. */
function checkUnreadUsers({ input, command }: ClusterView): Findings {
  const { profile, observed, facts } = input;
  if (observed?.usersProblem === undefined || isRenewal(input) || isRestore(input)) return [];
  if (!hasLimitedClients(profile) && !hasLimitedClients(findRecord(facts)?.profile ?? profile)) return [];
  return (isRepair(input) || skipsUnrelatedWork(input) ? warn : stop)('users-unread', [], {
    what: t`etcd’s users could not be read, so the clients’ limits cannot be checked or changed.`,
    why: `${observed.usersProblem}.`,
    remedy: [t`Once etcd lists its users for the client root, run this again:`, command],
    isUnmet: true,
  });
}

export const checkClientAccess: Check = (cluster) => {
  const { input, hosts, profileArg } = cluster;
  const { profile } = input;
  const change = !isRenewal(input) ? findChange(cluster) : undefined;
  if (change === undefined) return checkUnreadUsers(cluster);
  if (change.turnsAuth === 'off') return [];
  const { clients } = profile.certificates;
  const patroni = clients.find(({ commonName }) => commonName === 'patroni');
  const usesPatroni = patroni !== undefined || listConsumerKinds(profile).includes('patroni');
  // With authentication on, Patroni needs a certificate without a common name and a login. Until its existing
  // certificate is replaced, it has neither.
  const stillHasCommonName =
    change.turnsAuth === 'on' &&
    checkClientCertificates(cluster).some(
      ({ leaf, existing }) => leaf.id === 'client/patroni' && existing?.commonName !== undefined,
    );
  if (usesPatroni && (!patroni?.anonymous || stillHasCommonName))
    return stop('patroni-refused', [], {
      what: t`Patroni would lose access to etcd.`,
      why: t`Restricting any client enables etcd authentication. Patroni uses etcd’s JSON gateway, which then rejects any certificate with a common name.`,
      remedy:
        profile.ca.source === 'vault'
          ? [
              t`Vault does not sign certificates without a common name. Remove access from the profile (under certificates.clients), or give Patroni its own etcd.`,
            ]
          : [
              t`Add this under certificates.clients, without setting access for any client yet:`,
              '{ commonName: patroni, anonymous: true }',
              t`Replay the profile, give Patroni its new certificate and login, and restart it:`,
              `etcd-wizard replay ${profileArg}`,
              `etcd-wizard handoff patroni ${profileArg} --install`,
              t`Then add access back to the profile.`,
            ],
    });
  // A "loss" is a warning that the user must accept. It is none for a new cluster, which has no clients yet, or for a
  // restore that keeps the limits.
  const isLoss = isRestore(input) ? change.turnsAuth === 'on' : cluster.state !== 'new';
  const kubernetesWarning = warnOfKubernetes(profile, isLoss);
  // Authentication is on already, and only users or roles change.
  if (change.turnsAuth === undefined) return kubernetesWarning;
  const versions = uniq(hosts.flatMap(({ version }) => version ?? []));
  const faults = versions.flatMap((version) => {
    const [fault] = findKnownFaults(version, { auth: true }).filter(({ needs }) => needs === 'auth');
    return fault ? [t`etcd ${version} does not always enforce the restrictions: ${fault.harm}`] : [];
  });
  return [
    kubernetesWarning,
    warnOfAuthentication(profile, isLoss),
    warn('users-on', [], {
      what: t`etcd will reject any client that is not listed in the profile.`,
      why: [
        t`etcd-wizard cannot know whether there are any. The profile lists ${formatList(clients.map(({ commonName }) => commonName))}; the hosts’ own certificates keep working.`,
        ...faults,
      ].join(' '),
      ...(isLoss && { isLoss }),
    }),
  ];
};
