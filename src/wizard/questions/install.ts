/** The wizard's questions about where etcd comes from: a package, a release archive or a container image, and about its flags. */

import { t } from '../../base/language.ts';
import { describeFallback, isFallbackRelease } from '../../etcd/new-cluster-release.ts';
import { STATIC_POD_VERSION } from '../../etcd/release-table.ts';
import { usesStaticPods } from '../../profile/kubeadm.ts';
import {
  describeNeededArchives,
  findArchiveVersion,
  formatArchives,
  isUrl,
  isWholeRelease,
  parseArchives,
  validateArchives,
} from '../archives.ts';
import {
  describeAutomaticInstall,
  findBetterRelease,
  getOfferedRelease,
  summarizeAutomaticInstall,
} from '../automatic-install.ts';
import { FLAG_EXAMPLE, formatFlags, parseFlags, summarizeFlags, toExtraArgs, validateFlags } from '../etcd-flags.ts';
import { normalizeVersion, validateEtcdVersion } from '../static-pod.ts';
import type { ArchiveAnswer, QuestionEntry } from '../types.ts';

declare module '../types.ts' {
  interface Answers {
    install?: 'auto' | 'present' | 'package' | 'archive';
    /** One for each architecture. */
    archives?: ArchiveAnswer[];
    /** For static pods. */
    etcdVersion?: string;
    /** Each is NAME=VALUE. */
    etcdFlags?: string[];
  }
}

export const INSTALL: readonly QuestionEntry[] = [
  {
    id: 'install',
    kind: 'choice',
    title: t`Where should etcd come from?`,
    label: t`etcd source`,
    why: t`If a host already has etcd, it can be used as is. Otherwise, the distribution’s package is easiest: it matches the host’s architecture and gets security updates. The package’s default member is not started.`,
    hint: (answers) => {
      const release = findBetterRelease(answers);
      return release === undefined
        ? t`use the installed etcd, or else the distribution’s package`
        : t`etcd ${release}: better than the hosts’ packaged version`;
    },
    when: (answers) => !usesStaticPods(answers),
    default: () => 'auto',
    choices: (answers) => [
      {
        value: 'auto',
        label: t`automatic`,
        summary: summarizeAutomaticInstall(answers),
        detail: describeAutomaticInstall(answers),
      },
      {
        value: 'package',
        label: t`the distribution’s package`,
        detail: t`Installed with apt, apk or dnf on every host.`,
      },
      {
        value: 'archive',
        label: t`an official release`,
        detail: t`A version you pick or your own archive, sent from here: hosts need no internet.`,
      },
      { value: 'present', label: t`already installed`, detail: t`Install nothing; stop if a host has no etcd.` },
    ],
    // "archive" is written only once the archives are named, because the earlier CA check may build a profile too.
    toProfile: (answers) => {
      const { install = 'auto', archives } = answers;
      const release = findBetterRelease(answers);
      if (release !== undefined) return { etcd: { install: 'archive', version: release } };
      return install === 'auto' || (install === 'archive' && archives === undefined) ? {} : { etcd: { install } };
    },
    fromProfile: ({ etcd }) => ({ install: etcd?.install ?? 'auto' }),
  },
  {
    id: 'archives',
    kind: 'list',
    isPath: true,
    title: t`Which etcd version should the hosts get?`,
    label: t`Release`,
    why: t`Type a version, and this computer downloads the official release for each architecture your hosts use. Or specify your own archives by path or URL, one per architecture. If a file name does not include the architecture, add it as a prefix: arm64=~/etcd.tar.gz. Every archive is verified against the SHA256SUMS file next to it, both on this computer and on the host.`,
    hint: (answers) => {
      const release = getOfferedRelease(answers);
      return isFallbackRelease(release) ? describeFallback(release) : describeNeededArchives(answers);
    },
    when: (answers) => !usesStaticPods(answers) && answers.install === 'archive',
    validate: validateArchives,
    parse: (text) => ({ archives: parseArchives(text) }),
    format: ({ archives }) => formatArchives(archives),
    default: getOfferedRelease,
    toProfile: ({ archives = [] }) => ({
      etcd: {
        version: findArchiveVersion(archives),
        // The official archives of a release follow from its version, so the profile need not list them.
        archives: isWholeRelease(archives)
          ? undefined
          : archives.map(({ arch, source }) => ({ arch, ...(isUrl(source) ? { url: source } : { path: source }) })),
      },
    }),
    fromProfile: ({ etcd: { archives, version = '' } = {} }) => ({
      archives:
        archives === undefined
          ? parseArchives(version)
          : archives.map(({ arch, url, path = '' }) => ({ arch, source: url ?? path })),
    }),
  },
  {
    id: 'etcdVersion',
    kind: 'text',
    title: t`Which etcd version should the kubelet run?`,
    label: t`etcd version`,
    why: t`The kubelet runs the Kubernetes build of etcd, the container image registry.k8s.io/etcd, tagged with the version. Nothing is installed on the hosts, but they must be able to reach that registry or already have the image. If kubeadm is installed, "kubeadm config images list" shows the matching version; kubeadm also accepts others that are new enough. Not every etcd version has an image.`,
    hint: () => t`${STATIC_POD_VERSION}: has an image and works with every kubeadm`,
    when: usesStaticPods,
    default: () => STATIC_POD_VERSION,
    validate: validateEtcdVersion,
    parse: (text) => ({ etcdVersion: normalizeVersion(text) }),
    // The image contains etcd, so nothing is installed.
    toProfile: ({ etcdVersion }) => ({ etcd: { install: 'present', version: etcdVersion } }),
    fromProfile: ({ etcd }) => ({ etcdVersion: etcd?.version }),
  },
  {
    id: 'etcdFlags',
    kind: 'list',
    title: t`Which further flags should etcd get?`,
    label: t`etcd flags`,
    why: t`Every member starts with these flags. "etcd --help" lists them; most clusters need none. Flags for TLS, URLs, names and directories are not allowed, because they follow from the other settings. A change restarts the members one at a time.`,
    hint: () => t`separated by spaces, such as ${FLAG_EXAMPLE}`,
    validate: validateFlags,
    parse: (text) => ({ etcdFlags: parseFlags(text) }),
    format: ({ etcdFlags }) => formatFlags(etcdFlags),
    summarize: summarizeFlags,
    toProfile: ({ etcdFlags = [] }) => (etcdFlags.length === 0 ? {} : { etcd: { extraArgs: toExtraArgs(etcdFlags) } }),
    fromProfile: ({ etcd }) => ({
      etcdFlags: etcd?.extraArgs && Object.entries(etcd.extraArgs).map(([name, value]) => `${name}=${value}`),
    }),
  },
];
