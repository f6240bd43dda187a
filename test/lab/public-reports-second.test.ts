/**
 * Ten more public reports, five of them a client's fault: the first search results with a known, distinct cause that can be rebuilt.
 * Where a report is silent, the lab's layout is assumed: one member under systemd, with the CA's key in its folder.
 * The repair's questions are answered as the cluster's owner would answer them.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findKubernetes } from '../setup/kubernetes.ts';
import { sleep } from '../setup/process.ts';
import type { HandBuiltCluster } from './hand-built/cluster.ts';
import {
  API_FILES,
  API_TLS,
  answerAsOwner,
  buildMember,
  fixClient,
  PATRONI_FILES,
  PATRONI_TLS,
  type Program,
  startApiServer,
  startClientLab,
  startPatroni,
  writeClientFiles,
} from './hand-built/programs.ts';
import type { Lab } from './lab.ts';

interface Report {
  source: string;
  title: string;
  /** The doctor names the fault, but has no repair for it. */
  isMissed?: true;
  /** @returns the failing program; nothing if the reporter has only etcdctl, and a member that is down */
  build(cluster: HandBuiltCluster): Promise<Program | undefined>;
}

const OF_POSTGRES = { owner: 'postgres:postgres' };
const HTTPS = { protocol: 'https', ...PATRONI_FILES };

async function breakMember(cluster: HandBuiltCluster, script: string): Promise<undefined> {
  await cluster.layout.stop(cluster.lab.host(0));
  await cluster.lab.host(0).sh(`${script}\nsystemctl daemon-reload && systemctl start --no-block etcd`);
}

const REPORTS: Report[] = [
  {
    source: 'patroni/patroni#2558',
    title: 'a misspelled variable leaves Patroni without its certificate',
    async build(cluster) {
      await writeClientFiles(cluster, PATRONI_TLS, OF_POSTGRES);
      const { cert, ...others } = HTTPS;
      return startPatroni(cluster.lab, { ...others, cer: cert }, true);
    },
  },
  {
    source: 'patroni/patroni#384',
    title: 'Patroni trusts the system’s CAs',
    async build(cluster) {
      await writeClientFiles(cluster, PATRONI_TLS, OF_POSTGRES);
      const cacert = '/etc/ssl/certs/ca-certificates.crt';
      await cluster.lab.host(1).sh(`mv ${PATRONI_FILES.cacert} /root && test -e ${cacert}`);
      return startPatroni(cluster.lab, { ...HTTPS, cacert });
    },
  },
  {
    source: 'patroni/patroni#1009',
    title: 'Patroni cannot read its key',
    async build(cluster) {
      await writeClientFiles(cluster, PATRONI_TLS);
      return startPatroni(cluster.lab, HTTPS);
    },
  },
  {
    source: 'labring/sealos#2413',
    title: 'the API server’s client certificate has expired',
    async build(cluster) {
      await writeClientFiles(cluster, API_TLS, { isExpired: true });
      return startApiServer(cluster, API_FILES);
    },
  },
  {
    source: 'Praqma/LearnKubernetes#13',
    title: 'the API server has only a CA file',
    async build(cluster) {
      await writeClientFiles(cluster, API_TLS);
      return startApiServer(cluster, API_FILES.slice(0, 1));
    },
  },
  {
    source: 'kubernetes/kubernetes#122639',
    title: 'the API server fails, because etcd’s certificate has expired',
    async build(cluster) {
      await writeClientFiles(cluster, API_TLS);
      await cluster.reissue(cluster.lab.host(0), 'server', { isExpired: true });
      await cluster.restart(cluster.hosts);
      return startApiServer(cluster, API_FILES);
    },
  },
  {
    // The report shows the gateway's errors in etcd's log. Patroni is a client that needs the gateway.
    source: 'voxpupuli/puppet-k8s#132',
    title: 'the server certificate lacks clientAuth',
    async build(cluster) {
      await writeClientFiles(cluster, PATRONI_TLS, OF_POSTGRES);
      await cluster.reissue(cluster.lab.host(0), 'server', { usages: 'serverAuth' });
      await cluster.restart(cluster.hosts);
      return startPatroni(cluster.lab, HTTPS);
    },
  },
  {
    source: 'etcd-io/etcd#5272',
    title: 'etcd cannot enter the folder of its certificates',
    build: (cluster) => breakMember(cluster, 'chown -R root:root /etc/etcd/ssl && chmod -R 600 /etc/etcd/ssl'),
  },
  {
    // The reporter's etcd ran in Docker.
    source: 'etcd-io/etcd#12930',
    title: 'only root can read the files, and the CA’s own pair is the server’s',
    build: (cluster) =>
      breakMember(
        cluster,
        `chmod 700 /etc/etcd/ssl/ca*
        sed -i 's|--cert-file=[^ ]*|--cert-file=/etc/etcd/ssl/ca.pem|; s|--key-file=[^ ]*|--key-file=/etc/etcd/ssl/ca-key.pem|' /etc/systemd/system/etcd.service`,
      ),
  },
  {
    source: 'etcd-io/etcd#11765',
    title: 'the TLS settings of a YAML file are not in their sections',
    isMissed: true,
    async build(cluster) {
      const host = cluster.lab.host(0);
      const lines = Object.entries(cluster.settings(host)).map(([key, value]) => `${key}: ${value}\n`);
      await host.write('/etc/etcd/conf.yml', lines.join(''));
      const start = 'ExecStart=/usr/local/bin/etcd --config-file /etc/etcd/conf.yml';
      await host.write('/etc/systemd/system/etcd.service', `[Service]\nUser=etcd\nRestart=on-failure\n${start}\n`);
      return breakMember(cluster, '');
    },
  },
];

describe.skipIf((await findKubernetes()) === undefined)('doctor --fix', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startClientLab();
  }, 300_000);
  afterAll(async () => await lab?.stop());

  async function fixMember() {
    const { stdout, stderr } = await lab.run(['doctor', '--ssh', `pi@${lab.host(0).address}`, '--fix', '--yes']);
    return { output: stdout + stderr };
  }

  for (const { source, title, isMissed, build } of REPORTS)
    it(`repairs ${source}: ${title}`, { timeout: 400_000, fails: isMissed === true }, async () => {
      const cluster = await buildMember(lab);
      const program = await build(cluster);
      const works = program?.works ?? (async () => (await cluster.etcdctl(lab.host(0), 'get kept')).stdout !== '');
      await sleep(4_000);
      expect(await works()).toBe(false);
      const { output } = await (program
        ? fixClient(lab, program, { answers: answerAsOwner(lab, program) })
        : fixMember());
      await expect.poll(works, { timeout: 40_000, interval: 500, message: output }).toBe(true);
    });
});
