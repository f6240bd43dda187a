/** Hand-offs that are put on hosts: names in /etc/hosts, etcdctl for a user, files for K3s; each proved with the very files. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';

const SCRIPT = '/etc/profile.d/etcdctl.sh';
const ETC = ['/etc', '/home', '/root', '/run/etcd-wizard.lock'];

describe('handoff', () => {
  let lab: Lab;
  let profile: string;
  /** The members; the last host of the lab is to be a K3s server. */
  const members = () => lab.hosts.slice(0, 3);
  const consumer = () => lab.hosts[3] ?? expect.fail('no fourth host');
  const each = (script: string) => Promise.all(members().map((host) => host.sh(script)));
  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...ETC)));
  const handoff = (...args: string[]) => lab.run(['handoff', ...args]);

  /** What is printed for a reader, taken apart as that reader does, and etcdctl with just that on the reader's own host. */
  const expectReachable = async (
    kind: string,
    format: string,
    parseValues: (text: string) => unknown[],
    as = 'root',
  ) => {
    const { stdout, stderr } = await handoff(kind, profile, '--format', format);
    const [endpoints, ca, cert, key] = parseValues(stdout).map(String);
    const args = [`--endpoints=${endpoints}`, `--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`];
    const work = `ETCDCTL_API=3 etcdctl ${args.join(' ')} endpoint health 2>&1`;
    const health = await consumer().exec(`su -s /bin/sh ${as} -c "${work}"`);
    expect(health.stdout.match(/is healthy/g), `${kind} ${format}: ${health.stdout}${stderr}`).toHaveLength(3);
  };
  const flags =
    (...names: string[]) =>
    (text: string): unknown[] =>
      names.map((name) => new RegExp(`${name}='?([^' \\n]+)`).exec(text)?.[1]);

  const profileOf = (user: string): Promise<string> => {
    const ssh = { user };
    return lab.controller.profile(
      {
        // Names that no DNS server knows.
        hosts: members().map(({ name, address }) => ({ name, address, dnsNames: [`etcd.${name}.test`], ssh })),
        certificates: { clients: [{ commonName: 'root' }, { commonName: 'k3s' }, { commonName: 'prometheus' }] },
        consumers: ['k3s', 'kubeadm', 'prometheus'].map((kind) => ({
          kind,
          hosts: [{ address: consumer().address, ssh }],
        })),
      },
      { file: `${user}.yaml` },
    );
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3', 'k3s1'], init: ['systemd', 'systemd', 'openrc', 'systemd'] });
    profile = await profileOf('pi');
  });
  afterAll(async () => await lab?.stop());

  it('dns --install-hosts adds the names to /etc/hosts after confirmation and keeps all other lines', async () => {
    const before = await readFileTrees();
    const old = await each('cat /etc/hosts; stat -c "%a %U:%G" /etc/hosts');
    const asked = await handoff('dns', profile, '--install-hosts');
    expect(asked.code).toBe(64);
    expect(asked.stderr).toContain('+ # BEGIN etcd-wizard homelab');
    expect(asked.stderr).toContain('--yes');
    expect(await readFileTrees(), 'without a word of agreement nothing is touched').toEqual(before);

    const done = await handoff('dns', profile, '--install-hosts', '--yes');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stderr).toContain('every name resolves to the right member on all members');
    expect(await each('sed "/^# BEGIN/,/^# END/d" /etc/hosts; stat -c "%a %U:%G" /etc/hosts')).toEqual(old);
    for (const { name, address } of members())
      expect(await each(`getent hosts etcd.${name}.test`)).toEqual(
        Array(3).fill(expect.stringMatching(new RegExp(`^${address} +etcd.${name}.test\n$`))),
      );
  });

  it('dns --install-hosts writes nothing the second time', async () => {
    const before = await readFileTrees();
    const again = await handoff('dns', profile, '--install-hosts');
    expect(again, again.stderr).toMatchObject({ code: 0 });
    expect(again.stderr).toContain('pi1, pi2, pi3: nothing to do');
    expect(await readFileTrees()).toEqual(before);
  });

  it('dns --install-hosts is enough for a cluster that is reached by name', async () => {
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
    expect(await members()[0]?.read('/etc/etcd/etcd.conf')).toContain('https://etcd.pi1.test:2379');
  });

  it('etcdctl --install sets up etcdctl for one user and root and keeps the key from other users', async () => {
    await each('useradd -m ann');
    const done = await handoff('etcdctl', profile, '--install', '--user', 'pi', '--yes');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stderr).toContain('pi3: checked, "etcdctl endpoint health" works as pi');
    for (const host of members()) {
      const login = await lab.controller.ssh(host, 'pi', `bash -lc 'etcdctl endpoint health; etcdctl put of-pi 1'`);
      expect(login.stdout.match(/\| +true \|/g), login.stderr).toHaveLength(3);
      expect(login.stdout).toContain('OK\n');
      const root = await host.sh(`sh -lc 'etcdctl get of-pi --print-value-only; echo "$ETCDCTL_KEY"'`);
      expect(root).toBe('1\n/etc/etcd/ssl/client-key.pem\n');
      expect(await host.sh('find /etc/etcd-wizard -printf "%p %m %u:%g\n" | sort')).toBe(
        [
          '/etc/etcd-wizard 755 root:root',
          '/etc/etcd-wizard/homelab 755 root:root',
          '/etc/etcd-wizard/homelab/pi 750 root:pi',
          '/etc/etcd-wizard/homelab/pi/ca.pem 600 pi:pi',
          '/etc/etcd-wizard/homelab/pi/client-key.pem 600 pi:pi',
          '/etc/etcd-wizard/homelab/pi/client.pem 600 pi:pi',
          '/etc/etcd-wizard/start-check.sh 644 root:root',
          '',
        ].join('\n'),
      );
      // Each host's own key, which never left it.
      await host.sh('cmp /etc/etcd-wizard/homelab/pi/client-key.pem /etc/etcd/ssl/client-key.pem');
      expect(await host.sh(`su -s /bin/sh ann -c '. ${SCRIPT}; echo "\${ETCDCTL_KEY-none}"'`)).toBe('none\n');
    }
    expect(new Set(await each('sha256sum </etc/etcd/ssl/client-key.pem')).size).toBe(3);
  });

  it('etcdctl --install writes nothing the second time, and a renewal updates the copied key', async () => {
    const before = await readFileTrees();
    const again = await handoff('etcdctl', profile, '--install', '--user', 'pi');
    expect(again, again.stderr).toMatchObject({ code: 0 });
    expect(await readFileTrees()).toEqual(before);
    expect((await lab.run(['certs', 'renew', profile, '--all', '--yes'])).code).toBe(0);
    await each('cmp /etc/etcd-wizard/homelab/pi/client-key.pem /etc/etcd/ssl/client-key.pem');
  });

  it('etcdctl --install adds a user with a client of the controller and backs up a foreign script', async () => {
    await each(`echo '# by hand' > ${SCRIPT}`);
    const done = await handoff('etcdctl', profile, '--install', '--user', 'ann', '--client', 'root', '--yes');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stderr).toContain('replaces a file not written by etcd-wizard');
    expect(await each(`cat /var/backups/etcd-wizard/homelab/*${SCRIPT} | grep -c 'by hand'`)).toEqual(
      Array(3).fill('1\n'),
    );
    expect(await each('openssl x509 -in /etc/etcd-wizard/homelab/ann/client.pem -noout -subject')).toEqual(
      Array(3).fill('subject=CN = root\n'),
    );
  });

  it('etcdctl --install works for a user whose sudo needs a password, and runs only root’s etcdctl', async () => {
    const word = join(lab.controller.home, 'word');
    await writeFile(word, USERS.pat.password, { mode: 0o600 });
    const args = ['--install', '--user', 'pat', '--sudo-password-file', word, '--ssh-password-file', word, '--yes'];
    await lab.host(1).sh('chown ann "$(command -v etcdctl)"');
    const done = await handoff('etcdctl', await profileOf('pat'), ...args);
    await lab.host(1).sh('chown root "$(command -v etcdctl)"');
    expect(done.stderr).toContain('pi2: not checked, because an account other than root can replace /');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stderr).toContain('pi1: checked, "etcdctl endpoint health" works as pat');
  });

  it('etcdctl checks members through SSH when the controller cannot resolve their names', async () => {
    const { stdout, stderr } = await handoff('etcdctl', profile);
    expect(stdout).toContain('https://etcd.pi1.test:2379');
    expect(stderr).toContain('Checked from this computer: 3 of 3 endpoints respond');
    expect(stderr).toContain('pi1, pi2, pi3: reached through SSH');
    expect(stderr).toContain('This computer cannot resolve etcd.pi1.test, etcd.pi2.test and etcd.pi3.test');
  });

  it('etcdctl --install writes nothing anywhere when a host lacks the user', async () => {
    await members()[0]?.sh('useradd -m bob');
    const before = await readFileTrees();
    const result = await handoff('etcdctl', profile, '--install', '--user', 'bob', '--yes');
    expect(result.code).toBe(65);
    expect(result.stderr).toMatch(/User bob does not exist on pi[23]/);
    expect(await readFileTrees()).toEqual(before);
  });

  it('k3s --install copies three files to the server and checks every member from there', async () => {
    // K3s' server knows the names by the block that is printed for others.
    const lines = (await handoff('dns', profile)).stdout;
    await consumer().sh('cat >>/etc/hosts', { input: lines });
    const done = await handoff('k3s', profile, '--install', '--yes');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    expect(done.stdout).toContain('datastore-cafile: /etc/rancher/k3s/etcd/ca.pem\n');
    expect(done.stderr).toContain(`Checked from ${consumer().address}: 3 of 3 endpoints respond using these files.`);
    expect(await consumer().sh('cd /etc/rancher/k3s && find . -printf "%p %m %u:%g\n" | sort')).toBe(
      [
        '. 755 root:root',
        './etcd 700 root:root',
        './etcd/ca.pem 644 root:root',
        './etcd/client-key.pem 600 root:root',
        './etcd/client.pem 644 root:root',
        '',
      ].join('\n'),
    );
    expect(await consumer().sh('openssl x509 -in /etc/rancher/k3s/etcd/client.pem -noout -subject')).toContain('k3s');
    const names = ['endpoint', 'cafile', 'certfile', 'keyfile'].map((name) => `datastore-${name}`);
    await expectReachable('k3s', 'config', (text) => names.map((name) => parse(text)[name]));
    await expectReachable(
      'k3s',
      'env',
      flags(...names.map((name) => `K3S_${name.toUpperCase().replaceAll('-', '_')}`)),
    );
    await expectReachable('k3s', 'flags', flags(...names.map((name) => `--${name}`)));
    const before = await consumer().tree('/etc');
    expect((await handoff('k3s', profile, '--install')).code, 'nothing to agree to').toBe(0);
    expect(await consumer().tree('/etc')).toBe(before);
    // Another etcd's CA at the same place is not replaced, not even beside this cluster's.
    const path = '/etc/rancher/k3s/etcd/ca.pem';
    const own = await consumer().read(path);
    const other = await consumer().sh('openssl req -x509 -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=other');
    for (const found of ['of another etcd\n', `${own}${other}`]) {
      await consumer().write(path, found);
      const refused = await handoff('k3s', profile, '--install', '--yes');
      expect(refused.code).toBe(1);
      expect(refused.stderr).toContain('belongs to a different CA');
      expect(await consumer().read(path)).toBe(found);
    }
  });

  it('kubeadm and prometheus --install write files that their readers can use', async () => {
    const kubeadm = await handoff('kubeadm', profile, '--install', '--yes');
    expect(kubeadm, kubeadm.stderr).toMatchObject({ code: 0 });
    expect(await consumer().sh('cd /etc/kubernetes && find pki -printf "%p %m %u:%g\n" | sort')).toBe(
      [
        'pki 755 root:root',
        'pki/apiserver-etcd-client.crt 600 root:root',
        'pki/apiserver-etcd-client.key 600 root:root',
        'pki/etcd 755 root:root',
        'pki/etcd/ca.crt 600 root:root',
        '',
      ].join('\n'),
    );
    expect(kubeadm.stderr).toContain(`Checked from ${consumer().address}: 3 of 3 endpoints respond using these files.`);
    for (const version of ['v1beta4', 'v1beta3'])
      await expectReachable('kubeadm', version, (text) => {
        const { endpoints, caFile, certFile, keyFile } = parse(text).etcd.external;
        return [endpoints.join(), caFile, certFile, keyFile];
      });
    await expectReachable(
      'kubeadm',
      'apiserver',
      flags(...['servers', 'cafile', 'certfile', 'keyfile'].map((n) => `--etcd-${n}`)),
    );
    const before = await consumer().tree('/etc');
    const refused = await handoff('prometheus', profile, '--install', '--yes');
    expect(refused.code).toBe(1);
    expect(refused.stderr).toContain('The account prometheus does not exist');
    expect(await consumer().tree('/etc')).toBe(before);
    await consumer().sh('useradd -r prometheus');
    const done = await handoff('prometheus', profile, '--install', '--yes');
    expect(done, done.stderr).toMatchObject({ code: 0 });
    await expectReachable(
      'prometheus',
      'scrape',
      (text) => {
        const [{ scheme, tls_config, static_configs }] = parse(text).scrape_configs;
        const targets = static_configs.flatMap((each: { targets: string[] }) => each.targets);
        const urls = targets.map((target: string) => `${scheme}://${target}`);
        return [urls.join(), tls_config.ca_file, tls_config.cert_file, tls_config.key_file];
      },
      'prometheus',
    );
    expect(
      await consumer().sh('su -s /bin/sh prometheus -c "cat /etc/prometheus/etcd-homelab/client-key.pem"'),
    ).toContain('PRIVATE KEY');
    expect(await consumer().sh('find /etc/prometheus/etcd-homelab -printf "%m %u:%g\n" | sort -u')).toBe(
      '640 root:prometheus\n750 root:prometheus\n',
    );
  });

  it('dns --remove deletes its lines from /etc/hosts and leaves a damaged block unchanged', async () => {
    await members()[1]?.sh("sed -i '/^# END etcd-wizard/d' /etc/hosts");
    const before = await readFileTrees();
    const refused = await handoff('dns', profile, '--install-hosts', '--remove', '--yes');
    expect(refused.code).toBe(65);
    expect(refused.stderr).toContain('do not match');
    expect(await readFileTrees()).toEqual(before);
    await members()[1]?.sh("sed -i '/^# BEGIN etcd-wizard/,/test$/d' /etc/hosts");
    const removed = await handoff('dns', profile, '--install-hosts', '--remove', '--yes');
    expect(removed, removed.stderr).toMatchObject({ code: 0 });
    expect(await each('grep -c "etcd-wizard\\|pi1.test" /etc/hosts || true')).toEqual(Array(3).fill('0\n'));
  });
});
