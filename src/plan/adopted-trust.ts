/**
 * Adopted members whose CA lost its key: before anything can be signed for them, they must trust the new CA. Until then they run as
 * they were built, and only their own files of trusted CAs get it in addition. Pure.
 */
import { t } from '../base/language.ts';
import { planAction } from './action.ts';
import { listTrustFiles } from './adopted.ts';
import { hasOldTrust } from './file-changes.ts';
import { buildFilesAction } from './host-actions.ts';
import { joinPem } from './rotation.ts';
import type { Action, FileChange } from './types.ts';
import { type ClusterView, type HostView, isRunning } from './view.ts';

export function planAdoptedTrust(cluster: ClusterView, view: HostView): Action[] {
  const { facts, layout, name } = view;
  const { client, peer } = cluster.input.state.ca;
  // One file may serve both ports.
  const text = joinPem(
    [client, peer].flatMap((ca) => ca?.certificatePem.split(/(?<=-----END CERTIFICATE-----\n)/) ?? []),
  );
  const files = listTrustFiles(view.former).flatMap((path): FileChange[] => {
    const present = facts.files[path];
    if (present === undefined || present.content === text) return [];
    const { mode, owner, group, content: before } = present;
    const reason = t`it does not have the new CA`;
    return [{ path, content: { kind: 'text', text }, mode, owner, group, change: 'replace', before, reason }];
  });
  if (files.length === 0 && !hasOldTrust(cluster, view)) return [];
  return [
    ...buildFilesAction(view, { files, reasons: files.map(({ path, reason }) => `${path}: ${reason}`) }),
    ...planAction('restart', name, {
      title: t`restart the member`,
      why: t`The trusted CA is read only at startup.`,
      commands: view.runtime.listStartCommands(layout, isRunning(view)),
      wasRunning: isRunning(view),
    }),
  ];
}
