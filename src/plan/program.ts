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
  /** The distribution's package has to be installed, or reinstalled because it is damaged. */
  needsPackage: boolean;
  /** This run upgrades packages, and the package manager offers another version than the installed one. */
  upgradesPackage: boolean;
  archive?: HostArchive;
  /**
   * Set in the rollback of an upgrade: the etcd that is used again once the links to the release archive are removed.
   */
  rollbackTarget?: PreviousEtcd | undefined;
}

interface ProgramHost {
  facts: HostFacts;
  runtime: Runtime;
  goArch: string;
  /** The image in the host's present manifest. */
  presentImage?: string;
  /** kubeadm chooses the image, whatever the profile says. */
  isControlPlane: boolean;
}

const PACKAGE_BINARY = '/usr/bin/etcd';

export function selectProgram(input: PlanInput, host: ProgramHost): Program {
  const { facts, runtime, goArch, presentImage, isControlPlane } = host;
  const { profile, embedded } = input;
  const { installed, candidate } = facts.package;
  // Nothing is installed for a pod, or for an embedded cluster, which brings its own binary.
  const source = embedded || runtime.runsImage ? undefined : chooseSource(profile, facts);
  const needsPackage = source === 'package' && (installed === undefined || isPackageDamaged(profile, facts));
  const offersOtherPackage = installed !== undefined && candidate !== undefined && candidate !== installed;
  const upgradesPackage = isPackageUpgrade(input) && !runtime.runsImage && offersOtherPackage;
  const archive = source === 'archive' ? inspectHostArchive(input, facts, goArch) : undefined;
  const rollbackTarget = findRollbackTarget(input, facts);
  const choice = { needsPackage, upgradesPackage, archive, rollbackTarget };

  const wanted = isControlPlane ? { image: presentImage, version: undefined } : profile.etcd;
  const image = wanted.image ?? presentImage;
  const imageVersion = parseImageVersion(image ?? '');
  // The profile of an adopted control plane has no version, and a reinstalled host or an image's digest shows none.
  const version = runtime.runsImage
    ? (wanted.version ??
      imageVersion ??
      input.observed?.versions?.[facts.host] ??
      input.state.resolved?.versions?.[facts.host])
    : (embedded?.etcdVersion ?? findBinaryVersion(choice, facts));
  return {
    ...choice,
    version,
    binary: embedded?.etcdPath ?? findBinaryPath(choice, facts),
    // Keep the present image if its etcd version is right: its tag also has a build number, which may differ from ours.
    image: wanted.image ?? (imageVersion === version ? image : undefined),
  };
}

/** Unless the profile names a source, an installed etcd is used, and else the package. */
const chooseSource = ({ etcd }: PlanInput['profile'], facts: HostFacts) =>
  etcd.install ?? (facts.etcd ? 'present' : 'package');

/** The etcd that the host returns to, if this run rolls back an upgrade and the host already uses the release archive. */
function findRollbackTarget({ allowed: { packages } }: PlanInput, facts: HostFacts): PreviousEtcd | undefined {
  const usesArchive = facts.etcd?.path === getProgramLink('etcd');
  return usesArchive && typeof packages === 'object' ? packages[facts.host] : undefined;
}

type SourceChoice = Pick<Program, 'needsPackage' | 'upgradesPackage' | 'archive' | 'rollbackTarget'>;

/** @returns undefined if the version is not known yet */
function findBinaryVersion(
  { needsPackage, upgradesPackage, archive, rollbackTarget }: SourceChoice,
  facts: HostFacts,
): string | undefined {
  if (archive) return archive.version;
  if (!needsPackage && !upgradesPackage) return (rollbackTarget ?? facts.etcd)?.version;
  // Without a candidate, a damaged package is reinstalled in the same version.
  const packageVersion = facts.package.candidate ?? facts.package.installed;
  return packageVersion === undefined ? undefined : parseUpstreamVersion(packageVersion);
}

function findBinaryPath({ needsPackage, archive, rollbackTarget }: SourceChoice, facts: HostFacts): string {
  if (archive) return getProgramLink('etcd');
  if (needsPackage) return PACKAGE_BINARY;
  return (rollbackTarget ?? facts.etcd)?.path ?? PACKAGE_BINARY;
}

/**
 * Whether the binary of an installed package is gone, is not executable, or is no etcd. This is not judged if the
 * profile names its own binary, or if the broken binary is not the package's.
 */
const isPackageDamaged = ({ etcd: { program } }: PlanInput['profile'], { etcd, etcdBroken }: HostFacts): boolean =>
  program === undefined && etcd === undefined && (etcdBroken === undefined || etcdBroken.path === PACKAGE_BINARY);
