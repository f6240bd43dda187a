/** Plans an ordinary new client. It needs only a certificate, so no member changes and no host has to answer. Pure. */

import { planClients } from '../../plan/client-actions.ts';
import { flattenFindings } from '../../plan/finding.ts';
import type { OperationPlan } from '../../plan/operation.ts';
import { checkAuthority } from '../../plan/preflight/authority.ts';
import { checkSigning } from '../../plan/preflight/external-ca.ts';
import { checkRotation } from '../../plan/rotation-phases.ts';
import { checkUnfinishedRemoval, checkUnfinishedRestore } from '../../plan/unfinished.ts';

const CHECKS = [checkUnfinishedRestore, checkUnfinishedRemoval, checkAuthority, checkRotation, checkSigning];

export const planClient = (commonName: string): OperationPlan => ({
  replace(cluster) {
    const { profile, observed, state, authority } = cluster.input;
    const findings = flattenFindings(CHECKS.map((check) => check(cluster)));
    if (findings.some(({ severity }) => severity === 'stop')) return { findings, actions: [] };
    const actions = planClients(cluster).filter(({ id }) => id === `issue-client:${commonName}`);
    const serving = cluster.hosts.map(({ name }) => name).filter((name) => observed?.serving.includes(name));
    const absent = profile.hosts.map(({ name }) => name).filter((name) => !serving.includes(name));
    const keyAlgorithms = { ...state.resolved?.keyAlgorithms, ...authority?.keyAlgorithms };
    return {
      findings,
      actions,
      resolved: { versions: {}, ...state.resolved, token: cluster.token, keyAlgorithms },
      ...(absent.length > 0 && { skipped: { hosts: absent, expectsQuorum: serving.length > 0 } }),
    };
  },
});
