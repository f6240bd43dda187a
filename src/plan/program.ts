/** Decides which etcd a host is to run, and where it comes from: a package, a release archive, an image, or what is installed. */
import type { HostFacts } from '../base/facts.ts';
import { getProgramLink } from '../etcd/release.ts';
import { parseUpstreamVersion } from '../etcd/versions.ts';
import { parseImageVersion } from '../profile/names.ts';
import type { Runtime, RuntimeHost } from '../runtimes/types.ts';
import type { PreviousEtcd } from './allowed.ts';
import { isPackageUpgrade } from './allowed.ts';
import { type HostArchive, inspectHostArchive } from './archive.ts';
import type { PlanInput } from './input.ts';

export interface Program extends Pick<RuntimeHost, 'version' | 'binary' | 'image'> {
  needsPackage: boolean;
  /** The package manager has a later version of the installed package, which was asked for. */
  upgradesPackage: boolean;
  archive?: HostArchive;
  /** The links to a release archive are taken away, so that this etcd is found again. */
  returnsTo?: PreviousEtcd | undefined;
}

export function selectProgram(
  input: PlanInput,
  {
    facts,
    runtime,
    goArch,
    presentImage,
  }: { facts: HostFacts; runtime: Runtime; goArch: string; presentImage?: string },
): Program {
  const { profile, embedded, allowed } = input;
  const { installed, candidate } = facts.package;
  const source =
    embedded || runtime.runsImage ? undefined : (profile.etcd.install ?? (facts.etcd ? 'present' : 'package'));
  const needsPackage = source === 'package' && (installed === undefined || isPackageDamaged(profile, facts));
  const upgradesPackage =
    isPackageUpgrade(input) &&
    !runtime.runsImage &&
    installed !== undefined &&
    candidate !== undefined &&
    candidate !== installed;
  const archive = source === 'archive' ? inspectHostArchive(input, facts, goArch) : undefined;
  const previous = allowed.packages === 'upgrade' ? undefined : allowed.packages?.[facts.host];
  const returnsTo = facts.etcd?.path === getProgramLink('etcd') ? previous : undefined;
  const etcd = returnsTo ?? facts.etcd;
  const offered = candidate ?? (needsPackage ? installed : undefined);
  const packaged = offered === undefined ? undefined : parseUpstreamVersion(offered);
  const image = profile.etcd.image ?? presentImage;
  const version = runtime.runsImage
    ? (profile.etcd.version ?? parseImageVersion(image ?? ''))
    : (embedded?.etcdVersion ?? (archive ?? (needsPackage || upgradesPackage ? { version: packaged } : etcd))?.version);
  return {
    needsPackage,
    upgradesPackage,
    archive,
    returnsTo,
    version,
    binary:
      embedded?.etcdPath ??
      (archive ? getProgramLink('etcd') : needsPackage ? PACKAGE_BINARY : (etcd?.path ?? PACKAGE_BINARY)),
    // The last number of the tag counts Kubernetes' builds. The present image stays if its etcd version is right.
    image: profile.etcd.image ?? (parseImageVersion(image ?? '') === version ? image : undefined),
  };
}

const PACKAGE_BINARY = '/usr/bin/etcd';

/** The program of an installed package is gone, may not be executed, or is something else. */
const isPackageDamaged = ({ etcd: { program } }: PlanInput['profile'], { etcd, etcdBroken }: HostFacts): boolean =>
  program === undefined && etcd === undefined && (etcdBroken === undefined || etcdBroken.path === PACKAGE_BINARY);
