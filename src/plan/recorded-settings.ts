/**
 * Plans a member's return to the settings in the record: the file on each host with the profile that the last complete
 * run applied. `fallback.ts` uses this if the host's own files do not have the settings that last worked, as after an
 * interrupted run. Pure.
 */

import type { Profile } from '../profile/schema.ts';
import { findRecord } from './applied/record.ts';
import { buildFilesAction } from './host-actions.ts';
import { renderMemberFiles } from './member-files.ts';
import { readHostTexts } from './safety/host-files.ts';
import type { Action, ActionOf, FileChange } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

/** Takes only the free-form settings, which etcd may refuse. Addresses, trust and the version stay as they are now. */
function withRecordedSettings(profile: Profile, recorded: Profile): Profile {
  const { extraArgs, metricsUrl } = recorded.etcd;
  const hosts = profile.hosts.map((host) => {
    const before = recorded.hosts.find(({ name }) => name === host.name) ?? host;
    return { ...host, metricsUrl: before.metricsUrl };
  });
  return { ...profile, hosts, etcd: { ...profile.etcd, extraArgs, metricsUrl } };
}

/**
 * Plans the writing of files with the recorded settings. The record still has the old settings after an interrupted
 * run, because it is written only after the last member has started.
 * @param earlier the host's actions before its start
 * @returns nothing if the member starts with the recorded settings anyway
 */
export function planRecordedSettings(
  cluster: ClusterView,
  view: HostView,
  earlier: readonly Action[],
): ActionOf<'files'>[] {
  const { input } = cluster;
  const record = findRecord(input.facts);
  // The record is used only if the hosts agree on it.
  if (!record?.isAgreed || record.profile.name !== input.profile.name) return [];
  const wantedFiles = renderMemberFiles(cluster, view).files;
  const texts = readHostTexts(view, earlier);
  // Files on the host that differ from the profile's are an intermediate stage of an operation or the user's own edit,
  // so they are left alone.
  if (wantedFiles.some(({ path, text }) => texts.read(path)?.text !== text)) return [];

  const profile = withRecordedSettings(input.profile, record.profile);
  const host = profile.hosts.find(({ name }) => name === view.name) ?? view.host;
  const recordedFiles = renderMemberFiles({ ...cluster, input: { ...input, profile } }, { ...view, host }).files;
  const files = recordedFiles.flatMap(({ path, text, owned: ownership }): FileChange[] => {
    const before = texts.read(path)?.text;
    return before === text ? [] : [{ path, content: { kind: 'text', text }, ...ownership, change: 'replace', before }];
  });
  const actions = buildFilesAction(view, { files, reasons: files.map(({ path }) => path) });
  return actions.filter((action) => action.kind === 'files');
}
