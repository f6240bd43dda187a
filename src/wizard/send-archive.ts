/** The way out for hosts without internet access: this computer sends them a release archive. */
import { t } from '../base/language.ts';
import { NEW_CLUSTER_RELEASE } from '../etcd/new-cluster-release.ts';
import type { ProfileFile } from '../profile/schema.ts';
import { parseArchives } from './archives.ts';
import { changeSettings, openSettings } from './settings.ts';

/** The question, for the app and for plain text. */
export const SEND_ARCHIVE = {
  description: t`This computer downloads the official etcd release and sends it over SSH, so the hosts need no internet.`,
  label: t`Version or file`,
  hint: t`If this computer is offline too, get the Linux archive and SHA256SUMS from github.com/etcd-io/etcd/releases, put both in one folder and type the path of the archive.`,
  version: NEW_CLUSTER_RELEASE,
};

/** @param text a version or archives that `validateArchives` accepts */
export function withArchives(file: ProfileFile, text: string): ProfileFile {
  const { answers } = openSettings(file);
  return changeSettings(file, answers, { ...answers, install: 'archive', archives: parseArchives(text) });
}
