/** Members that serve, but whose own settings fail some clients. Real etcdctl and curl judge each result. */
import { appendFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Diagnosis } from '../../src/doctor/types.ts';
import { waitFor } from '../setup/process.ts';
import { createCertificates, formatStart, REMOVE_ALL } from './compose-projects.ts';
import { IMAGE, startDocker } from './docker.ts';
import { followAnswer } from './follow-answer.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';

let lab: Lab;
let host: Host;

beforeAll(async () => {
  lab = await Lab.start({ hosts: 1, release: 'trixie', etcd: '3.6', docker: true, changesAddresses: true });
  host = lab.host(0);
  await host.sh('mkdir /opt/etcd && cp /usr/local/bin/etcd* /opt/etcd/');
  await startDocker(host);
});
afterAll(() => lab?.stop());

const waitUntilWorking = (command: string) =>
  waitFor(command, async () => (await host.exec(command)).code === 0, 60_000, 500);

async function doctor(args: string[], input?: string) {
  const result = await lab.run(['doctor', ...args], { input });
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `$ doctor ${args.join(' ')}\n${input ?? ''}\n${result.stdout}\n`);
  return result;
}

async function diagnose(args: string[], input?: string) {
  if (process.env.ETCD_WIZARD_TEST_TRANSCRIPT) await doctor(args, input);
  const { code, stdout } = await doctor([...args, '--json'], input);
  const diagnosis: Diagnosis = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
  // A busy test machine has slow disks.
  const findings = diagnosis.findings.filter(({ id }) => input !== undefined || id !== 'slow-disk');
  return { code, ...diagnosis, findings, ids: findings.map(({ id }) => id) };
}

const login = () => ['--ssh', `pi@${host.address}`];

describe('a Compose service that advertises 0.0.0.0', () => {
  afterEach(() => host.sh(REMOVE_ALL));
  const compose = 'cd /srv/any && docker-compose';

  it.each(['https', 'http'])('gets a warning with the line that makes --cluster work over %s', async (scheme) => {
    const tls = ['CERT_FILE=/certs/server.pem', 'KEY_FILE=/certs/server-key.pem', 'TRUSTED_CA_FILE=/certs/ca.pem'];
    const settings = ['LISTEN', 'ADVERTISE'].map((kind) => `${kind}_CLIENT_URLS=${scheme}://0.0.0.0:2379`);
    const variables = ['DATA_DIR=/data', ...settings, ...(scheme === 'https' ? tls : [])];
    const file = `services:
  store:
    image: ${IMAGE}
    ports: ["127.0.0.1:12379:2379"]
    volumes: [".:/certs", "./data:/data"]
    environment:
${variables.map((each) => `      - ETCD_${each}\n`).join('')}`;
    await host.sh(formatStart({ name: 'any', file, check: '', setup: createCertificates('DNS:store,DNS:localhost') }));
    const files = scheme === 'https' ? '--cacert /c/ca.pem --cert /c/server.pem --key /c/server-key.pem' : '';
    const etcdctl = (network: string) =>
      `docker run --rm --network ${network} -v /srv/any:/c ${IMAGE} etcdctl --endpoints=${scheme}://store:2379 ${files}`;
    await waitUntilWorking(`${etcdctl('any_default')} endpoint health`);

    const networks = ['any_default', ...(scheme === 'https' ? ['container:any-store-1'] : [])];
    const errors: string[] = [];
    for (const network of networks) {
      const failure = await host.exec(`${etcdctl(network)} defrag --cluster 2>&1`);
      expect(failure.code).not.toBe(0);
      errors.push(failure.stdout);
      const answer = await diagnose(['--explain', '-'], failure.stdout);
      expect(answer.ids).toEqual(['advertised-client-url-wrong']);
      expect(JSON.stringify(answer.findings[0]?.fix)).not.toContain('://0.0.0.0');
    }

    const command = `sudo /opt/etcd/etcdctl --endpoints=${scheme}://localhost:12379 ${files.replaceAll('/c/', '/srv/any/')}`;
    expect((await diagnose([...login(), '--client', '-'], `${command} endpoint health`)).ids).toEqual([]);
    expect((await host.exec(`${command} endpoint health --cluster`)).code).not.toBe(0);
    const ofCluster = await diagnose([...login(), '--client', '-'], `${command} endpoint health --cluster`);
    expect(ofCluster.ids).toEqual(['advertised-client-url-wrong']);
    if (scheme === 'https') {
      const scenario = { error: errors[1] ?? '', host, account: 'pi', works: async () => false } as const;
      const { transcript } = await followAnswer(lab.controller, scenario);
      expect(transcript).toMatch(/✗ [^\n]*advertises.*ETCD_ADVERTISE_CLIENT_URLS=https:\/\/store:2379/s);
    }

    const { ids, warnings = [] } = await diagnose(login());
    expect(ids).toEqual([]);
    const [, path, line, text] = /(\/srv\/\S+), change line (\d+) to "(.+?)"/.exec(warnings.join('\n')) ?? [];
    expect(text).toContain(`${scheme}://store:2379`);
    await host.sh(`sed -i '${line}s|- .*|${text}|' ${path} && ${compose} up -d`);
    for (const network of networks) await waitUntilWorking(`${etcdctl(network)} defrag --cluster`);
  });
});

describe('a container whose settings decide what an address does', () => {
  afterEach(() => host.sh('docker rm -f store'));
  const start = (options: string, flags: string) =>
    host.sh(
      `docker rm -f store; docker network create app; docker run -d --name store --network app -v data:/data ${options} ${IMAGE} etcd --data-dir=/data ${flags}`,
    );
  const listen = (url: string, advertised = url) => `--listen-client-urls=${url} --advertise-client-urls=${advertised}`;
  const OPEN = listen('http://0.0.0.0:2379', 'http://store:2379');
  const HEALTH = 'docker exec store etcdctl endpoint health';

  it.each([
    ['port-not-published', '', OPEN, '-p 2379:2379'],
    ['listens-elsewhere', '-p 2379:2379', listen('http://127.0.0.1:2379'), 'http://0.0.0.0:2379'],
    ['listens-elsewhere', '-p 2379:2379 -p 2382:2382', `${OPEN} --listen-client-http-urls=http://0.0.0.0:2382`, '2382'],
  ])('explains a failing curl as %s: %s %s', async (id, options, flags, advice) => {
    await start(options, flags);
    await waitUntilWorking(HEALTH);
    const curl = `curl -fsS -m 5 http://${host.address}:2379/health`;
    expect((await host.exec(curl)).code).not.toBe(0);
    const { ids, findings } = await diagnose([...login(), '--client', '-'], curl);
    expect(ids).toEqual([id]);
    expect(findings[0]?.fix.words.join(' ')).toContain(advice);
    if (advice !== '2382') await start('-p 2379:2379', OPEN);
    await waitUntilWorking(advice === '2382' ? curl.replace('2379', advice) : curl);
  });

  it.each([
    ['a name that it lacks', listen('http://0.0.0.0:2379', 'http://etcd:2379'), HEALTH],
    [
      'automatic TLS',
      `${listen('https://0.0.0.0:2379', 'https://store:2379')} --auto-tls --peer-auto-tls`,
      `${HEALTH} --endpoints=https://store:2379 --insecure-skip-tls-verify`,
    ],
    ['passwords', OPEN, 'docker exec store etcdctl user add root:sesame && docker exec store etcdctl auth enable'],
  ])('gets no finding while it works with %s', async (_name, flags, command) => {
    await start('-p 2379', flags);
    await waitUntilWorking(command);
    expect(await diagnose(login())).toMatchObject({ ids: [], code: 0 });
  });
});

describe('a member that does not trust the CA of its own certificate', () => {
  it('gets the steps that make JSON requests work', async () => {
    const url = `https://${host.address}:2379`;
    await host.sh(`set -e
mkdir -p /etc/etcd/clients && cd /etc/etcd
${createCertificates(`IP:${host.address},IP:127.0.0.1`)}
cd clients
${createCertificates('DNS:client').replace('compose-ca', 'client-ca')}
cat >/etc/systemd/system/etcd.service <<END
[Service]
Type=notify
ExecStart=/opt/etcd/etcd --data-dir=/var/lib/etcd --listen-client-urls=${url} --advertise-client-urls=${url} \\
  --cert-file=/etc/etcd/server.pem --key-file=/etc/etcd/server-key.pem \\
  --client-cert-auth --trusted-ca-file=/etc/etcd/clients/ca.pem
END
systemctl daemon-reload && systemctl start etcd`);
    const files =
      '--cacert /etc/etcd/ca.pem --cert /etc/etcd/clients/server.pem --key /etc/etcd/clients/server-key.pem';
    const curl = `curl -fsS -m 5 ${files} ${url}/v3/kv/range -d '{"key":"Zm9v"}'`;
    await waitUntilWorking(`/opt/etcd/etcdctl ${files} --endpoints ${url} endpoint health`);
    expect((await host.exec(curl)).code).not.toBe(0);

    const log = await host.sh('journalctl -u etcd --no-pager | grep -E "rejected|grpc" | tail -n 6');
    expect((await diagnose(['--explain', '-'], log)).ids[0]).toBe('gateway-not-trusted');
    const ofClient = await diagnose([...login(), '--client', '-'], `sudo ${curl}`);
    expect(ofClient.ids).toEqual(['gateway-not-trusted']);
    const { ids, findings } = await diagnose(login());
    expect(ids).toEqual(['gateway-not-trusted']);
    await host.sh(['set -e', ...(findings[0]?.fix.commands ?? [])].join('\n'));
    await waitUntilWorking(curl);
    expect((await diagnose(login())).ids).toEqual([]);
  });
});
