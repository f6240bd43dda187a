/** The files that three Ansible roles leave on three hosts. Ansible itself does not run. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Diagnosis } from '../../../src/doctor/types.ts';
import { waitFor } from '../../setup/process.ts';
import { issue, type Pair } from '../hand-built/pki.ts';
import type { Host } from '../host.ts';
import type { Lab } from '../lab.ts';
import { describeUnit, stopService, succeeds } from './faults.ts';
import { formatHealthCheck, writePair } from './pki.ts';
import { type Fault, type Layout, runDoctor } from './table.ts';

type Hosts = readonly [Host, Host, Host];

const UNIT = describeUnit('etcd');
const STOPPED = ['stopped, seen from another host', 'stopped'] as const;
const REMOVE = 'systemctl disable --now etcd; rm -rf /etc/etcd /var/lib/etcd /var/backups/etcd-fix-*; userdel etcd';

const takeHosts = (lab: Lab, first: number): Hosts => [lab.host(first), lab.host(first + 1), lab.host(first + 2)];
const locateWork = (lab: Lab): string => join(lab.controller.home, 'pki');

function issueMember(lab: Lab, signer: Pair, name: string, names: readonly string[]): Promise<Pair> {
  const sans = ['DNS:localhost', 'IP:127.0.0.1', ...names];
  return issue(locateWork(lab), { name, signer, usages: 'serverAuth,clientAuth', sans });
}

/** The settings that all three roles have. */
const describeMember = (host: Host, hosts: Hosts, nameMember = ({ name }: Host) => name) => ({
  name: nameMember(host),
  'data-dir': '/var/lib/etcd',
  'listen-client-urls': `https://${host.address}:2379,https://127.0.0.1:2379`,
  'advertise-client-urls': `https://${host.address}:2379`,
  'listen-peer-urls': `https://${host.address}:2380`,
  'initial-advertise-peer-urls': `https://${host.address}:2380`,
  'initial-cluster': hosts.map((each) => `${nameMember(each)}=https://${each.address}:2380`).join(),
  'initial-cluster-state': 'new',
  'initial-cluster-token': 'etcd',
});

const listTlsFlags = (prefix: string, certificate: string, key: string, ca: string) => ({
  [`${prefix}cert-file`]: certificate,
  [`${prefix}key-file`]: key,
  [`${prefix}trusted-ca-file`]: ca,
  [`${prefix}client-cert-auth`]: 'true',
});

async function startUnit(host: Host, ...lines: string[]): Promise<void> {
  const service = ['[Service]', 'Type=notify', 'User=etcd', 'Restart=on-failure', ...lines];
  await host.write(
    '/etc/systemd/system/etcd.service',
    `${service.join('\n')}\n[Install]\nWantedBy=multi-user.target\n`,
  );
  await host.sh(`set -e; useradd -r etcd; install -d -o etcd -m 700 /var/lib/etcd; chown -R etcd:etcd /etc/etcd
    systemctl daemon-reload; systemctl enable --now etcd`);
}

async function writeCrtFiles(host: Host, folder: string, ca: Pair, server: Pair): Promise<void> {
  await host.write(`${folder}/ca.crt`, ca.certificate);
  await host.write(`${folder}/server.crt`, server.certificate);
  await host.write(`${folder}/server.key`, server.key, { mode: 0o600 });
}

/** @param flags for etcdctl */
function describeSite(lab: Lab, hosts: Hosts, flags: string) {
  const [host, other] = hosts;
  const asks = (from: Host, to: Host) => succeeds(from, formatHealthCheck(`https://${to.address}:2379`, flags));
  const stopped = stopService(host, UNIT);
  const { check: _, ...withoutCommands } = stopped;
  return {
    site: { hosts, serves: () => asks(other, host), remove: () => Promise.all(hosts.map((each) => each.exec(REMOVE))) },
    stops: { [STOPPED[0]]: { ...withoutCommands, login: other }, [STOPPED[1]]: stopped },
    /** Afterward, each host's files have to work with every member. @returns the doctor's output */
    async repair(...args: string[]): Promise<string> {
      const logins = hosts.slice(1).flatMap(({ sshAddress }) => ['--ssh', `pi@${sshAddress}`]);
      const { code, stdout, output } = await runDoctor(lab, { hosts }, ...logins, ...args, '--fix', '--yes', '--json');
      const { outcome } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
      expect({ code, outcome }, output).toEqual({ code: 0, outcome: 'repaired' });
      for (const from of hosts) for (const to of hosts) expect(await asks(from, to), output).toBe(true);
      return stdout;
    },
  };
}

/** The repair has made the layout healthy. */
const revert = async () => {};

/** All members share one pair, and a shell starts etcd. */
export const describeAutobase = (first: number): Layout => ({
  name: 'Autobase',
  states: [...STOPPED, 'repaired after an address went missing'],
  async setUp(lab) {
    const hosts = takeHosts(lab, first);
    const tls = '/etc/etcd/tls';
    const ca = await issue(locateWork(lab), { name: 'Autobase CA' });
    const names = hosts.flatMap(({ name, address }) => [`DNS:${name}`, `IP:${address}`]);
    const server = await issueMember(lab, ca, 'postgres-cluster', names);
    const files = [`${tls}/server.crt`, `${tls}/server.key`, `${tls}/ca.crt`] as const;
    const install = async (host: Host) => {
      const settings = {
        ...describeMember(host, hosts),
        ...listTlsFlags('', ...files),
        ...listTlsFlags('peer-', ...files),
        'election-timeout': 5000,
        'heartbeat-interval': 1000,
        'initial-election-tick-advance': false,
        'auto-compaction-retention': 1,
        'tls-min-version': 'TLS1.2',
      };
      const lines = Object.entries(settings).map(
        ([flag, value]) => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}="${value}"\n`,
      );
      await host.write('/etc/etcd/etcd.conf', lines.join(''));
      await writeCrtFiles(host, tls, ca, server);
      const start = 'ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/local/bin/etcd"';
      await startUnit(host, start, 'EnvironmentFile=-/etc/etcd/etcd.conf', 'RestartSec=10', 'TimeoutStartSec=180');
    };
    await Promise.all(hosts.map(install));
    // The role creates the CA on the first host.
    await hosts[0].write('/etc/tls/ca.key', ca.key, { mode: 0o600 });
    const { site, stops, repair } = describeSite(
      lab,
      hosts,
      `--cert ${files[0]} --key ${files[1]} --cacert ${files[2]}`,
    );
    const lacksAddress: Fault = {
      cause: 'server-san-missing',
      async apply() {
        const others = names.filter((name) => name !== `IP:${hosts[0].address}`);
        const pair = await issueMember(lab, ca, 'postgres-cluster', others);
        for (const host of hosts) await writeCrtFiles(host, tls, ca, pair).then(() => host.sh(`chown -R etcd ${tls}`));
      },
      check: () => repair('--ca-key', `pi@${hosts[0].sshAddress}:/etc/tls/ca.key`),
      revert,
    };
    return { ...site, faults: { ...stops, 'repaired after an address went missing': lacksAddress } };
  },
});

/** Every setting is a quoted flag in the unit, and every host has the CA's key. */
export const describeGithubixx = (first: number): Layout => ({
  name: 'githubixx’s role',
  states: [...STOPPED, 'repaired after its key became unreadable'],
  async setUp(lab) {
    const hosts = takeHosts(lab, first);
    const ca = await issue(locateWork(lab), { name: 'etcd' });
    const names = hosts.flatMap(({ name, address }) => [`DNS:${name}`, `IP:${address}`]);
    const pairs = {
      'ca-etcd': ca,
      'cert-etcd-server': await issueMember(lab, ca, 'etcd-server', names),
      'cert-etcd-peer': await issueMember(lab, ca, 'etcd-peer', names),
    };
    const locate = (role: string) =>
      [`/etc/etcd/cert-etcd-${role}.pem`, `/etc/etcd/cert-etcd-${role}-key.pem`, '/etc/etcd/ca-etcd.pem'] as const;
    const install = async (host: Host) => {
      for (const [name, pair] of Object.entries(pairs)) await writePair(host, `/etc/etcd/${name}`, pair);
      const settings = {
        ...describeMember(host, hosts),
        ...listTlsFlags('', ...locate('server')),
        ...listTlsFlags('peer-', ...locate('peer')),
        'wal-dir': '',
        'discovery-srv': '',
        'quota-backend-bytes': 0,
        'log-outputs': 'systemd/journal',
        'enable-v2': true,
      };
      const flags = Object.entries(settings).map(([flag, value]) => `  --${flag}="${value}"`);
      await startUnit(host, ['ExecStart=/usr/local/bin/etcd', ...flags.toSorted()].join(' \\\n'), 'RestartSec=5');
    };
    await Promise.all(hosts.map(install));
    const [certificate, key, caFile] = locate('server');
    const { site, stops, repair } = describeSite(lab, hosts, `--cert ${certificate} --key ${key} --cacert ${caFile}`);
    const closesKey: Fault = {
      cause: 'file-unreadable',
      async apply() {
        await hosts[0].sh(`chown root:root ${key}; ${UNIT.restart}`);
        await waitFor('etcd keeps exiting', () => succeeds(hosts[0], UNIT.hasLooped), 90_000, 500);
      },
      check: () => repair(),
      revert,
    };
    return { ...site, faults: { ...stops, 'repaired after its key became unreadable': closesKey } };
  },
});

/** Users log in with passwords: authentication is on, but client-cert-auth is not. The CA's key stays on the admin's computer. */
export const describePigsty = (first: number): Layout => ({
  name: 'Pigsty',
  states: [...STOPPED, 'repaired with --ca-key', 'repaired with --new-ca'],
  async setUp(lab) {
    const hosts = takeHosts(lab, first);
    const [host] = hosts;
    const nameMember = (each: Host) => `etcd-${hosts.indexOf(each) + 1}`;
    const createCa = () => issue(locateWork(lab), { name: 'pigsty-ca' });
    const provide = async (each: Host, ca: Pair) => {
      const name = nameMember(each);
      await writeCrtFiles(
        each,
        '/etc/etcd',
        ca,
        await issueMember(lab, ca, name, [`IP:${each.address}`, `DNS:${name}`]),
      );
    };
    const ca = await createCa();
    const tls =
      '  cert-file: "/etc/etcd/server.crt"\n  key-file: "/etc/etcd/server.key"\n  trusted-ca-file: "/etc/etcd/ca.crt"';
    for (const each of hosts) {
      const lines = [
        ...Object.entries(describeMember(each, hosts, nameMember)).map(([key, value]) => `${key}: "${value}"`),
        'auto-compaction-mode: periodic\nauto-compaction-retention: "24h"',
        `client-transport-security:\n${tls}\npeer-transport-security:\n${tls}`,
        'log-outputs:\n  - "/var/log/etcd.log"\nenable-log-rotation: true\n',
      ];
      await each.write('/etc/etcd/etcd.conf', lines.join('\n'));
      await each.write('/var/log/etcd.log', '', { mode: 0o666 });
      await provide(each, ca);
    }
    const start = 'ExecStart=/usr/local/bin/etcd --config-file /etc/etcd/etcd.conf';
    await Promise.all(hosts.map((each) => startUnit(each, start, 'RestartSec=5', 'TimeoutStartSec=60')));
    const files = '--cacert /etc/etcd/ca.crt --cert /etc/etcd/server.crt --key /etc/etcd/server.key';
    const etcdctl = `etcdctl --endpoints https://127.0.0.1:2379 ${files}`;
    await host.sh(`echo Etcd.Root | ${etcdctl} user add root --interactive=false && ${etcdctl} auth enable`);

    const { site, stops, repair } = describeSite(lab, hosts, `${files} --user root:Etcd.Root`);
    const caKey = join(lab.controller.home, 'ca.key');
    await writeFile(caKey, ca.key);
    const reinstall = async (signer: Pair) => {
      await provide(host, signer);
      await host.sh(`chown -R etcd /etc/etcd; ${UNIT.restart}`);
    };
    /** The playbook ran for one host from a checkout that had lost the CA. */
    const getsOtherCa = (...args: string[]): Fault => ({
      cause: 'ca-same-name-other-key',
      login: hosts[1],
      async apply() {
        const countErrors = async () => (await hosts[1].read('/var/log/etcd.log')).split('unknown authority').length;
        const before = await countErrors();
        await reinstall(await createCa());
        // The doctor takes the errors of a few seconds for a restart. etcd logs two lines every five seconds.
        await waitFor('the errors repeat', async () => (await countErrors()) > before + 4, 90_000, 500);
      },
      async check({ findings }) {
        const own: Diagnosis = JSON.parse((await runDoctor(lab, { hosts }, '--json')).stdout);
        const named = { id: 'ca-same-name-other-key', certainty: 'proved', hosts: [nameMember(host)] };
        expect([findings[0], own.findings[0]]).toMatchObject([named, named]);
        expect(await repair(...args)).toContain('"no-snapshot"');
      },
      revert: async () => (await site.serves()) || reinstall(ca),
    });
    const repairs = {
      'repaired with --ca-key': getsOtherCa('--ca-key', caKey),
      'repaired with --new-ca': getsOtherCa('--new-ca', join(lab.controller.home, 'new-ca')),
    };
    return { ...site, needsPassword: true, faults: { ...stops, ...repairs } };
  },
});
