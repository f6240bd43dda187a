import { t } from '../../base/language.ts';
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
import { normalizeVersion, validateEtcdVersion } from '../static-pod.ts';
import type { ArchiveAnswer, QuestionEntry } from '../types.ts';

declare module '../types.ts' {
  interface Answers {
    install?: 'auto' | 'present' | 'package' | 'archive';
    /** One for each architecture. */
    archives?: ArchiveAnswer[];
    /** For static pods. */
    etcdVersion?: string;
  }
}

export const INSTALL: readonly QuestionEntry[] = [
  {
    id: 'install',
    kind: 'choice',
    title: t`Where should etcd come from?`,
    label: t`etcd comes from`,
    why: t`If a host already has etcd, it can be used as it is. Otherwise the distribution’s package is easiest: it fits the host’s processor and gets security updates. The default member that comes with the package is not started.`,
    hint: (answers) => {
      const release = findBetterRelease(answers);
      return release === undefined
        ? t`use what is installed, otherwise the distribution’s package`
        : t`etcd ${release}: better than what the hosts’ package has`;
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
        detail: t`One that you name, or an archive that you have, sent from here: hosts need no internet.`,
      },
      { value: 'present', label: t`what is installed`, detail: t`Install nothing; stop if a host has no etcd.` },
    ],
    // The CA check may need a profile before the archives are named.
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
    title: t`Which release of etcd should the hosts get?`,
    label: t`Release`,
    why: t`Type a version, and this computer downloads etcd’s own release of it for each kind of processor that your hosts have. Or name archives that you have, by path or URL, one for each kind. If the file’s name does not say which processor it is for, write that first: arm64=~/etcd.tar.gz. Every archive is checked against the SHA256SUMS file beside it, here and on the host.`,
    hint: describeNeededArchives,
    when: (answers) => !usesStaticPods(answers) && answers.install === 'archive',
    validate: validateArchives,
    parse: (text) => ({ archives: parseArchives(text) }),
    format: ({ archives }) => formatArchives(archives),
    default: getOfferedRelease,
    toProfile: ({ archives = [] }) => ({
      etcd: {
        version: findArchiveVersion(archives),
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
    title: t`Which version of etcd should the kubelet run?`,
    label: t`etcd version`,
    why: t`The kubelet runs Kubernetes’ own build of etcd, a container image: registry.k8s.io/etcd, with the version in its name. Nothing is installed on the hosts, but they must reach that registry or have the image already. Where kubeadm is installed, "kubeadm config images list" shows the version that goes with it; kubeadm also accepts others that are new enough. Not every version of etcd has such an image.`,
    hint: () => t`${STATIC_POD_VERSION}: it has an image, and every kubeadm accepts it`,
    when: usesStaticPods,
    default: () => STATIC_POD_VERSION,
    validate: validateEtcdVersion,
    parse: (text) => ({ etcdVersion: normalizeVersion(text) }),
    // The image contains etcd, so nothing is installed.
    toProfile: ({ etcdVersion }) => ({ etcd: { install: 'present', version: etcdVersion } }),
    fromProfile: ({ etcd }) => ({ etcdVersion: etcd?.version }),
  },
];
