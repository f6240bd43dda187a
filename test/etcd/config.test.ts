import { describe, expect, it } from 'vitest';
import { getGoArch, getUnsupportedArch } from '../../src/etcd/arch.ts';
import { withoutDefaultCompaction } from '../../src/etcd/default-compaction.ts';
import { compareVersions, findFlagProblem, parseUpstreamVersion } from '../../src/etcd/versions.ts';
import { buildMemberSettings } from '../../src/runtimes/settings.ts';
import { hostOf, profileOf } from './fixtures.ts';

const configOf = (changes: Record<string, unknown> = {}, version = '3.5.16') => {
  const profile = profileOf(changes);
  return Object.fromEntries(
    buildMemberSettings(profile, hostOf(profile).host, { version, token: 't', layout: hostOf(profile).layout }),
  );
};

describe('configuration of a member', () => {
  it.each([
    ['can be off', { etcd: { extraArgs: { 'auto-compaction-retention': 0 } } }, [undefined, '0']],
    ['stays on with only a mode', { etcd: { extraArgs: { 'auto-compaction-mode': 'periodic' } } }, ['periodic', '1h']],
    ['is left to the API server of a control plane', { topology: 'stacked' }, [undefined, undefined]],
  ])('compaction %s', (_, changes, expected) => {
    const config = configOf(changes);
    expect([config['auto-compaction-mode'], config['auto-compaction-retention']]).toEqual(expected);
  });

  it.each([
    [{ 'auto-compaction-retention': '1h', 'max-txn-ops': '512' }, { 'max-txn-ops': '512' }],
    [{ 'auto-compaction-retention': '24h' }, { 'auto-compaction-retention': '24h' }],
    [
      { 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '1h' },
      { 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '1h' },
    ],
  ])('that is read back from a member leaves out the default compaction only: %j', (settings, expected) => {
    expect(withoutDefaultCompaction(settings)).toEqual(expected);
  });

  it('limits a port to certificates with the allowed name that the profile has for it', () => {
    const config = configOf({ ca: { allowedNames: { peer: 'etcd.homelab' } } });
    expect(config['peer-cert-allowed-hostname']).toBe('etcd.homelab');
    expect(config).not.toHaveProperty('client-cert-allowed-hostname');
  });
});

describe('architecture', () => {
  it.each([
    [{ kernelArch: 'aarch64', packageArch: 'arm64', userlandBits: 64 as const }, 'arm64'],
    [{ kernelArch: 'aarch64', packageArch: 'armhf', userlandBits: 32 as const }, 'arm'],
    [{ kernelArch: 'aarch64', userlandBits: 32 as const }, 'arm'],
    [{ kernelArch: 'armv7l', userlandBits: 32 as const }, 'arm'],
    [{ kernelArch: 'x86_64', userlandBits: 64 as const }, 'amd64'],
  ])('getGoArch reads from %j the architecture %s', (facts, expected) => expect(getGoArch(facts)).toBe(expected));

  it.each([
    ['arm64', '3.4.23', 'arm64'],
    ['arm64', '3.5.16', undefined],
    ['arm', '3.6.10', 'arm'],
    ['amd64', '3.3.25', undefined],
    ['s390x', '3.4.23', 's390x'],
  ])('getUnsupportedArch returns for %s with etcd %s: %s', (arch, version, expected) =>
    expect(getUnsupportedArch(arch, version)).toBe(expected),
  );
});

describe('flags by version', () => {
  it.each([
    ['quota-backend-bytes', '3.3.25', undefined],
    ['tls-min-version', '3.4.23', /3\.4\.25/],
    ['tls-min-version', '3.4.30', undefined],
    ['tls-min-version', '3.5.7', /3\.5\.8/],
    ['tls-min-version', '3.6.0', undefined],
    ['feature-gates', '3.5.16', /3\.6/],
    ['corrupt-check-time', '3.5.16', /experimental-corrupt-check-time/],
    ['experimental-corrupt-check-time', '3.7.1', /use corrupt-check-time/],
    ['experimental-initial-corrupt-check', '3.6.14', undefined],
    ['experimental-initial-corrupt-check', '3.7.0', /InitialCorruptCheck=true/],
    ['peer-cert-allowed-hostname', '3.3.25', /3\.4/],
    ['peer-cert-allowed-hostname', '3.4.23', undefined],
    ['distributed-tracing-address', '3.4.34', /^it was added in etcd 3\.6/],
    ['distributed-tracing-address', '3.5.16', /^in etcd 3\.5 it is called experimental-distributed-tracing-address/],
    ['debug', '3.5.16', /log-level/],
    ['hartbeat-interval', '3.5.16', /spelling/],
    ['something-new', '3.9.0', undefined],
  ])('findFlagProblem checks --%s in etcd %s', (flag, version, expected) => {
    const problem = findFlagProblem(flag, version);
    if (expected === undefined) expect(problem).toBeUndefined();
    else expect(problem).toMatch(expected);
  });

  it.each([
    ['3.4.23-4+b4', '3.4.23'],
    ['3.3.25+dfsg-7', '3.3.25'],
    ['1:3.5.16-4', '3.5.16'],
    ['(none)', undefined],
  ])('parseUpstreamVersion reads %s', (version, expected) => expect(parseUpstreamVersion(version)).toBe(expected));

  it('compareVersions compares numbers, not text', () => expect(compareVersions('3.10.0', '3.9.9')).toBeGreaterThan(0));
});
