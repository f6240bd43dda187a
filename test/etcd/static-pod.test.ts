import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readClusterName } from '../../src/etcd/render.ts';
import { parseFlagVariables } from '../../src/etcd/setting.ts';
import { parseImageVersion } from '../../src/profile/names.ts';
import { buildMemberSettings } from '../../src/runtimes/settings.ts';
import { readStaticPodPath, renderKubeletDropIn } from '../../src/runtimes/static-pod/kubelet.ts';
import { getEtcdImage, readStaticPod, renderStaticPod } from '../../src/runtimes/static-pod/manifest.ts';
import { hostOf, profileOf } from './fixtures.ts';

/** What kubeadm writes for one member, with etcd 3.6.8: a published manifest, its node's name and address exchanged. */
const KUBEADM = `apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://10.0.0.6:2379
  labels:
    component: etcd
    tier: control-plane
  name: etcd
  namespace: kube-system
spec:
  containers:
  - command:
    - etcd
    - --advertise-client-urls=https://10.0.0.6:2379
    - --cert-file=/etc/kubernetes/pki/etcd/server.crt
    - --client-cert-auth=true
    - --data-dir=/var/lib/etcd
    - --feature-gates=InitialCorruptCheck=true
    - --initial-advertise-peer-urls=https://10.0.0.6:2380
    - --initial-cluster=infra0=https://10.0.0.6:2380
    - --key-file=/etc/kubernetes/pki/etcd/server.key
    - --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.6:2379
    - --listen-metrics-urls=http://127.0.0.1:2381
    - --listen-peer-urls=https://10.0.0.6:2380
    - --name=infra0
    - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
    - --peer-client-cert-auth=true
    - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
    - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
    - --snapshot-count=10000
    - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
    - --watch-progress-notify-interval=5s
    image: registry.k8s.io/etcd:3.6.8-0
    imagePullPolicy: IfNotPresent
    livenessProbe:
      failureThreshold: 8
      httpGet:
        host: 127.0.0.1
        path: /livez
        port: probe-port
        scheme: HTTP
      initialDelaySeconds: 10
      periodSeconds: 10
      timeoutSeconds: 15
    name: etcd
    ports:
    - containerPort: 2381
      name: probe-port
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      httpGet:
        host: 127.0.0.1
        path: /readyz
        port: probe-port
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 15
    resources:
      requests:
        cpu: 100m
        memory: 100Mi
    startupProbe:
      failureThreshold: 24
      httpGet:
        host: 127.0.0.1
        path: /readyz
        port: probe-port
        scheme: HTTP
      initialDelaySeconds: 10
      periodSeconds: 10
      timeoutSeconds: 15
    volumeMounts:
    - mountPath: /var/lib/etcd
      name: etcd-data
    - mountPath: /etc/kubernetes/pki/etcd
      name: etcd-certs
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - hostPath:
      path: /etc/kubernetes/pki/etcd
      type: DirectoryOrCreate
    name: etcd-certs
  - hostPath:
      path: /var/lib/etcd
      type: DirectoryOrCreate
    name: etcd-data
status: {}
`;

function manifest({ version = '3.6.8', address = '10.0.0.6', ...changes }: Record<string, unknown> = {}): string {
  const profile = profileOf({
    name: 'kubeadm-etcd',
    runtime: 'static-pod',
    hosts: [{ name: 'infra0', address }],
    ...changes,
  });
  const { host, layout } = hostOf(profile, 'infra0');
  const settings = buildMemberSettings(profile, host, { version: String(version), token: 'kubeadm-etcd-1', layout });
  return renderStaticPod({
    cluster: profile.name,
    settings,
    version: String(version),
    layout,
    image: getEtcdImage(String(version)),
  });
}

describe('a static pod’s manifest', () => {
  it('equals kubeadm’s, apart from the cluster’s token and state, the compaction and the start check', () => {
    const [comment, ...lines] = manifest().split('\n');
    expect(readClusterName(`${comment}\n`)).toBe('kubeadm-etcd');
    const ours = [
      '    - --initial-cluster-state=new',
      '    - --initial-cluster-token=kubeadm-etcd-1',
      '    - --auto-compaction-mode=periodic',
      '    - --auto-compaction-retention=1h',
    ];
    // By flag, as kubeadm sorts them, not by whole words.
    expect(lines.indexOf('    - --initial-cluster=infra0=https://10.0.0.6:2380')).toBe(
      lines.indexOf(ours[0] ?? '') - 1,
    );
    const mount =
      '    - mountPath: /etcd-start-check\n      name: etcd-start-check\n      readOnly: true\n      subPath: start-check.tmp\n';
    const volume =
      '  - hostPath:\n      path: /var/lib/etcd/member/wal\n      type: Directory\n    name: etcd-start-check\n';
    expect(lines.filter((line) => !ours.includes(line)).join('\n')).toBe(
      KUBEADM.replace('  hostNetwork:', `${mount}$&`).replace('status:', `${volume}$&`),
    );
    expect(lines).toEqual(expect.arrayContaining(ours));
  });

  // As in manifests that these kubeadms wrote. Before 1.34 the port goes by its number. 1.31 was the first to need an etcd
  // with /livez, so that one without gets 1.30's probes.
  it.each([
    ['1.35.0', '3.6.6', 'http://127.0.0.1:2381', '/livez', '/readyz', 'probe-port', 'HTTP'],
    ['1.35.0', '3.6.6', 'https://127.0.0.1:2381', '/livez', '/readyz', 'probe-port', 'HTTPS'],
    ['1.33', '3.5.24', 'http://127.0.0.1:2381', '/livez', '/readyz', 2381, 'HTTP'],
    [
      '1.30',
      '3.5.10',
      'http://127.0.0.1:2381',
      '/health?exclude=NOSPACE&serializable=true',
      '/health?serializable=false',
      2381,
      'HTTP',
    ],
  ])('has the probes of kubeadm %s for etcd %s at %s', (_, version, metricsUrl, live, ready, port, scheme) => {
    const container = parse(manifest({ version, etcd: { metricsUrl } })).spec.containers[0];
    const slow = { initialDelaySeconds: 10, periodSeconds: 10, timeoutSeconds: 15 };
    const get = (path: string) => ({ httpGet: { host: '127.0.0.1', path, port, scheme } });
    expect(container.livenessProbe).toEqual({ ...get(live), failureThreshold: 8, ...slow });
    expect(container.startupProbe).toEqual({ ...get(ready), failureThreshold: 24, ...slow });
    expect(container.readinessProbe).toEqual(
      ready === '/readyz' ? { ...get(ready), failureThreshold: 3, periodSeconds: 1, timeoutSeconds: 15 } : undefined,
    );
    expect(container.ports).toEqual(
      port === 'probe-port' ? [{ containerPort: 2381, name: port, protocol: 'TCP' }] : undefined,
    );
  });

  it('has the profile’s flag instead of kubeadm’s default', () => {
    const { command } = parse(manifest({ etcd: { extraArgs: { 'snapshot-count': 50_000 } } })).spec.containers[0];
    expect(command.filter((word: string) => word.startsWith('--snapshot-count'))).toEqual(['--snapshot-count=50000']);
  });

  it('has ::1 as its first listener and for its probes if the member’s address is IPv6', () => {
    const { command, livenessProbe } = parse(manifest({ address: 'fd00::6' })).spec.containers[0];
    expect(command).toContain('--listen-client-urls=https://[::1]:2379,https://[fd00::6]:2379');
    expect(command).toContain('--listen-metrics-urls=http://[::1]:2381');
    expect(livenessProbe.httpGet).toMatchObject({ host: '::1', port: 'probe-port' });
  });

  it('has the member’s address in kubeadm’s annotation even if members advertise names', () => {
    const hosts = [{ name: 'infra0', address: '10.0.0.6', dnsNames: ['infra0.home'] }];
    const { metadata, spec } = parse(manifest({ addressing: 'dns', hosts }));
    expect(spec.containers[0].command).toContain('--advertise-client-urls=https://infra0.home:2379');
    expect(metadata.annotations).toEqual({
      'kubeadm.kubernetes.io/etcd.advertise-client-urls': 'https://10.0.0.6:2379',
    });
  });

  it('is read back as it was written', () => {
    const read = readStaticPod(manifest());
    expect(read?.image).toBe('registry.k8s.io/etcd:3.6.8-0');
    expect(read?.variables).toMatchObject({
      ETCD_NAME: 'infra0',
      ETCD_DATA_DIR: '/var/lib/etcd',
      ETCD_INITIAL_CLUSTER: 'infra0=https://10.0.0.6:2380',
      ETCD_FEATURE_GATES: 'InitialCorruptCheck=true',
    });
  });

  it.each(['', 'kind: Pod', '[1, 2', '- a\n- b', 'a: &x [1]\nb: *x', 'spec: {containers: {}}', '\u0000'])(
    'is not recognised in %j',
    (text) => expect(readStaticPod(text)).toBeUndefined(),
  );

  it('quotes a value that YAML would read as something else', () => {
    const text = manifest({ etcd: { extraArgs: { 'log-outputs': 'a: b # c' } } });
    expect(readStaticPod(text)?.variables.ETCD_LOG_OUTPUTS).toBe('a: b # c');
  });

  it.each([
    ['3.5.24', '--experimental-initial-corrupt-check=true'],
    ['3.6.8', '--feature-gates=InitialCorruptCheck=true'],
  ])('makes etcd %s check its data at the start', (version, flag) => {
    expect(parse(manifest({ version })).spec.containers[0].command).toContain(flag);
  });

  it.each([
    [{ 'feature-gates': 'LeaseCheckpoint=true' }, 'InitialCorruptCheck=true,LeaseCheckpoint=true'],
    [{ 'feature-gates': '' }, 'InitialCorruptCheck=true'],
    [{ 'feature-gates': 'InitialCorruptCheck=false' }, 'InitialCorruptCheck=false'],
    [{ 'feature-gates': 'LeaseCheckpoint=true', 'experimental-initial-corrupt-check': false }, 'LeaseCheckpoint=true'],
  ])('keeps that check beside other gates, unless the profile decides it: %j', (extraArgs, gates) => {
    const text = manifest({ version: '3.6.8', etcd: { extraArgs } });
    expect(text.match(/(?<=--feature-gates=).*/g)).toEqual([gates]);
  });
});

describe('an etcd container', () => {
  it.each([
    ['registry.k8s.io/etcd:3.6.8-0', '3.6.8'],
    ['mirror.home:5000/etcd:v3.5.16', '3.5.16'],
    ['etcd:3.5.24-0@sha256:0123', '3.5.24'],
    ['etcd:latest', undefined],
    ['etcd', undefined],
  ])('has a version if its image’s tag has one: %s is %s', (image, version) =>
    expect(parseImageVersion(image)).toBe(version),
  );

  it('has its flags read as variables, except flags whose value is a separate word', () => {
    expect(parseFlagVariables(['etcd', '--name=a', '-data-dir=/b', '--debug', '--x', 'y'])).toEqual({
      ETCD_NAME: 'a',
      ETCD_DATA_DIR: '/b',
    });
  });
});

describe('the kubelet as service manager', () => {
  it('starts with that configuration by a drop-in that replaces the package’s command', () => {
    const text = renderKubeletDropIn('garage', '/usr/bin/kubelet', '/etc/kubernetes/etcd-wizard/kubelet.yaml');
    expect(text).toContain(
      'ExecStart=\nExecStart=/usr/bin/kubelet --config=/etc/kubernetes/etcd-wizard/kubelet.yaml\n',
    );
    expect(renderKubeletDropIn('garage', '/opt/my 100%/kubelet', '/etc/kubelet.yaml')).toContain(
      'ExecStart="/opt/my 100%%/kubelet" --config=/etc/kubelet.yaml\n',
    );
  });

  it.each([
    ['staticPodPath: /etc/kubernetes/manifests/\n', '/etc/kubernetes/manifests'],
    ['kind: X\nstaticPodPath: "/var/pods" # here\n', '/var/pods'],
    ['kind: KubeletConfiguration\n', undefined],
  ])('reads static pods from the path in its configuration: %j has %s', (text, path) =>
    expect(readStaticPodPath(text)).toBe(path),
  );
});
