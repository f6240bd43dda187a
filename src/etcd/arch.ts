/** Processor architectures in etcd's terms (GOARCH). */
import type { HostFacts } from '../base/facts.ts';
import { RELEASED_ARCHES, type ReleasedArch } from '../profile/releases.ts';
import { compareVersions } from './versions.ts';

/** dpkg's and apk's names and `uname -m` → GOARCH. */
const GOARCH: Readonly<Record<string, string>> = {
  amd64: 'amd64',
  x86_64: 'amd64',
  arm64: 'arm64',
  aarch64: 'arm64',
  armhf: 'arm',
  armel: 'arm',
  armv6l: 'arm',
  armv7: 'arm',
  armv7l: 'arm',
  armv8l: 'arm',
  i386: '386',
  i686: '386',
  x86: '386',
  ppc64el: 'ppc64le',
  ppc64le: 'ppc64le',
  s390x: 's390x',
  riscv64: 'riscv64',
};
/** A 64-bit kernel over a 32-bit userland, as older Raspberry Pi OS images have it, runs 32-bit programs. */
const ARCH_OF_32_BIT_USERLAND: Readonly<Record<string, string>> = { arm64: 'arm', amd64: '386' };

/** GOARCH of programs on this host; the raw name if it is unknown. */
export function getGoArch(facts: Pick<HostFacts, 'kernelArch' | 'packageArch' | 'userlandBits'>): string {
  if (facts.packageArch !== undefined) return GOARCH[facts.packageArch] ?? facts.packageArch;
  const kernel = GOARCH[facts.kernelArch] ?? facts.kernelArch;
  return facts.userlandBits === 32 ? (ARCH_OF_32_BIT_USERLAND[kernel] ?? kernel) : kernel;
}

export const isReleasedArch = (goArch: string): goArch is ReleasedArch =>
  (RELEASED_ARCHES as readonly string[]).includes(goArch);

/**
 * GOARCH by an ELF file's word size, byte order and `e_machine` number, for the architectures that etcd is built for.
 */
const ELF_MACHINES: Readonly<Record<string, string>> = {
  '64 little 62': 'amd64',
  '64 little 183': 'arm64',
  '64 little 21': 'ppc64le',
  '64 big 22': 's390x',
  '64 little 243': 'riscv64',
  '32 little 3': '386',
  '32 little 40': 'arm',
};

/**
 * Reads the architecture of a program from its first 20 bytes.
 * @returns GOARCH, `unknown` for an ELF file of another kind, undefined for what is no ELF file
 */
export function readElfArch(head: Uint8Array): string | undefined {
  // An ELF file begins with 0x7f and "ELF".
  if (head.length < 20 || head[0] !== 0x7f || head[1] !== 0x45 || head[2] !== 0x4c || head[3] !== 0x46)
    return undefined;
  // Byte 4 is the word size, byte 5 the byte order, and bytes 18 and 19 are `e_machine`.
  const isLittleEndian = head[5] === 1;
  const [low = 0, high = 0] = isLittleEndian ? [head[18], head[19]] : [head[19], head[18]];
  const bits = head[4] === 2 ? 64 : 32;
  const machine = low + 256 * high;
  return ELF_MACHINES[`${bits} ${isLittleEndian ? 'little' : 'big'} ${machine}`] ?? 'unknown';
}

/**
 * etcd starts on some architectures only with ETCD_UNSUPPORTED_ARCH set (checkSupportArch in its main package).
 * @returns the value, which must equal GOARCH (`arm`, never `armv7l`), or undefined where none is needed. Until 3.4 only
 * amd64 and ppc64le start without it.
 */
export function getUnsupportedArch(goArch: string, version: string): string | undefined {
  const supportedArches =
    compareVersions(version, '3.5.0') < 0 ? ['amd64', 'ppc64le'] : ['amd64', 'arm64', 'ppc64le', 's390x'];
  return supportedArches.includes(goArch) ? undefined : goArch;
}
