/** The way out for hosts without internet access: this computer sends them a release archive. */
import { t } from '../base/language.ts';
import { describeFallback, isFallbackRelease, NEW_CLUSTER_RELEASE } from '../etcd/new-cluster-release.ts';
import type { ProfileFile } from '../profile/schema.ts';
import { parseArchives } from './archives.ts';
import { changeSettings, openSettings } from './settings.ts';
import type { DownloadCheck } from './types.ts';

/** The texts of the prompt, shared by the full-screen app and plain-text mode. */
export const SEND_ARCHIVE = {
  description: t`This computer downloads the official etcd release and sends it over SSH, so the hosts need no internet.`,
  label: t`Version or file`,
  hint: t`If this computer is offline too, get the Linux archive and SHA256SUMS from github.com/etcd-io/etcd/releases, put both in one folder and type the path of the archive.`,
};

/** Proposes the version to prefill, with a warning if it is a fallback because the default release is not published. */
export async function proposeRelease(
  checkDownload: (version: string) => Promise<DownloadCheck>,
): Promise<{ version: string; warning?: string }> {
  const { release: version = NEW_CLUSTER_RELEASE } = await checkDownload(NEW_CLUSTER_RELEASE);
  return isFallbackRelease(version) ? { version, warning: describeFallback(version) } : { version };
}

/** @param text a version or archives that `validateArchives` accepts */
export function withArchives(file: ProfileFile, text: string): ProfileFile {
  const { answers } = openSettings(file);
  return changeSettings(file, answers, { ...answers, install: 'archive', archives: parseArchives(text) });
}
