/** An etcd outside of kubeadm's hands: its configuration, the API server's flags, and what kubeadm wants of the etcd. */

import { posix } from 'node:path';
import { stringify } from 'yaml';
import { t } from '../../../base/language.ts';
import { compareVersions, KUBEADM_MINIMUM } from '../../../etcd/versions.ts';
import type { HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import { getLayout } from '../../../runtimes/index.ts';
import type { Layout } from '../../../runtimes/layout.ts';
import { MANIFESTS } from '../../../runtimes/static-pod/layout.ts';
import { getInstallPlace, listFileNotes } from './places.ts';

const MANIFEST = posix.join(MANIFESTS, 'etcd.yaml');
/** Where kubeadm's own etcd has its data. */
const KUBEADM_DATA = '/var/lib/etcd';

/** Which kubeadm reads an API version: 1.37 removed v1beta3 (kubernetes#136016). */
export const API_NOTES = {
  v1beta4: t`v1beta4 is for kubeadm 1.31 and later; before that: --format v1beta3`,
  v1beta3: t`v1beta3 is for kubeadm before 1.31, and 1.37 refuses it: --format v1beta4`,
};

/** A ClusterConfiguration that leaves the members alone, or flags for a unit or a manifest of kube-apiserver. */
export function renderKubeadm(input: HandoffInput<'kubeadm'>): Rendered {
  const { profile, format, endpoints } = input;
  const layout = getLayout(profile, profile.hosts[0] ?? { name: '' });
  const isStacked = profile.topology === 'stacked';
  const own = isStacked && layout.certificates.apiserver;
  const { ca, cert, key } = own ? { ca: layout.trust.client, ...own } : getInstallPlace('kubeadm', profile.name).files;
  const copies = isStacked
    ? [t`The three files lie on every host of this cluster already.`]
    : listFileNotes('kubeadm', input);
  if (format === 'apiserver') {
    const flags = { servers: endpoints.join(','), cafile: ca, certfile: cert, keyfile: key };
    const lines = Object.entries(flags).map(([name, value]) => `--etcd-${name}=${value}`);
    return { content: lines.join('\n'), notes: copies };
  }
  // The two versions have the same fields here.
  const configuration = {
    apiVersion: `kubeadm.k8s.io/${format}`,
    kind: 'ClusterConfiguration',
    etcd: { external: { endpoints, caFile: ca, certFile: cert, keyFile: key } },
  };
  return {
    content: stringify(configuration, { lineWidth: 0 }).trimEnd(),
    notes: [
      ...checkKubeadmMinimum(input.version),
      API_NOTES[format],
      t`For more than one control-plane host add their common address: controlPlaneEndpoint: "NAME:6443"`,
      // Nor does "check-expiration" list them (phases/certs/renewal/manager.go).
      t`"kubeadm certs renew" leaves out the certificates for an external etcd. To renew them: etcd-wizard certs renew ${input.profileArg}`,
      ...copies,
      ...(isStacked ? listStackedNotes(layout) : ['  sudo kubeadm init --config kubeadm.yaml --upload-certs']),
      ...listResetNotes(input),
    ],
  };
}

/** @param version upstream's version of the oldest member, if known @returns notes on whether kubeadm accepts it */
function checkKubeadmMinimum(version: string | undefined): string[] {
  const wanted = t`kubeadm refuses an external etcd below its minimum: ${KUBEADM_MINIMUM.first} in Kubernetes 1.31.0, ${KUBEADM_MINIMUM.latest} in newer ones`;
  if (version === undefined) return [t`${wanted}. Which version runs here is not known.`];
  if (compareVersions(version, KUBEADM_MINIMUM.latest) >= 0)
    return [t`${wanted}. ${version} runs here, which is enough.`];
  const refusal = '"[ERROR ExternalEtcdVersion]: this version of kubeadm only supports external etcd version >= …"';
  return [
    t`${wanted}. ${version} runs here${compareVersions(version, KUBEADM_MINIMUM.first) >= 0 ? '' : t`, too old for both`}; a refusal reads`,
    `  ${refusal}`,
    t`A distribution’s revision (the "-4" of 3.5.16-4) does not count. Use a newer etcd, or a kubeadm that takes this one.`,
  ];
}

/**
 * The next commands for members that are static pods on the control-plane hosts. The ignored errors are those that kubeadm's
 * preflight/checks.go reports there: with etcd.external it skips etcd's ports and data directory, but checks every manifest.
 */
function listStackedNotes({ kubelet }: Pick<Layout, 'kubelet'>): string[] {
  const ignore = `--ignore-preflight-errors=FileAvailable-${MANIFEST.replaceAll('/', '-')},Port-10250`;
  return [
    t`The members are static pods of these very hosts, so kubeadm finds a kubelet at work and a manifest that it did not write.`,
    ...(kubelet
      ? [
          t`On each host, before kubeadm: take away the kubelet’s drop-in; without a restart of the kubelet etcd keeps running.`,
          `  sudo rm ${kubelet.dropIn} && sudo systemctl daemon-reload`,
        ]
      : []),
    t`On the first host, then on the others as it says; nothing else is to be ignored:`,
    `  sudo kubeadm init --config kubeadm.yaml --upload-certs ${ignore}`,
    `  sudo kubeadm join … --control-plane ${ignore}`,
  ];
}

/**
 * `kubeadm reset` finds a member by its manifest, else by kubeadm's default data directory, and ignores whether
 * etcd is external (phases/reset/removeetcdmember.go; reported for 1.32.6 as kubeadm#3225).
 */
function listResetNotes({ profile: { topology, etcd }, profileArg }: HandoffInput): string[] {
  const keep = '  sudo kubeadm reset --skip-phases=remove-etcd-member';
  // Data without configuration stops a replay: it could be another cluster's.
  if (topology === 'stacked')
    return [
      t`"kubeadm reset" takes the host’s member out of etcd and deletes its data, its certificates and its manifest. Where the member is to stay, keep data and manifest; a replay makes the certificates anew:`,
      `  sudo cp -p ${MANIFEST} /root/`,
      keep,
      `  sudo cp -p /root/${posix.basename(MANIFEST)} ${MANIFESTS}/`,
      `  etcd-wizard replay ${profileArg}`,
    ];
  return `${etcd.dataDir}/`.startsWith(`${KUBEADM_DATA}/`)
    ? [
        t`"kubeadm reset" empties ${KUBEADM_DATA} even where etcd is external, and there the members’ data lies. On a host with a member only:`,
        keep,
      ]
    : [];
}
