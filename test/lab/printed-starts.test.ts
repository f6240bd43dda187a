/** A printed start keeps a member's acknowledged keys, account and version, under a real Compose and by hand. */
import { appendFile, readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { DEFAULT_ETCD, etcdBinaries } from '../setup/etcd.ts';
import { waitFor } from '../setup/process.ts';
import { REMOVE_ALL } from './compose-projects.ts';
import { IMAGE, startDocker } from './docker.ts';
import { CLIENT_TLS, prepareHost, runInBackground } from './hand-built/single-members.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { listSshCommands, pasteAll } from './paste.ts';

let lab: Lab;
let host: Host;

const FILES = '--cacert /etc/etcd/ca.crt --cert /root/client.crt --key /root/client.key';
const etcdctl = (scheme: string) =>
  `/opt/etcdctl --endpoints ${scheme}://${host.address}:2379 ${scheme === 'https' ? FILES : ''}`;
const listFlags = (scheme: string) =>
  `--name=a --listen-client-urls=${scheme}://0.0.0.0:2379 --advertise-client-urls=https://${host.address}:2379 ${CLIENT_TLS}`;

async function start(options: Parameters<typeof Lab.start>[0]): Promise<void> {
  lab = await Lab.start({ hosts: 1, etcd: '3.5', ...options });
  host = lab.host(0);
  await host.sh('cp /usr/local/bin/etcd /usr/local/bin/etcdctl /opt/');
  await host.write('/opt/newer', await readFile((await etcdBinaries(DEFAULT_ETCD)).etcd), { mode: 0o755 });
}

function waitUntilServing(scheme: string): Promise<unknown> {
  const serves = async () => (await host.exec(`${etcdctl(scheme)} endpoint health`)).code === 0;
  return waitFor('etcd serves', serves, 60_000, 500);
}

/** @returns the keys that etcd has acknowledged */
async function writeKeys(scheme: string): Promise<string> {
  await waitUntilServing(scheme);
  return host.sh(`for n in 1 2 3 4 5; do ${etcdctl(scheme)} put key$n key$n >/dev/null && echo key$n; done`);
}

async function expectKept(keys: string): Promise<void> {
  await waitUntilServing('https');
  expect(await host.sh(`${etcdctl('https')} get key --prefix --print-value-only`)).toBe(keys);
  expect(await host.sh(`${etcdctl('https')} endpoint status`)).toContain(' 3.5.');
}

async function fix(...more: string[]): Promise<string> {
  const { stdout, stderr } = await lab.run(['doctor', '--ssh', `pi@${host.address}`, '--fix', '--yes', ...more]);
  const transcript = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
  if (transcript) await appendFile(transcript, `$ ${expect.getState().currentTestName}\n${stdout || stderr}\n`);
  return stdout;
}

describe('a Compose service that listens on http', { timeout: 300_000 }, () => {
  const inFolder = (script: string) => host.sh(`set -e; cd /srv/kv; ${script}`);
  const edit = (from: string, to: string) => `sed -i 's|${from}|${to}|' compose.yml`;
  const tag = (image: string) => `docker tag ${image} etcd:latest`;

  beforeAll(async () => {
    await start({ release: 'trixie', docker: true, changesAddresses: true });
    await prepareHost(lab);
    await startDocker(host);
    await host.sh(`docker create --name newer ${IMAGE} && docker cp /opt/newer newer:/usr/local/bin/etcd &&
docker commit newer etcd:newer && docker rm newer`);
  }, 600_000);
  afterEach(() => host.sh(`export DATA=/srv/kv; ${REMOVE_ALL}`));
  afterAll(() => lab?.stop());

  async function startService(volume: string): Promise<string> {
    const file = `services:
  etcd:
    image: etcd:latest
    network_mode: host
    command: etcd --data-dir=/data ${listFlags('http')}
    volumes:
      - /etc/etcd:/etc/etcd
      - ${volume}
volumes: { store: {}, other: {} }
`;
    await host.write('/srv/kv/compose.yml', file);
    await inFolder(`${tag(IMAGE)}; DATA=/srv/kv docker-compose up -d`);
    return writeKeys('http');
  }

  it.each([
    [
      'a newer image has its tag',
      '/data',
      tag('etcd:newer'),
      'etcd:latest',
      `docker tag ${IMAGE} etcd:current; ${edit(':latest', ':current')}`,
    ],
    ['its volume was edited', 'store:/data', edit('- store', '- other'), 'kv_other', edit('- other', '- store')],
    ['its folder came from a variable', '$DATA/store:/data', 'true', '/srv/kv/store', 'echo DATA=/srv/kv >.env'],
    ['it got another account', './store:/data', edit('^  etcd:', '&\\n    user: "1234"'), '1234', edit('1234', '0')],
  ])('gets no command while %s, and keeps its keys once that is settled', async (_, volume, change, doubt, settle) => {
    const keys = await startService(volume);
    await inFolder(change);
    const printed = await fix();
    expect(listSshCommands(printed)).toEqual([]);
    expect(printed).toContain(doubt);
    expect(printed).toContain('https://0.0.0.0:2379');

    await inFolder(`${settle}; ${edit('http://', 'https://')}`);
    await pasteAll(lab, await fix());
    await expectKept(keys);
  });
});

describe('a member that is started by hand', { timeout: 300_000 }, () => {
  const install = (program: string) => host.sh(`install /opt/${program} /usr/local/bin/etcd`);
  const stop = () => host.sh('pid=$(pidof etcd) && kill $pid; while pidof etcd; do sleep 0.2; done');
  const findCommand = (printed: string) => /cd \/srv\/kv && (?:.*\\\n)*.*/.exec(printed)?.[0];

  beforeAll(() => start({}), 600_000);
  beforeEach(async () => {
    await prepareHost(lab);
    await host.sh('rm -rf /srv/kv; install -d -o pi /srv/kv; chmod 644 /etc/etcd/server.key');
    await install('etcd');
  });
  afterAll(() => lab?.stop());

  async function startMember(scheme: string): Promise<string> {
    await runInBackground(lab, `cd /srv/kv && etcd ${listFlags(scheme)}`);
    return writeKeys(scheme);
  }

  function expectDoubt(printed: string, doubt: string): void {
    expect(printed).not.toContain('--name=a');
    expect(printed.replaceAll(/\s+/g, ' ')).toContain(doubt);
  }

  async function follow(printed: string, keys: string): Promise<void> {
    await stop();
    await runInBackground(lab, findCommand(printed) ?? expect.fail(printed));
    await expectKept(keys);
    expect(await host.sh('stat -c %U /proc/$(pidof etcd)')).toBe('pi\n');
  }

  it('gets no command while it is stopped, until its folder, account and version are shown', async () => {
    const keys = await startMember('https');
    await stop();
    const paste = async (before: string) => {
      await host.write('/home/pi/start.sh', `${before}etcd ${listFlags('https').replace('ca.crt', 'ca.key')}\n`);
      return fix('--client', '/home/pi/start.sh');
    };
    expectDoubt(await paste(''), 'cd FOLDER');
    expectDoubt(await paste('cd /srv/kv\nsudo '), 'pi to root');
    await install('newer');
    expectDoubt(await paste('cd /srv/kv\n'), 'to 3.6');
    await install('etcd');
    await follow(await paste('cd /srv/kv\n'), keys);
  });

  it('gets no command while it runs, and another version has replaced its program', async () => {
    const keys = await startMember('http');
    await install('newer');
    expectDoubt(await fix(), 'to 3.6');
    await install('etcd');
    await follow(await fix(), keys);
  });
});
