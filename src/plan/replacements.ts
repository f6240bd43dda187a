/**
 * A staying host may have a revoked certificate, such as a copy of another host's. It gets its new certificates before
 * any member refuses the old one. Pure.
 */

import { partition } from 'es-toolkit/array/partition';
import { t } from '../base/language.ts';
import { checkHostCertificates } from './certificates.ts';
import { planHostFiles } from './file-changes.ts';
import { buildFilesAction, isSettingsFile, planStart } from './host-actions.ts';
import { isRevoked } from './revocation.ts';
import type { Action } from './types.ts';
import { type ClusterView, type HostView, isRunning } from './view.ts';

/** Precedes every write of the revocation list, also one before a member's removal. */
export const REPLACEMENT_ROUND = -2;

/** Moves the certificates out of the host's action that writes the revocation list. */
export function withReplacementsFirst(cluster: ClusterView, view: HostView, actions: Action[]): Action[] {
  const write = actions.find(
    (action) => action.kind === 'files' && action.files.some(({ content }) => content.kind === 'revocations'),
  );
  if (write === undefined || cluster.state !== 'running' || !isRunning(view)) return actions;
  const leaves = checkHostCertificates(cluster, view);
  if (!leaves.some(({ existing }) => existing && isRevoked(cluster, existing))) return actions;
  const { leaves: newLeaves, changes, whileStopped, ...rest } = planHostFiles(cluster, view);
  const [settings, files] = partition(rest.files, isSettingsFile);
  const reason = t`it has a revoked certificate`;
  const replacement = [
    ...buildFilesAction(view, { files, reasons: [reason], leaves: newLeaves, changes, whileStopped }),
    ...planStart(cluster, view, { restart: whileStopped ? [reason] : [] }),
  ];
  const reasons = settings.map((file) => `${file.path} ${file.reason ?? t`differs`}`);
  const remainder = buildFilesAction(view, { ...rest, files: settings, reasons });
  return [
    ...replacement.map((action) => ({ ...action, id: `${action.id}:replacement`, round: REPLACEMENT_ROUND })),
    ...actions.flatMap((action) => (action === write ? remainder : action)),
  ];
}
