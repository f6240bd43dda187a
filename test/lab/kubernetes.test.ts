/** Kubernetes' own kubeadm, with what `handoff kubeadm` prints. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { renderKubeadmcfg } from '../../src/features/handoff/render/kubeadmcfg.ts';
import { getLayout } from '../../src/runtimes/index.ts';
import { buildMemberSettings } from '../../src/runtimes/settings.ts';
import { profileOf } from '../etcd/fixtures.ts';
import { findKubernetes } from '../setup/kubernetes.ts';
import { Lab } from './lab.ts';

const programs = await findKubernetes();
const MANIFESTS = '/etc/kubernetes/manifests';
/** Otherwise kubeadm asks the internet which release is the newest. */
const RELEASE = 'kubernetesVersion: v1.34.3';

describe.skipIf(programs === undefined)('Kubernetes', () => {
  let lab: Lab;
  let profile: string;
  const member = () => lab.host(0);
  const plane = () => lab.host(1);
  const kubeadm = (...args: string[]) =>
    plane().exec('kubeadm "$@" --config /root/kubeadm.yaml 2>&1', { args, timeoutMs: 120_000 });
  const readCommand = async (name: string): Promise<string[]> =>
    parse(await plane().read(`${MANIFESTS}/${name}.yaml`)).spec.containers[0].command;

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'plane1'], etcd: '3.5' });
    const ssh = { user: 'pi' };
    profile = await lab.controller.profile({
      hosts: [{ name: 'pi1', address: member().address, ssh }],
      consumers: [{ kind: 'kubeadm', hosts: [{ address: plane().address, ssh }] }],
    });
    await plane().write('/usr/bin/kubeadm', await readFile(join(programs ?? '', 'kubeadm')), { mode: 0o755 });
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
  });
  afterAll(async () => await lab?.stop());

  it('finds nothing wrong with the etcd but what the hand-off says', async () => {
    const handoff = await lab.run(['handoff', 'kubeadm', profile, '--install', '--yes']);
    expect(handoff, handoff.stderr).toMatchObject({ code: 0 });
    const api = `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${plane().address} }
`;
    await plane().write('/root/kubeadm.yaml', `${handoff.stdout}${RELEASE}\n---\n${api}`);
    expect(await kubeadm('config', 'validate')).toMatchObject({ code: 0, stdout: 'ok\n' });
    // This host can run no containers, which is its own error.
    const checks = await kubeadm('init', 'phase', 'preflight', '--ignore-preflight-errors=all');
    const about = checks.stdout.split('\n').filter((line) => /etcd/i.test(line));
    const version = /etcd (\S+) is too old/.exec(handoff.stderr)?.[1];
    expect(about).toEqual([
      expect.stringMatching(`only supports external etcd version >= .*Current version: ${version}`),
    ]);
    expect(about[0]).toContain(`>= ${/(\S+) in later versions/.exec(handoff.stderr)?.[1]}`);
  });

  it.each([
    ['3.5.24', 'v1beta4'],
    ['3.5.24', 'v1beta3'],
    ['3.6.8', 'v1beta4'],
  ] as const)('writes our manifest for etcd %s from the file of a member in %s', async (version, format) => {
    const stacked = profileOf({ topology: 'stacked', etcd: { extraArgs: { 'heartbeat-interval': 150 } } });
    const [, host = { name: '', address: '', dnsNames: [], ssh: {} }] = stacked.hosts;
    const running = { version, token: 'token-1' };
    await plane().write('/root/kubeadm.yaml', renderKubeadmcfg(stacked, host.name, running, format));
    const ran = await kubeadm('init', 'phase', 'etcd', 'local');
    expect(ran, ran.stdout).toMatchObject({ code: 0 });
    const ours = buildMemberSettings(stacked, host, { ...running, layout: getLayout(stacked, host) });
    expect((await readCommand('etcd')).sort()).toEqual(
      ['etcd', ...[...ours].map(([flag, value]) => `--${flag}=${value}`)].sort(),
    );
  });
});
