/** `doctor --client` on clients that it can see only in part, or that name no endpoint. The real program judges. */
import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import {
  buildOwnAddressMember,
  type ClientInput,
  runAsPi,
  startPatroniWith,
  startPrometheusWith,
  startVipManager,
  VIP_FILE,
  writeMemberScript,
} from './hand-built/client-inputs.ts';
import type { HandBuiltCluster } from './hand-built/cluster.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';

let lab: Lab;
let cluster: HandBuiltCluster;

beforeAll(async () => {
  lab = await Lab.start({ hosts: ['pi1', 'db1', 'pi2'], etcd: ['3.5', 'clients', 'present'] });
  cluster = await buildOwnAddressMember(lab);
}, 400_000);
afterAll(async () => await lab?.stop());

async function run(line: string, input?: string) {
  const { code, stdout, stderr } = await lab.run(line.split(' '), { input, timeoutMs: 300_000 });
  const output = `$ ${line}\n${stderr}${stdout}exit code ${code}\n`;
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) appendFileSync(transcript, output);
  return { code, stdout, output };
}

type Place = Pick<ClientInput, 'host' | 'file'>;
const toCommand = ({ host, file }: Place) => `doctor --client ${file} --ssh pi@${host.address}`;
const check = async (place: Place): Promise<Diagnosis> => JSON.parse((await run(`${toCommand(place)} --json`)).stdout);
const fix = (place: Place) =>
  run(`${toCommand(place)} --fix --yes${place.host.name === 'db1' ? ` --member pi@${lab.host(0).address}` : ''}`);

async function expectRepair(client: ClientInput): Promise<void> {
  expect(await client.works()).toBe(false);
  const { code, output } = await fix(client);
  expect(code, output).toBe(0);
  expect(await client.works(), output).toBe(true);
  await expectUntouched(client);
}

async function expectUntouched(client: ClientInput): Promise<void> {
  const readFiles = () =>
    client.host.sh(`cat ${client.file}; find /etc/etcd-clients -type f -exec md5sum {} + || true`);
  const before = await readFiles();
  const { code, output } = await fix(client);
  expect(code, output).toBe(0);
  expect(await readFiles(), output).toBe(before);
}

/** @param answers agree to the identity of an earlier client on that host */
async function expectPastedLineToWork(host: Host, ...answers: string[]): Promise<void> {
  const line = [toCommand({ host, file: '-' }), '--fix --yes', ...answers].join(' ');
  const { stdout, output } = await run(line, 'etcdctl member list\n');
  const lines = stdout.match(/etcdctl --.*/g) ?? [];
  expect(lines, output).toHaveLength(1);
  expect((await runAsPi(host, lines[0] ?? '')).stdout, output).toContain(host.name);
}

describe('a client on a member that listens only on its own address', { timeout: 400_000 }, () => {
  it.each([
    ['bare', ['etcdctl member list']],
    ['twice', ['etcdctl endpoint health', 'members=$(etcdctl member list -w table)', 'echo "$members"']],
    ['variable', ['export ETCDCTL_ENDPOINTS=https://localhost:2379', 'etcdctl member list']],
  ])('gets its endpoint and the files: %s', async (name, lines) => {
    await expectRepair(await writeMemberScript(lab.host(0), name, lines));
  });

  it('gets one line that works, if it was pasted', () => expectPastedLineToWork(lab.host(0)));

  it('is not moved from a port of its own choice, which may be a tunnel’s', async () => {
    const client = await writeMemberScript(lab.host(0), 'tunnel', ['etcdctl --endpoints=127.0.0.1:23790 member list']);
    expect((await check(client)).findings).toMatchObject([{ id: 'member-down' }]);
  });
});

describe('a bare etcdctl that must stay as it is', { timeout: 400_000 }, () => {
  it('works with the variables of a login shell', async () => {
    const host = lab.host(0);
    const pair = await cluster.issue({ name: 'pi', signer: cluster.signer, usages: 'clientAuth' });
    await host.write('/run/pi.pem', pair.certificate + pair.key, { mode: 0o600, owner: 'pi:pi' });
    const variables = [`ENDPOINTS=https://${host.address}:2379`, `CACERT=${cluster.certificate('ca')}`];
    const lines = [...variables, 'CERT=/run/pi.pem', 'KEY=/run/pi.pem'].map((each) => `export ETCDCTL_${each}\n`);
    await host.write('/etc/profile.d/etcd.sh', lines.join(''));
    onTestFinished(async () => void (await host.sh('rm /etc/profile.d/etcd.sh')));
    const client = await writeMemberScript(host, 'inherits');
    expect((await runAsPi(host, `sh -lc ${client.file}`)).stdout).toContain(host.name);
    await expectUntouched(client);
  });

  it('could be meant for either of two etcds', async () => {
    const host = lab.host(0);
    const urls = '--listen-client-urls=http://127.0.0.1:3379 --advertise-client-urls=http://127.0.0.1:3379';
    await host.sh(`systemd-run -u other -p Type=notify etcd --data-dir=/tmp/other ${urls}`);
    onTestFinished(async () => void (await host.sh('systemctl stop other')));
    expect((await check(await writeMemberScript(host, 'either'))).findings).toMatchObject([{ id: 'member-down' }]);
  });
});

describe('an unknown program', { timeout: 400_000 }, () => {
  it('gets all files under the names in its comments, and is not said to work', async () => {
    const client = await startVipManager(cluster, true);
    await expectRepair(client);
    expect((await check(client)).client?.verdict).toBe('unchecked');
  });

  it('gets all files in one run, for the user to name, if it shows no names', async () => {
    const client = await startVipManager(cluster, false);
    const before = await client.host.read(VIP_FILE);
    const { code, stdout, output } = await fix(client);
    expect(code, output).toBe(5);
    const result = stdout.slice(stdout.indexOf('Look them up'));
    const paths = result.match(/\/etc\/etcd-clients\/\S+/g) ?? [];
    expect(paths, output).toHaveLength(3);
    const variables = ['CA', 'CERT', 'KEY'].map((name, index) => `VIP_ETCD_${name}_FILE=${paths[index]}\n`);
    await client.host.write(VIP_FILE, before + variables.join(''));
    expect(await client.works(), output).toBe(true);
  });
});

describe('a working client', { timeout: 400_000 }, () => {
  it('is not refused for YAML that only the standard forbids', async () => {
    const client = await startPatroniWith(cluster, 'tags:\n  floor: "top"# since June\n  racks: [a,\n  b]#c');
    expect((await check(client)).client?.verdict).toBe('works');
    await expectUntouched(client);
  });

  it('is not said to fail if its unit has what its file lacks', async () => {
    const client = await startPatroniWith(cluster, '');
    await client.host.write(
      '/etc/systemd/system/patroni.service.d/tls.conf',
      '[Service]\nEnvironment=PATRONI_ETCD3_PROTOCOL=https\n',
    );
    await client.host.sh(`sed -i /protocol/d ${client.file}; systemctl daemon-reload; systemctl restart patroni`);
    await expect.poll(client.works, { timeout: 90_000, interval: 500 }).toBe(true);
    await expectUntouched(client);
    const [, file = ''] = /Test (\S+) instead/.exec((await check(client)).gaps.join()) ?? [];
    expect((await check({ ...client, file })).client?.verdict).toBe('works');
  });

  it.each([
    ['a rule', ['relabel_configs:', '- {target_label: __scheme__, replacement: https}']],
    ['a label', ['  labels: {__scheme__: https}']],
    ['a label map', ['  labels: {x__scheme__: https}', 'relabel_configs:', "- {action: labelmap, regex: 'x(.*)'}"]],
  ])('is not said to fail if %s sets its scheme', async (_, lines) => {
    const client = await startPrometheusWith(cluster, lines);
    expect(await check(client)).toMatchObject({ findings: [], client: { verdict: 'unchecked' } });
    await expectUntouched(client);
  });
});

it('blames a member for its own fault, and nothing else, from a line that runs in a container', {
  timeout: 200_000,
}, async () => {
  const host = lab.host(0);
  // The doctor would report the connections that the member rejected in earlier tests.
  await host.sh('journalctl --rotate && sleep 2 && journalctl --vacuum-time=1s');
  const files = '--cacert /in/container/ca.pem --cert /in/container/a.pem --key /in/container/a.key';
  const line = `docker-compose exec etcd1 etcdctl ${files} --endpoints https://${host.address}:2379 endpoint health`;
  const place = { host, file: '/home/pi/Makefile' };
  await host.write(place.file, `health:\n\t${line}\n`);
  expect(await check(place)).toMatchObject({ findings: [], client: { verdict: 'unchecked' } });
  const pasted = await run(`${toCommand({ host, file: '-' })} --fix`, `docker exec etcd1 etcdctl ${files} member list`);
  expect(pasted.code, pasted.output).toBe(0);
  await cluster.reissue(host, 'server', { sans: ['DNS:*.attic.lan'] });
  onTestFinished(() => cluster.reissue(host, 'server', { sans: [`IP:${host.address}`] }));
  expect((await check(place)).findings).toMatchObject([{ id: 'server-san-missing' }]);
});

describe('a client on the member of a saved cluster', { timeout: 400_000 }, () => {
  const script = () => ({ host: lab.host(2), file: '/etc/profile.d/etcdctl.sh' });

  beforeAll(async () => {
    const { name, address } = lab.host(2);
    // The wizard's members listen on loopback too, so only another port keeps a bare etcdctl out.
    const fields = { hosts: [{ name, address, ssh: { user: 'pi' } }], etcd: { clientPort: 2479, peerPort: 2480 } };
    await run(`profile import ${await lab.controller.profile(fields)} --yes`);
    const { code, output } = await run('replay homelab --yes');
    expect(code, output).toBe(0);
  }, 400_000);

  it('gets its endpoint and the files', async () => expectRepair(await writeMemberScript(lab.host(2), 'bare')));

  it('gets one line that works, if it was pasted', () => expectPastedLineToWork(lab.host(2), '--replace -'));

  it('is tested with the wizard’s login script, and gets the command that installs what it lacks', async () => {
    await run('handoff etcdctl homelab --install --yes');
    const client = await writeMemberScript(lab.host(2), 'login', [`. ${script().file}`, 'etcdctl member list']);
    expect(await client.works()).toBe(false);
    const asRoot = await run(`doctor --client ${script().file} --ssh root@${client.host.address} --strict`);
    expect(asRoot.code, asRoot.output).toBe(0);

    const before = await client.host.read(script().file);
    const { stdout, output } = await fix(script());
    expect(await client.host.read(script().file)).toBe(before);
    const [, command] = /etcd-wizard (handoff .*)/.exec(stdout) ?? [];
    expect((await run(`${command} --yes`)).code, output).toBe(0);
    expect(await client.works()).toBe(true);
    for (const place of [script(), client]) expect((await check(place)).client?.verdict).toBe('works');
  });

  it('is told that a key prefix keeps curl out', async () => {
    const setUp = await run('handoff program homelab --client sensor --prefix /sensor/ --out sensor --yes');
    expect(setUp.code, setUp.output).toBe(0);
    await run('certs export homelab --client root --out root');
    const files = '--cacert root/ca.pem --cert root/root.pem --key root/root-key.pem';
    const line = `curl ${files} https://${lab.host(2).address}:2479/v3/kv/range -d '{"key":"YQ=="}'`;
    expect((await lab.controller.exec('sh', ['-c', line])).stdout).toContain('CommonName');
    const { code, output } = await run('doctor --client -', line);
    expect(code, output).toBe(5);
    expect(output).toContain('sensor to a key prefix');
  });
});
