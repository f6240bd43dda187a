/** kubeadm, kube-apiserver, K3s and Prometheus: every field where its documentation has it. */
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseEnvironmentFile } from '../../../../src/etcd/environment-file.ts';
import { renderK3s } from '../../../../src/features/handoff/render/k3s.ts';
import { renderKubeadm } from '../../../../src/features/handoff/render/kubeadm.ts';
import { getInstallPlace } from '../../../../src/features/handoff/render/places.ts';
import { renderPrometheus } from '../../../../src/features/handoff/render/prometheus.ts';
import type { Profile } from '../../../../src/profile/schema.ts';
import { getLayout } from '../../../../src/runtimes/index.ts';
import { run } from '../../../setup/process.ts';
import { inputWith, profileWith } from './profile.ts';

describe('the hand-off to kubeadm', () => {
  const render = (profile?: Profile, version?: string) =>
    renderKubeadm({ ...inputWith(profile), version, format: 'v1beta4' });

  it.each([
    ['v1beta4', 'for older versions, use --format v1beta3'],
    ['v1beta3', '1.37 rejects it; for newer versions, use --format v1beta4'],
  ] as const)('says which kubeadm reads %s', (format, words) => {
    expect(renderKubeadm({ ...inputWith(), format }).notes.join('\n')).toContain(words);
  });

  it('says who renews the certificates that kubeadm does not', () => {
    expect(render().notes.join('\n')).toContain('To renew them: etcd-wizard certs renew ./homelab.yaml');
  });

  it.each([
    ['3.4.23', 'etcd 3.4.23 is too old'],
    ['3.5.16', 'ExternalEtcdVersion'],
    ['3.5.24', 'which is new enough'],
    ['3.6.4', 'which is new enough'],
    [undefined, 'unknown'],
  ])('compares etcd %s with kubeadm’s minimum: "%s"', (version, words) => {
    const { warning, notes } = render(undefined, version);
    expect([warning?.text, ...notes].join('\n')).toContain(words);
  });

  const stacked = profileWith({ topology: 'stacked', etcd: { version: '3.6.8' } });

  it('installs its files with the modes that members have in kubeadm’s layout', () => {
    const { certificateFile, keyFile } = getLayout(stacked, { name: 'pi1', init: 'systemd' });
    expect(getInstallPlace('kubeadm', 'homelab').modes).toEqual({
      certificate: certificateFile.mode,
      key: keyFile.mode,
    });
  });

  it('ignores only the preflight errors that etcd’s static pods cause', () => {
    const manifest = (name: string) => `FileAvailable--etc-kubernetes-manifests-${name}.yaml`;
    // InitNodeChecks and addCommonChecks of kubeadm 1.34 (app/preflight/checks.go), as far as a member could be in the way.
    const always = [
      ...['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'].map(manifest),
      ...['Port-6443', 'Port-10259', 'Port-10257', 'Port-10250'],
    ];
    const forItsOwnEtcd = ['Port-2379', 'Port-2380', 'DirAvailable--var-lib-etcd'];
    const inTheWay = [manifest('etcd'), 'Port-10250', ...forItsOwnEtcd];
    const notes = render(stacked).notes.join('\n');
    expect(notes.match(/--ignore-preflight-errors=\S+/g)).toEqual(
      Array(2).fill(`--ignore-preflight-errors=${always.filter((each) => inTheWay.includes(each)).join(',')}`),
    );
    expect(notes).not.toContain('restart kubelet');
  });

  // kubeadm#3225, seen with 1.32.6: it empties its default data directory whatever ClusterConfiguration says of etcd.
  it.each([
    ['stacked', {}, true],
    ['external', {}, true],
    ['external', { dataDir: '/var/lib/etcd' }, true],
    ['external', { dataDir: '/var/lib/etcd-data' }, false],
    ['external', { dataDir: '/srv/etcd' }, false],
  ] as const)('warns of "kubeadm reset" only where it deletes etcd’s data (%s, %j: %s)', (topology, etcd, warned) => {
    const notes = render(profileWith({ topology, etcd })).notes.join('\n');
    expect(notes.includes('kubeadm reset --skip-phases=remove-etcd-member')).toBe(warned);
    expect(notes.includes('etcd-wizard replay ./homelab.yaml')).toBe(topology === 'stacked');
  });

  it('has the paths of the certificates that members on the same hosts use', () => {
    expect(render(stacked).content).toBe(render().content);
    const other = profileWith({ topology: 'stacked', certificates: { directory: '/srv/pki' } });
    expect(parse(render(other).content).etcd.external).toMatchObject({
      caFile: '/srv/pki/etcd/ca.crt',
      certFile: '/srv/pki/apiserver-etcd-client.crt',
      keyFile: '/srv/pki/apiserver-etcd-client.key',
    });
  });
});

describe('the hand-off to K3s', () => {
  const values = {
    'datastore-endpoint': 'https://10.0.11.1:2379,https://[fd00::31]:2379',
    'datastore-cafile': '/etc/rancher/k3s/etcd/ca.pem',
    'datastore-certfile': '/etc/rancher/k3s/etcd/client.pem',
    'datastore-keyfile': '/etc/rancher/k3s/etcd/client-key.pem',
  };
  const variables = Object.fromEntries(
    Object.entries(values).map(([name, value]) => [`K3S_${name.replaceAll('-', '_').toUpperCase()}`, value]),
  );

  const render = (format: 'config' | 'env' | 'flags') => renderK3s({ ...inputWith(), format }).content;

  it('has an environment file that systemd and a shell read alike', async () => {
    expect(parseEnvironmentFile(render('env'))).toEqual(variables);
    const sourced = await run('sh', ['-c', `set -a; eval "$1"; env`, 'sh', render('env')], {
      env: {},
    });
    for (const [name, value] of Object.entries(variables)) expect(sourced.stdout).toContain(`${name}=${value}\n`);
  });

  it('has all flags in one shell command', async () => {
    const { stdout } = await run('sh', ['-c', `k3s() { printf '%s\\n' "$@"; }; ${render('flags')}`]);
    expect(stdout.trimEnd().split('\n')).toEqual([
      'server',
      ...Object.entries(values).map(([name, value]) => `--${name}=${value}`),
    ]);
  });
});

describe('the hand-off to Prometheus', () => {
  const render = (format: 'scrape' | 'file-sd' | 'targets', profile?: Profile) =>
    parse(renderPrometheus({ ...inputWith(profile), format }).content);
  const tls = {
    ca_file: '/etc/prometheus/etcd-homelab/ca.pem',
    cert_file: '/etc/prometheus/etcd-homelab/client.pem',
    key_file: '/etc/prometheus/etcd-homelab/client-key.pem',
  };
  const labelled = [
    { targets: ['etcd.az1.home:2379'], labels: { instance: 'pi1' } },
    { targets: ['etcd.az2.home:2379'], labels: { instance: 'pi2' } },
    { targets: ['etcd.az3.home:2379'], labels: { instance: 'pi3' } },
  ];

  it.each([
    ['http://0.0.0.0:2381', 'http', ['10.0.11.1:2381', '10.0.21.1:2381', '[fd00::31]:2381'], undefined],
    ['http://10.0.11.1:2399', 'http', ['10.0.11.1:2399', '10.0.11.1:2399', '10.0.11.1:2399'], undefined],
    ['https://0.0.0.0:2381', 'https', ['10.0.11.1:2381', '10.0.21.1:2381', '[fd00::31]:2381'], tls],
    ['http://[::1]:2381', 'https', labelled.flatMap(({ targets }) => targets), tls],
    ['http://localhost:2381', 'https', labelled.flatMap(({ targets }) => targets), tls],
  ])('uses for the metricsUrl %s the scheme %s and the right port', (metricsUrl, scheme, targets, tlsConfig) => {
    const found = render('scrape', profileWith({ etcd: { metricsUrl } })).scrape_configs[0];
    expect([found.scheme, found.tls_config]).toEqual([scheme, tlsConfig]);
    expect(found.static_configs.flatMap((group: { targets: string[] }) => group.targets)).toEqual(targets);
  });

  it('uses the client port of all members if one has its metrics on loopback', () => {
    const [first, ...rest] = profileWith().hosts;
    const hosts = [{ ...first, metricsUrl: 'http://127.0.0.1:2381' }, ...rest];
    const profile = profileWith({ etcd: { metricsUrl: 'http://0.0.0.0:2381' }, hosts } as never);
    expect(render('scrape', profile).scrape_configs[0]).toMatchObject({ scheme: 'https', static_configs: labelled });
  });
});
