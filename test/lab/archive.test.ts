/**
 * Guide 002: etcd from its release archive, data on a file system of its own, a user of its own. The archive comes from a
 * web server or lies beside the profile; hosts reach neither. Then etcd 3.4 becomes 3.5 while somebody writes.
 */
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { etcdBinaries } from '../setup/etcd.ts';
import { must, type Result, waitFor } from '../setup/process.ts';
import { GO_ARCH, type Release, release } from '../setup/release.ts';
import { ownDisk } from './disks.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { expectNothingToDo } from './outcome.ts';
import { countWrites } from './while-writing.ts';

const LIB = '/usr/local/lib/etcd-wizard';
const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/usr/local', '/var/backups', '/run/etcd-wizard.lock'];

function withLimitedClient(profile: string): string {
  const file = parse(profile);
  const clients = [{ commonName: 'root' }, { commonName: 'app', access: [{ prefix: '/app/', may: 'write' }] }];
  return stringify({ ...file, certificates: { ...file.certificates, clients } });
}

describe('guide 002: etcd from release archives', () => {
  let lab: Lab;
  let old: Release;
  let next: Release;
  let etcdctl: string;
  const disks: (() => Promise<void>)[] = [];

  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));
  const stored = () => join(lab.controller.home, '.config/etcd-wizard/profiles/k8s-etcd.yaml');
  /** The program that runs on a host, and since when. */
  const describeProcess = (host: Host) => host.sh('p=$(pgrep -x etcd); readlink "/proc/$p/exe"; stat -c %Y "/proc/$p"');
  const client = (...args: string[]) => clientOf('root', ...args);
  const clientOf = (name: string, ...args: string[]): [string, string[]] => {
    const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
    const tls = ['--cacert', `${name}/ca.pem`, '--cert', `${name}/${name}.pem`, '--key', `${name}/${name}-key.pem`];
    return [etcdctl, ['--endpoints', endpoints, ...tls, ...args]];
  };
  async function run(...args: string[]): Promise<string> {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout;
  }
  /** A plan that stops, and touches nothing. @returns what it said */
  async function expectRefusal(profile: string): Promise<string> {
    const before = await readFileTrees();
    const plan = await lab.run(['plan', profile]);
    expect(plan, plan.stdout).toMatchObject({ code: 1 });
    expect(await readFileTrees()).toEqual(before);
    return plan.stdout + plan.stderr;
  }
  /** The example, with the lab's addresses and what can be had here; `change` is made to its text. */
  async function profile(file: string, { version, name }: Release, change = (text: string) => text): Promise<string> {
    const example = await readFile(join(import.meta.dirname, '../../profiles/guide-002-archive.yaml'), 'utf8');
    let text = example
      .replaceAll(
        /https:\/\/github\.com\/\S*linux-(\w+)\.tar\.gz/g,
        (_, arch: string) => `http://127.0.0.1:8000/releases/v${version}/${name.replace(/[a-z0-9]+$/, arch)}.tar.gz`,
      )
      .replace(/version: "3\.4\.9"/, `version: "${version}"`);
    for (const [index, address] of ['10.0.1.204', '10.0.1.67', '10.0.1.236'].entries())
      text = text.replace(`address: ${address}`, `address: ${lab.host(index).address}\n    ssh: { user: pi }`);
    const path = join(lab.controller.home, file);
    await writeFile(path, change(text));
    return path;
  }
  const fromFile = (name: string) => (text: string) =>
    text.replaceAll(
      /url: \S*linux-(\w+)\.tar\.gz/g,
      (_, arch: string) => `path: archives/${name.replace(/[a-z0-9]+$/, arch)}.tar.gz`,
    );

  const whileWriting = (work: () => Promise<Result>) =>
    countWrites(lab, client('--command-timeout=12s', 'put', 'somebody', 'writes'), work);

  beforeAll(async () => {
    [old, next, { etcdctl }] = await Promise.all([release('3.4'), release('3.5'), etcdBinaries('3.5')]);
    lab = await Lab.start({ hosts: ['master1', 'master2', 'master3'], etcd: 'none' });
    await mkdir(join(lab.www, 'releases'));
    await symlink(old.folder, join(lab.www, 'releases', `v${old.version}`));
    await mkdir(join(lab.controller.home, 'archives'));
    for (const file of [`${next.name}.tar.gz`, 'SHA256SUMS'])
      await copyFile(join(next.folder, file), join(lab.controller.home, 'archives', file));
    for (const host of lab.hosts) {
      // Where this machine has no loop devices the data lies on the host's one disk.
      if (existsSync('/dev/loop-control'))
        disks.push(await ownDisk(host, '/data/etcd', join(lab.controller.home, '..')));
      // As the guide has it.
      await host.sh(
        'mkdir -p /data/etcd && useradd etcd && usermod -g adm -s /usr/sbin/nologin etcd && chmod 740 /data/etcd && chown etcd:adm /data/etcd',
      );
    }
  });
  afterAll(async () => {
    await Promise.all((lab?.hosts ?? []).map((host) => host.sh('systemctl stop etcd').catch(() => undefined)));
    for (const remove of disks) await remove();
    await lab?.stop();
  });

  it('refuses a wrong checksum, a missing archive, an unwritable or full disk, and lists a foreign etcd binary', async () => {
    const wrong = await profile('wrong.yaml', old, (text) =>
      text.replaceAll(/(url: \S+)/g, `$1\n      sha256: ${'ab'.repeat(32)}`),
    );
    expect(await expectRefusal(wrong)).toMatch(
      /does not match the expected SHA-256 checksum\.\n +Its checksum is [0-9a-f]{64}; the profile specifies (ab){32}/,
    );
    const missing = await profile('gone.yaml', { ...old, version: '3.4.1', name: `etcd-v3.4.1-linux-${GO_ARCH}` });
    const output = await expectRefusal(missing);
    expect(output).toMatch(/SHA256SUMS could not be downloaded\.\n +The server returned 404/);
    expect(output).toContain(`curl -fLO http://127.0.0.1:8000/releases/v3.4.1/etcd-v3.4.1-linux-${GO_ARCH}.tar.gz`);
    const other = await profile('other.yaml', old, (text) =>
      text
        .replace(/ +- arch: amd64\n.*\n/, '')
        .replace('arch: arm64', 'arch: s390x')
        .replace(/-arm64\.tar/, '-s390x.tar'),
    );
    if (GO_ARCH === 'amd64')
      expect(await expectRefusal(other)).toMatch(
        /master1, master2 and master3 need an archive for amd64; the profile has none/,
      );

    const good = await profile('k8s-etcd.yaml', old);
    const host = lab.host(1);
    await host.sh('mount --bind /usr/local /usr/local && mount -o remount,bind,ro /usr/local');
    expect(await expectRefusal(good)).toMatch(/Cannot write to \S+ on master2: its file system is read-only/);
    await host.sh('umount /usr/local');
    await host.sh('mkdir -p /usr/local/lib/etcd-wizard && mount -t tmpfs -o size=30m tmpfs /usr/local/lib/etcd-wizard');
    expect(await expectRefusal(good)).toMatch(
      /master2 has \d+ MiB free for \/usr\/local\/lib\/etcd-wizard but needs \d+ MiB/,
    );
    await host.sh('umount /usr/local/lib/etcd-wizard && rmdir /usr/local/lib/etcd-wizard');
    await host.sh('printf "#!/bin/sh\\necho mine\\n" >/usr/local/bin/etcd && chmod 755 /usr/local/bin/etcd');
    expect((await lab.run(['plan', good])).stdout).toContain('/usr/local/bin/etcd on master2 will be replaced');
  });

  it('builds a healthy cluster from the example, downloads the archive once and backs up a foreign binary', async () => {
    await run('--yes', 'profile', 'import', 'k8s-etcd.yaml');
    const before = await readFileTrees();
    const plan = await lab.run(['plan', 'k8s-etcd', '--diff']);
    expect(plan, plan.stdout + plan.stderr).toMatchObject({ code: 2 });
    expect(await readFileTrees()).toEqual(before);
    const output = await run('replay', 'k8s-etcd', '--yes');
    expect(output).toContain('k8s-etcd is healthy: 3 of 3 up, tolerates 1 failure');
    expect(output).toMatch(
      new RegExp(`upload ${old.name}\\.tar\\.gz \\(\\d+ MiB\\) and extract it to ${LIB}/etcd-v${old.version}`),
    );
    expect(await lab.host(1).sh('cat /var/backups/etcd-wizard/k8s-etcd/*/usr/local/bin/etcd')).toContain('echo mine');
    // Decided once, for everybody who replays it.
    expect(await readFile(stored(), 'utf8')).toMatch(
      new RegExp(`arch: ${GO_ARCH}[^-]*\\n +sha256: ${old.sha256}`.replace('[^-]*', '[\\s\\S]*?')),
    );
    expect(await readdir(join(lab.controller.home, '.cache/etcd-wizard/archives'))).toEqual([`${old.sha256}.tar.gz`]);
  });

  it('installs etcd in a folder per version, owned by root, and runs it as the user etcd', async () => {
    for (const host of lab.hosts) {
      expect(await host.sh(`cd ${LIB} && find . -printf '%P %y %m %u:%g %l\\n' | sort`)).toBe(
        [
          ' d 755 root:root ',
          `current l 777 root:root etcd-v${old.version}`,
          `etcd-v${old.version} d 755 root:root `,
          `etcd-v${old.version}/archive.sha256 f 644 root:root `,
          `etcd-v${old.version}/etcd f 755 root:root `,
          `etcd-v${old.version}/etcdctl f 755 root:root `,
          '',
        ].join('\n'),
      );
      expect(await host.sh('readlink /usr/local/bin/etcd /usr/local/bin/etcdctl')).toBe(
        `${LIB}/current/etcd\n${LIB}/current/etcdctl\n`,
      );
      expect(await describeProcess(host)).toContain(`${LIB}/etcd-v${old.version}/etcd\n`);
      expect(await host.sh('ps -o user= -C etcd')).toBe('etcd\n');
      expect(await host.sh("stat -c '%a %U' /data/etcd/k8s-etcd")).toBe('700 etcd\n');
    }
  });

  it('needs neither the web server nor the cache when there is nothing to do', async () => {
    await rename(join(lab.www, 'releases'), join(lab.www, 'away'));
    await rename(join(lab.controller.home, '.cache'), join(lab.controller.home, 'away'));
    const before = await readFileTrees();
    await expectNothingToDo(lab, 'k8s-etcd');
    expect(await readFileTrees()).toEqual(before);
    await rename(join(lab.controller.home, 'away'), join(lab.controller.home, '.cache'));
  });

  it('upgrades to the next minor version one member at a time while writes continue, with limited clients', async () => {
    await writeFile(stored(), withLimitedClient(await readFile(stored(), 'utf8')));
    await run('replay', 'k8s-etcd', '--yes');
    for (const name of ['root', 'app']) await run('certs', 'export', 'k8s-etcd', '--client', name, '--out', name);
    const expectLimits = async () => {
      expect(await lab.controller.exec(...clientOf('app', 'put', '/app/a', 'b'))).toMatchObject({ code: 0 });
      expect((await lab.controller.exec(...clientOf('app', 'put', 'other', 'b'))).stderr).toContain(
        'permission denied',
      );
    };
    await expectLimits();
    const args = ['upgrade', 'k8s-etcd', '--archive', `archives/${next.name}.tar.gz`, '--yes'];
    const old34 = await Promise.all(lab.hosts.map((host) => host.sh('readlink "/proc/$(pgrep -x etcd)/exe"')));
    // The new etcd does not start on the second host.
    const dropIn = '/etc/systemd/system/etcd.service.d/only-old.conf';
    const check = `/bin/sh -c "readlink ${LIB}/current | grep -q v${old.version}"`;
    await lab.host(1).write(dropIn, `[Service]\nExecStartPre=+${check}\n`);
    await lab.host(1).sh('systemctl daemon-reload');
    const undone = await whileWriting(() => lab.run(args));
    expect(undone.result, undone.result.stdout).toMatchObject({ code: 4 });
    expect(undone.result.stderr).toMatch(/All members were rolled back to the previous etcd version/);
    expect(undone.failed).toEqual([]);
    expect(await Promise.all(lab.hosts.map((host) => host.sh('readlink "/proc/$(pgrep -x etcd)/exe"')))).toEqual(old34);
    await lab.host(1).sh(`rm ${dropIn} && systemctl daemon-reload`);
    await expectLimits();

    const { result, writes, failed } = await whileWriting(() => lab.run(args));
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    expect(result.stdout).toMatch(new RegExp(`etcd ${old.version} → ${next.version}`));
    expect(result.stdout).toContain('disable client restrictions during the upgrade');
    await expectLimits();
    expect(result.stdout).toMatch(
      /note: master1, master2 and master3 go from etcd 3\.4\.\d+ to 3\.5\.\d+, one member at a time/,
    );
    expect(failed).toEqual([]);
    expect(writes).toBeGreaterThan(10);
    const since = await Promise.all(lab.hosts.map(describeProcess));
    for (const each of since) expect(each).toContain(`${LIB}/etcd-v${next.version}/etcd\n`);
    expect(await lab.host(0).sh('etcdutl version')).toContain(`etcdutl version: ${next.version}`);
    await expectNothingToDo(lab, 'k8s-etcd');
    const { backups } = JSON.parse((await lab.run(['snapshot', 'list', 'k8s-etcd', '--json'])).stdout);
    const beforeUpgrades = backups.filter(({ name }: { name: string }) => /^k8s-etcd-\d/.test(name));
    expect(beforeUpgrades.map(({ hosts }: { hosts: string[] }) => hosts.length)).toEqual([1, 1]);
    expect((await lab.controller.exec('find', ['.local', '-name', '*.db'])).stdout).toBe('');
    expect(await Promise.all(lab.hosts.map(describeProcess))).toEqual(since);
  });

  it('finishes an upload that was killed with the next replay', async () => {
    const before = await Promise.all(lab.hosts.map(describeProcess));
    const again = join(lab.controller.home, 'again');
    // The same release, packed anew: another sum, so every host needs it.
    await mkdir(again);
    await must('tar', ['-xzf', join(next.folder, `${next.name}.tar.gz`), '-C', again]);
    await writeFile(join(again, next.name, 'README.md'), '# packed anew\n');
    await must('tar', ['-czf', `${next.name}.tar.gz`, next.name], { cwd: again });
    await writeFile(join(again, 'SHA256SUMS'), await must('sha256sum', [`${next.name}.tar.gz`], { cwd: again }));
    const repacked = await profile('k8s-etcd.yaml', next, (text) =>
      withLimitedClient(fromFile(next.name)(text).replaceAll('archives/', 'again/')),
    );
    const killed = lab.controller.start(['replay', repacked, '--yes']);
    const staged = () => lab.host(0).sh(`ls -A ${LIB} | grep -c '^\\.etcd' || true`);
    await waitFor('an archive is on its way', async () => (await staged()) !== '0\n', 60_000, 20);
    killed.child.kill('SIGKILL');
    await killed.done.catch(() => undefined);
    expect(await Promise.all(lab.hosts.map(describeProcess))).toEqual(before);
    expect(await run('replay', repacked, '--yes')).toContain('k8s-etcd is healthy: 3 of 3 up');
    for (const host of lab.hosts) {
      expect(await host.sh(`ls -A ${LIB}`)).toBe(`current\netcd-v${next.version}\netcd-v${next.version}.before\n`);
      expect(await describeProcess(host)).toContain(`${LIB}/etcd-v${next.version}/etcd\n`);
    }
    await expectNothingToDo(lab, repacked);
  });

  it('refuses a downgrade and an upgrade by more than one minor version', async () => {
    await rename(join(lab.www, 'away'), join(lab.www, 'releases'));
    const downgrade = await expectRefusal(await profile('back.yaml', old));
    expect(downgrade).toMatch(
      /master1, master2 and master3 have etcd 3\.5\.\d+; the profile’s archive has 3\.4\.\d+, which is older\./,
    );
    const tooNew = { ...next, version: '3.7.1', name: `etcd-v3.7.1-linux-${GO_ARCH}` };
    expect(await expectRefusal(await profile('far.yaml', tooNew))).toMatch(
      /3\.7\.1: too far for a single upgrade\.[\s\S]*Upgrade to etcd 3\.5\.32 first \(or later\)/,
    );
  });

  it('leaves nothing of the release after an uninstall, if asked to', async () => {
    await run('uninstall', 'k8s-etcd', '--confirm', 'k8s-etcd', '--yes', '--remove-packages');
    for (const host of lab.hosts) expect(await host.sh(`ls -A /usr/local/bin; ls -d ${LIB} || true`)).toBe('');
  });
});
