/** Patroni with PostgreSQL, Prometheus and DNS servers from Debian's packages, set up with just what hand-offs print and install. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Finding } from '../../src/doctor/types.ts';
import { waitFor } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';

const ETCDCTL = `ETCDCTL_API=3 etcdctl --cacert=/etc/etcd/ssl/ca.pem --cert=/etc/etcd/ssl/client.pem \
--key=/etc/etcd/ssl/client-key.pem --endpoints=${[11, 12, 13].map((end) => `https://${MEMBER_NET}.${end}:2379`)}`;
const LEADER = '/postgresql-common/15-main/leader';
const PATRONI = '/etc/patroni/15-main.yml';

describe('programs that use the cluster', () => {
  let lab: Lab;
  let profile: string;
  const members = () => lab.hosts.slice(0, 3);
  /** The host of all these programs. */
  const host = () => lab.host(3);
  const run = async (...args: string[]): Promise<string> => {
    const result = await lab.run(args);
    expect(result, `${args.join(' ')}: ${result.stdout}${result.stderr}`).toMatchObject({ code: 0 });
    return result.stdout;
  };
  const handoff = (kind: string, ...args: string[]) => run('handoff', kind, profile, ...args);
  /** @returns the first finding */
  const checkClient = async (file: string): Promise<Finding | undefined> => {
    const { stdout, stderr } = await lab.run(['--json', 'doctor', '--client', file, '--ssh', `pi@${host().address}`]);
    expect(stdout, stderr).toContain('"findings"');
    return JSON.parse(stdout).findings[0];
  };
  const writeProfile = (patroni: Record<string, unknown> = {}) =>
    lab.controller.profile({
      hosts: members().map(({ name, address, dnsName }) => ({
        name,
        address,
        dnsNames: [dnsName],
        ssh: { user: 'pi' },
      })),
      etcd: { metricsUrl: 'http://0.0.0.0:2381' },
      certificates: { clients: [{ commonName: 'root' }, { commonName: 'patroni', ...patroni }] },
      consumers: ['patroni', 'prometheus'].map((kind) => ({
        kind,
        hosts: [{ address: host().address, ssh: { user: 'pi' } }],
      })),
    });

  beforeAll(async () => {
    lab = await Lab.start({
      hosts: ['pi1', 'pi2', 'pi3', 'db1'],
      etcd: ['present', 'present', 'present', 'consumers'],
    });
    profile = await writeProfile();
    await run('replay', profile, '--yes');
  });
  afterAll(async () => await lab?.stop());

  describe('Patroni', () => {
    const etcdctl = (command: string) => lab.host(0).sh(`${ETCDCTL} ${command}`);
    const readJournal = () => host().journal('patroni@15-main');
    /** Patroni has reached etcd since now and is leader. @returns PostgreSQL's timeline, which rises when it was not for a while */
    const expectLeader = async (why: string) => {
      const since = Date.now() / 1000;
      let timeline = 0;
      const isLeader = async () => {
        const { code, stdout } = await host().exec(`busybox wget -qO- http://${host().address}:8008/leader`);
        const status = code === 0 ? JSON.parse(stdout) : {};
        timeline = status.timeline;
        return status.dcs_last_seen > since + 1;
      };
      await waitFor(why, isLeader, 60_000, 200).catch(async (error) => {
        throw new Error(`${error}\n${(await readJournal()).slice(-5000)}`);
      });
      // Right after a restart it has the lock, and is about to take writes.
      const takesWrites = async () =>
        (await host().exec(`su postgres -c "psql -Atc 'select pg_is_in_recovery()'"`)).stdout === 'f\n';
      await waitFor(`${why}, to take writes`, takesWrites, 60_000, 200);
      expect(await etcdctl(`get --print-value-only ${LEADER}`), why).toBe('db1\n');
      return timeline;
    };
    const expectStillLeader = async (why: string) => {
      const timeline = await expectLeader(why);
      const journal = await readJournal();
      // etcd can answer a request with an unknown error while it stops, and Patroni 3 then starts PostgreSQL again instead of asking another member.
      const given =
        journal.match(/<Unknown error: '[^'\n]*', code: 2>\n(?:.*\n){0,3}.*failed to update leader lock/g) ?? [];
      expect(timeline, `${why}: ${journal.slice(-5000)}`).toBe(1 + given.length);
    };

    it('becomes leader with the printed section', async () => {
      const section = await handoff('patroni', '--install', '--yes');
      // As the README of Debian's package says; the section takes the place of the package's own.
      await host().sh(`pg_createconfig_patroni --hostip=${host().address} --network=${MEMBER_NET}.0/24 15 main`);
      const { zookeeper: _, ...config } = parse(await host().read(PATRONI));
      // It bears a restart of etcd as long as by default, also on a busy machine.
      Object.assign(config.bootstrap.dcs, { ttl: 30, loop_wait: 1, retry_timeout: 10 });
      await host().write(PATRONI, `${stringify(config)}${section}`, { owner: 'postgres:postgres' });
      await host().sh('systemctl start patroni@15-main');
      await expectLeader('at first');
      expect(await host().sh('stat -c "%a %U:%G" /etc/patroni/etcd-homelab/client-key.pem')).toBe(
        '640 root:postgres\n',
      );
    });

    it('is told by the doctor that its user cannot read its key, and can after the printed commands', async () => {
      const key = '/etc/patroni/etcd-homelab/client-key.pem';
      expect(await checkClient(PATRONI)).toBeUndefined();
      await host().sh(`chown root:root ${key} && chmod 600 ${key}`);
      const finding = await checkClient(PATRONI);
      expect(finding).toMatchObject({
        id: 'file-unreadable',
        fix: { restart: 'sudo systemctl restart patroni@15-main.service' },
      });
      await host().sh(finding?.fix.commands.join('\n') ?? '');
      await host().sh(`su postgres -c 'patronictl -c ${PATRONI} list'`);
    });

    it('is found by the doctor with a wrong CA, and connects after --fix with consent', async () => {
      const file = '/etc/patroni/other.yml';
      const { etcd3, ...config } = parse(await host().read(PATRONI));
      await host().sh('openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=Old -out /etc/ssl/old.pem');
      const section = { hosts: etcd3.hosts, protocol: 'https', cacert: '/etc/ssl/old.pem' };
      await host().write(file, stringify({ ...config, etcd3: section }));
      await host().sh('chmod 644 /etc/patroni/etcd-homelab/client-key.pem');
      const login = `pi@${host().address}`;
      const { next } = JSON.parse((await lab.run(['--json', 'doctor', '--ssh', login])).stdout);
      expect(next).toContain(`etcd-wizard doctor --client ${file} --ssh ${login}`);

      const check = ['doctor', profile, '--client', file, '--ssh', login];
      // Nothing in this file proves that it belongs to the client "patroni", so --yes is not enough.
      const broken = await host().read(file);
      const refused = await lab.run([...check, '--fix', '--yes']);
      expect(refused.code, refused.stdout).toBe(5);
      expect(await host().read(file)).toBe(broken);

      const [, consent = ''] = /etcd-wizard (doctor .* --replace .*)/.exec(refused.stdout) ?? [];
      await run(...consent.split(' '), '--yes');
      expect(await host().sh('stat -c %a /etc/patroni/etcd-homelab/client-key.pem')).toBe('640\n');
      await run(...check);
      expect(await host().sh(`su postgres -c 'patronictl -c ${file} list'`)).toContain('db1');
      await host().sh(`rm ${file}`);
    });

    it('stays leader while the member that it talks to is down', async () => {
      const [, address] = /([\d.]+):2379/.exec(await host().sh('ss -Htn state established dport = :2379')) ?? [];
      const member = members().find((each) => each.address === address) ?? expect.fail('no connection to a member');
      await member.sh('systemctl stop etcd');
      await expectStillLeader(`without ${member.name}`);
      await member.sh('systemctl start etcd');
    });

    it('follows a new CA without another --install or a restart', async () => {
      const pid = await host().sh('systemctl show -p MainPID --value patroni@15-main');
      for (const _phase of [1, 2, 3]) await run('certs', 'rotate-ca', profile, '--yes');
      await expectStillLeader('with the new CA alone');
      expect(await host().sh('systemctl show -p MainPID --value patroni@15-main')).toBe(pid);
    });

    it('keeps its etcd while clients are limited to their own keys', async () => {
      await host().sh(`cp -a /etc/patroni/etcd-homelab /etc/patroni/named
sed 's/etcd-homelab/named/' ${PATRONI} >/etc/patroni/named.yml`);
      const access = [{ prefix: '/postgresql-common/', may: 'write' }];
      profile = await writeProfile({ anonymous: true, access });
      const early = await lab.run(['replay', profile, '--yes']);
      expect([early.code, early.stderr]).toEqual([1, expect.stringContaining('Patroni would lose access to etcd')]);

      profile = await writeProfile({ anonymous: true });
      await run('replay', profile, '--yes');
      expect(await handoff('patroni', '--install', '--yes')).not.toContain('password');
      const insertSection = async () => {
        const { etcd3: _, ...config } = parse(await host().read(PATRONI));
        const section = await host().read('/etc/patroni/etcd-homelab/etcd3.yml');
        await host().write(PATRONI, `${stringify(config)}${section}`, { owner: 'postgres:postgres' });
        await host().sh('systemctl restart patroni@15-main');
      };
      await insertSection();
      await expectLeader('with a login');

      profile = await writeProfile({ anonymous: true, access });
      await run('replay', profile, '--yes');
      await expectLeader('with users');
      expect((await host().exec('patronictl -c /etc/patroni/15-main.yml list')).stdout).toContain('running');
      // The state folder was lost, and with it the password.
      await lab.controller.exec('rm', ['.local/state/etcd-wizard/homelab/clients/patroni.password']);
      await handoff('patroni', '--install', '--yes');
      await insertSection();
      await expectLeader('with a new password');
      // It tries again and again.
      const refused = await host().exec('timeout 3 patronictl -c /etc/patroni/named.yml list 2>&1');
      expect(refused.stdout).toContain('CommonName of client');
      expect((await checkClient('/etc/patroni/named.yml'))?.id).toBe('auth-permission-denied');
      expect(await checkClient(PATRONI)).toBeUndefined();

      profile = await writeProfile({ anonymous: true });
      await run('replay', profile, '--yes');
      await expectLeader('without users');
    });
  });

  describe('Prometheus', () => {
    const CONFIG = '/etc/prometheus/prometheus.yml';
    const api = async (path: string) =>
      JSON.parse(await host().sh(`busybox wget -qO- 'http://127.0.0.1:9090/api/v1/${path}'`)).data;
    interface Target {
      health: string;
      labels: Record<string, string>;
      discoveredLabels: Record<string, string>;
    }
    const listTargets = async (): Promise<Target[]> => {
      const { activeTargets } = (await api('targets').catch(() => ({ activeTargets: [] }))) as {
        activeTargets: Target[];
      };
      return activeTargets.filter(({ labels }) => labels.job === 'etcd-homelab');
    };
    /** Adds the job to the package's own configuration, and has it read. */
    const configure = async (printed: string) => {
      const { global, scrape_configs, ...config } = parse(await host().read(CONFIG));
      const others = scrape_configs.filter(({ job_name }: { job_name: string }) => job_name !== 'etcd-homelab');
      await host().write(
        CONFIG,
        stringify({
          ...config,
          global: { ...global, scrape_interval: '1s', scrape_timeout: '1s', evaluation_interval: '1s' },
          rule_files: ['/etc/prometheus/*.rules.yml'],
          scrape_configs: [...others, ...parse(printed).scrape_configs],
        }),
      );
      expect(await host().sh(`promtool check config ${CONFIG}`)).toContain('15 rules found');
      await host().sh('systemctl reload-or-restart prometheus');
    };

    it('scrapes every member without a certificate, with the printed job and by the targets that --install writes', async () => {
      await handoff('prometheus', '--format', 'alerts', '--install', '--yes');
      await configure(await handoff('prometheus', '--install', '--yes'));
      expect((await host().exec('ls /etc/prometheus/etcd-homelab')).code).not.toBe(0);
      const areUp = (targets: Target[]) => targets.length === 3 && targets.every(({ health }) => health === 'up');
      await waitFor('three targets are up', async () => areUp(await listTargets()), 20_000, 200);
      await configure(await handoff('prometheus', '--format', 'file-sd', '--install', '--yes'));
      const isFromFile = ({ discoveredLabels }: Target) =>
        discoveredLabels.__meta_filepath === '/etc/prometheus/file_sd/etcd-homelab.yml';
      await waitFor(
        'three targets of the file are up',
        async () => areUp((await listTargets()).filter(isFromFile)),
        20_000,
        200,
      );
    });

    it('has an alert pending for a stopped member, and none for the quorum', async () => {
      await lab.host(2).sh('systemctl stop etcd');
      const readAlerts = async (): Promise<Record<string, string>> => {
        const { groups } = (await api('rules')) as { groups: { rules: { name: string; state: string }[] }[] };
        return Object.fromEntries(groups.flatMap(({ rules }) => rules.map(({ name, state }) => [name, state])));
      };
      await waitFor('an alert', async () => (await readAlerts()).etcdMembersDown === 'pending', 20_000, 200);
      expect(await readAlerts()).toMatchObject({ etcdInsufficientMembers: 'inactive', etcdNoLeader: 'inactive' });
      await lab.host(2).sh('systemctl start etcd');
    });

    it('accepts the file of certificate dates', async () => {
      await run('certs', 'list', profile, '--textfile', 'etcd.prom');
      const { stdout } = await lab.controller.exec('cat', ['etcd.prom']);
      expect(stdout).toContain('etcd_wizard_certificate_expiry_timestamp_seconds{');
      expect(await host().exec('promtool check metrics', { input: stdout })).toMatchObject({ code: 0, stderr: '' });
    });
  });

  describe('DNS servers', () => {
    const ZONES = ['home', '0.77.10.in-addr.arpa'];
    /** Where the notes of the hand-off say that the records belong. */
    const SERVERS: Record<string, { service: string; write(records: string): Promise<unknown> }> = {
      hosts: { service: 'dnsmasq', write: (records) => host().sh('cat >>/etc/hosts', { input: records }) },
      dnsmasq: { service: 'dnsmasq', write: (records) => host().write('/etc/dnsmasq.d/etcd-homelab.conf', records) },
      unbound: {
        service: 'unbound',
        write: (records) => host().write('/etc/unbound/unbound.conf.d/etcd-homelab.conf', records),
      },
      bind: {
        service: 'named',
        async write(records) {
          for (const zone of ZONES) {
            const own = records.split('\n').filter((line) => line.split(' ')[0]?.endsWith(`${zone}.`));
            const head = ['$TTL 300', '@ IN SOA ns hostmaster 1 300 300 300 300', '@ IN NS ns.example.'];
            await host().write(`/etc/bind/db.${zone}`, `${[...head, ...own].join('\n')}\n`);
            expect(await host().sh(`named-checkzone ${zone} /etc/bind/db.${zone}`)).toMatch(/loaded serial 1\nOK\n$/);
          }
          const zones = ZONES.map((zone) => `zone "${zone}" { type master; file "/etc/bind/db.${zone}"; };\n`);
          await host().write('/etc/bind/named.conf.local', zones.join(''));
        },
      },
    };

    it.each(Object.keys(SERVERS))('answer for names and addresses with the records for %s', async (format) => {
      const { service, write } = SERVERS[format] ?? expect.fail();
      const hosts = await host().read('/etc/hosts');
      await write(await handoff('dns', '--format', format, '--ptr'));
      await host().sh(`systemctl start ${service}`);
      const questions = members().flatMap(({ dnsName, address }) => [dnsName, `-x ${address}`]);
      expect(await host().sh(`dig @127.0.0.1 +short ${questions.join(' ')}`)).toBe(
        members()
          .map(({ dnsName, address }) => `${address}\n${dnsName}.\n`)
          .join(''),
      );
      await host().sh(`systemctl stop ${service}`);
      await host().write('/etc/hosts', hosts);
    });
  });
});
