/**
 * The plan for a new client that needs nothing but a certificate. It is used instead of the full plan, so no member
 * changes and no host has to answer. Pure.
 */

import { planClients } from '../../plan/client-actions.ts';
import { flattenFindings } from '../../plan/finding.ts';
import type { OperationPlan } from '../../plan/operation.ts';
import { checkAuthority } from '../../plan/preflight/authority.ts';
import { checkSigning } from '../../plan/preflight/external-ca.ts';
import { checkRotation } from '../../plan/rotation-phases.ts';
import { checkUnfinishedRemoval, checkUnfinishedRestore } from '../../plan/unfinished.ts';
import { planUsers } from '../../plan/users.ts';

const CHECKS = [checkUnfinishedRestore, checkUnfinishedRemoval, checkAuthority, checkRotation, checkSigning];

export const planClient = (commonName: string): OperationPlan => ({
  replace(cluster) {
    const { profile, observed, state, externalCa } = cluster.input;
    const findings = flattenFindings(CHECKS.map((check) => check(cluster)));
    if (findings.some(({ severity }) => severity === 'stop')) return { findings, actions: [] };
    const certificate = planClients(cluster).filter(({ id }) => id === `issue-client:${commonName}`);
    // Authentication may be on without a limit in the profile.
    const actions = [...certificate, ...planUsers(cluster)];
    const servingHosts = cluster.hosts.map(({ name }) => name).filter((name) => observed?.serving.includes(name));
    const absentHosts = profile.hosts.map(({ name }) => name).filter((name) => !servingHosts.includes(name));
    const keyAlgorithms = { ...state.resolved?.keyAlgorithms, ...externalCa?.keyAlgorithms };
    return {
      findings,
      actions,
      // The values to record after the run. The recorded etcd versions stay, because no member changes.
      resolved: { versions: {}, ...state.resolved, token: cluster.token, keyAlgorithms },
      ...(absentHosts.length > 0 && { skipped: { hosts: absentHosts, expectsQuorum: servingHosts.length > 0 } }),
    };
  },
});
