import { describe, expect, it } from 'vitest';
import { rateRelease } from '../../src/etcd/known-faults.ts';
import { NEW_CLUSTER_RELEASE } from '../../src/etcd/new-cluster-release.ts';
import type { EtcdSource } from '../../src/etcd/packages.ts';
import { STATIC_POD_VERSION } from '../../src/etcd/release-table.ts';
import { parseArchives } from '../../src/wizard/archives.ts';
import {
  describeAutomaticInstall,
  findFallbackRelease,
  findUncheckedDownload,
  listInstallHints,
} from '../../src/wizard/automatic-install.ts';
import { buildProfile } from '../../src/wizard/to-profile.ts';
import type { Answers } from '../../src/wizard/types.ts';

const packaged = (version?: string): EtcdSource => ({ from: 'package', ...(version && { version }) });
const answersOf = (sources: (EtcdSource | undefined)[], more: Answers = {}, arch = 'arm64'): Answers => ({
  name: 'lab',
  caSource: 'self-signed',
  hosts: sources.map((etcd, index) => ({
    name: `pi${index + 1}`,
    address: `10.0.0.${index + 1}`,
    dnsNames: [],
    ssh: {},
    arch,
    etcd,
  })),
  ...more,
});
const RELEASE = { install: 'archive', version: NEW_CLUSTER_RELEASE };

describe('the answer "automatic"', () => {
  it.each<[what: string, answers: Answers, etcd: object | undefined]>([
    ['Debian 12', answersOf([packaged('3.4.23'), packaged('3.4.23'), packaged('3.4.23')]), RELEASE],
    ['Debian 13', answersOf([packaged('3.5.16')]), RELEASE],
    ['Fedora 44', answersOf([packaged('3.5.13')]), RELEASE],
    ['a good package', answersOf([packaged('3.7.4'), packaged('3.7.4')]), undefined],
    ['good packages of two minor versions', answersOf([packaged('3.7.4'), packaged('3.5.36')]), RELEASE],
    ['one host with an old package', answersOf([packaged('3.7.4'), packaged('3.4.23')]), RELEASE],
    ['a host without a package', answersOf([packaged('3.7.4'), { from: 'nowhere' }]), RELEASE],
    ['a package manager without lists', answersOf([packaged()]), RELEASE],
    ['an etcd that somebody installed', answersOf([packaged('3.4.23'), { from: 'elsewhere' }]), undefined],
    ['a 32-bit system', answersOf([packaged('3.4.23')], {}, 'arm'), undefined],
    ['hosts that were not tested', answersOf([undefined, undefined]), undefined],
    ['no way to the releases', answersOf([packaged('3.4.23')], { downloadProblem: 'No internet.' }), undefined],
    ['the package, as chosen', answersOf([packaged('3.4.23')], { install: 'package' }), { install: 'package' }],
  ])('installs for %s: %o', (_what, answers, etcd) => {
    expect(buildProfile(answers).etcd).toEqual(etcd);
  });

  it('names the release, and why it is not the package', () => {
    const answers = answersOf([packaged('3.4.23')]);
    expect(findUncheckedDownload(answers)).toBe(NEW_CLUSTER_RELEASE);
    expect(findUncheckedDownload({ ...answers, downloadProblem: '' })).toBeUndefined();
    expect(describeAutomaticInstall(answers)).toBe(
      `etcd ${NEW_CLUSTER_RELEASE}, downloaded by this computer: hosts need no internet. The hosts’ package, etcd 3.4.23, is end-of-life and has known vulnerabilities.`,
    );
    expect(listInstallHints({ ...answers, downloadProblem: 'No internet.' })).toEqual([
      {
        severity: 'warn',
        text: expect.stringMatching(/^Using the package: .* cannot be downloaded\. No internet\. .*3\.4\.23/),
      },
    ]);
  });
});

describe('the previous release, if the default is not published', () => {
  const checked = { downloadProblem: '', newestRelease: '3.6.17' };
  const chosen = (version: string): Answers => ({ ...checked, install: 'archive', archives: parseArchives(version) });

  it.each<[what: string, more: Answers, version: string | undefined, isAnnounced: boolean]>([
    ['automatic', checked, '3.6.17', true],
    ['the proposed version', chosen('3.6.17'), '3.6.17', true],
    ['a typed version', chosen(NEW_CLUSTER_RELEASE), NEW_CLUSTER_RELEASE, false],
    ['the package', { ...checked, install: 'package' }, undefined, false],
    ['a newer patch', { ...checked, newestRelease: '3.6.99' }, '3.6.99', false],
  ])('is announced only where it is installed: %s', (_what, more, version, isAnnounced) => {
    const answers = answersOf([packaged('3.4.23')], more);
    expect(buildProfile(answers).etcd?.version).toBe(version);
    expect(findFallbackRelease(answers)).toBe(isAnnounced ? version : undefined);
    expect(listInstallHints(answers).some(({ severity }) => severity === 'warn')).toBe(isAnnounced);
  });
});

it.each([NEW_CLUSTER_RELEASE, STATIC_POD_VERSION])('%s, which new clusters get, has no known fault', (version) => {
  expect(rateRelease(version, { 'single-member': true })).toMatchObject({ isRecommended: true });
});
