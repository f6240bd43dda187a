/** The doctor's verdict agrees with the real program: Patroni, etcdctl, a one-shot unit and etcd. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { recordTranscript } from './follow-answer.ts';
import type { HandBuiltCluster } from './hand-built/cluster.ts';
import {
  answerAsOwner,
  buildMember,
  fixClient,
  PATRONI_FILES,
  PATRONI_TLS,
  startClientLab,
  startPatroni,
  writeClientFiles,
} from './hand-built/programs.ts';
import type { Host } from './host.ts';
import type { Lab } from './lab.ts';

const PATIENCE = { timeout: 120_000, interval: 1000 };

let lab: Lab;
let cluster: HandBuiltCluster;
let member: Host;
let host: Host;

beforeAll(async () => {
  lab = await startClientLab();
  cluster = await buildMember(lab);
  [member, host] = [lab.host(0), lab.host(1)];
  const pair = await cluster.issue({ name: 'app', signer: cluster.signer, usages: 'clientAuth' });
  await member.write('/etc/app/ca.pem', cluster.root.certificate);
  await member.write('/etc/app/app.pem', pair.certificate);
  await member.write('/etc/app/app.key', pair.key, { mode: 0o600 });
}, 500_000);
afterAll(async () => await lab?.stop());

const formatRead = (url = `https://${member.address}:2379`) =>
  `etcdctl --endpoints=${url} --cacert=/etc/app/ca.pem --cert=/etc/app/app.pem --key=/etc/app/app.key get /service/a`;

async function check(where: Host, file?: string) {
  const args = ['doctor', ...(file ? ['--client', file] : []), '--ssh', `pi@${where.address}`, '--json'];
  const { code, stdout } = await lab.run(args);
  const { findings, verdict } = JSON.parse(stdout);
  return [code, verdict.result, ...findings.map(({ id }: { id: string }) => id)];
}

async function administer(...commands: string[]): Promise<void> {
  for (const command of commands) expect(await cluster.etcdctl(member, command)).toMatchObject({ code: 0 });
}

describe('without authentication', { timeout: 400_000 }, () => {
  it('gives no all-clear for a host without etcd', async () => {
    expect(await check(host)).toEqual([6, 'unchecked']);
  });

  it('does not call a one-shot unit repaired before systemd has reloaded it', async () => {
    const file = '/etc/systemd/system/report.service';
    await member.write(file, `[Service]\nType=oneshot\nExecStart=${formatRead(`http://${member.address}:2379`)}\n`);
    const works = async () => (await member.exec('systemctl start report')).code === 0;
    expect(await works()).toBe(false);
    const { code, output } = await fixClient(lab, { file }, { host: member });
    await recordTranscript(output);
    expect([code, await works()], output).toEqual([5, false]);
    await member.sh(/^ +(sudo systemctl .*)/m.exec(output)?.[1] ?? 'false');
    expect([await works(), ...(await check(member, file))]).toEqual([true, 0, 'works']);
  });
});

describe('with authentication', { timeout: 500_000 }, () => {
  beforeAll(async () => {
    await administer('user add root --no-password', 'user grant-role root root', 'auth enable');
    await administer('role add service', 'role grant-permission service --prefix readwrite /service/');
  }, 60_000);

  it('tells an unknown user from one that is limited to a prefix', async () => {
    await member.write('/root/read.sh', `${formatRead()}\n`);
    const compare = async () => [(await member.exec(formatRead())).code, ...(await check(member, '/root/read.sh'))];
    expect(await compare()).toEqual([1, 5, 'fails', 'auth-permission-denied']);
    await administer('user add app --no-password');
    expect(await compare()).toEqual([1, 5, 'fails', 'auth-permission-denied']);
    await administer('user grant-role app service');
    expect(await compare()).toEqual([0, 0, 'works']);
  });

  it('fails Patroni until it has a login', async () => {
    await writeClientFiles(cluster, PATRONI_TLS, { owner: 'postgres:postgres' });
    const patroni = await startPatroni(lab, { protocol: 'https', ...PATRONI_FILES });
    const { code, output } = await fixClient(lab, patroni, { answers: answerAsOwner(lab, patroni) });
    await recordTranscript(output);
    expect([code, await patroni.works()], output).toEqual([5, false]);
    expect(output).not.toContain('✓');

    const printed = new Set(output.match(/(?<=etcdctl )(?:role|user) .*/g));
    // Without a terminal, etcdctl cannot ask for the password.
    await administer(...[...printed].map((each) => each.replace(/^user add \S+/, '$&:secret')));
    const login = 'etcd3:\n  username: patroni-login\n  password: secret';
    await host.write(patroni.file, (await host.read(patroni.file)).replace('etcd3:', login));
    await host.sh('systemctl restart patroni');
    await expect.poll(patroni.works, PATIENCE).toBe(true);
    expect(await check(host, patroni.file)).toEqual([0, 'unchecked']);
  });
});

describe('a lone member', { timeout: 300_000 }, () => {
  it('is at fault if it advertises http for its TLS port', async () => {
    cluster = await buildMember(lab);
    expect(await check(member)).toEqual([0, 'works']);
    await member.sh(`sed -i -E 's/(advertise-client-urls.)https/\\1http/' /etc/systemd/system/etcd.service
      systemctl daemon-reload; systemctl restart etcd`);
    expect(await check(member)).toEqual([5, 'fails', 'advertised-client-url-wrong']);
  });

  it('is no longer called damaged after a restore', async () => {
    cluster = await buildMember(lab);
    const data = cluster.settings(member)['data-dir'];
    await administer('put a AAAAAAAA', 'put b b');
    await member.sh(`systemctl stop etcd; LC_ALL=C sed -i s/AAAAAAAA/BBBBBBBB/ ${data}/member/wal/*.wal
      systemctl start --no-block etcd; sleep 8; systemctl stop etcd`);
    expect((await check(member)).join()).toContain('damaged');
    await member.sh(`mv ${data} ${data}.old
      etcdctl snapshot restore ${data}.old/member/snap/db --skip-hash-check --data-dir ${data}
      chown -R --reference=${data}.old ${data}`);
    expect((await check(member)).join()).not.toContain('damaged');
  });
});
