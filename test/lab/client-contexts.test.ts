/** One client with one fault, the wrong CA file, in each way of running it. The real etcdctl judges the result. */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { quote } from '../../src/base/quote.ts';
import { waitFor } from '../setup/process.ts';
import { IMAGE, startDocker } from './docker.ts';
import { followAnswer } from './follow-answer.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import type { Scenario } from './scenario.ts';

const FOLDER = '/srv/app/tls';
const SCRIPT = '/usr/local/bin/job.sh';
const COMPOSE_FILE = '/srv/app/docker-compose.yml';

/** Only the account "app" and root can read the client's key. The CA's key is at hand, so a needless key could be issued. */
const CREATE_FILES = `set -e
useradd -r -u 990 app; mkdir -p ${FOLDER} /srv/etcd; cd /srv/etcd
key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
openssl req -x509 $key -keyout ca-key.pem -out ca.pem -subj /CN=lab-ca -days 900
openssl req -x509 $key -keyout /dev/null -out ${FOLDER}/old-ca.pem -subj /CN=old-ca -days 900
sign() {
  openssl req $key -keyout $1-key.pem -out $1.csr -subj /CN=$1
  printf "$2" >ext; openssl x509 -req -in $1.csr -CA ca.pem -CAkey ca-key.pem -days 800 -extfile ext -out $1.pem
}
sign server 'subjectAltName=DNS:etcd,IP:127.0.0.1\\nextendedKeyUsage=serverAuth,clientAuth\\n'
sign app 'extendedKeyUsage=clientAuth\\n'
cp ca.pem ${FOLDER}; mv app.pem app-key.pem app.csr ${FOLDER}; chown app ${FOLDER}/app-key.pem`;

const ETCD_SERVICE = `services:
  etcd:
    image: ${IMAGE}
    command: etcd --data-dir=/data --listen-client-urls=https://0.0.0.0:2379 --advertise-client-urls=https://etcd:2379
      --cert-file=/tls/server.pem --key-file=/tls/server-key.pem --trusted-ca-file=/tls/ca.pem --client-cert-auth
    ports: ["2379:2379"]
    volumes: ["/srv/etcd:/tls"]
`;

function formatList({ ca = 'old-ca.pem', folder = '', server = '127.0.0.1' } = {}): string {
  const files = `--cacert=${folder}${ca} --cert=${folder}app.pem --key=${folder}app-key.pem`;
  return `etcdctl --endpoints=https://${server}:2379 ${files} --command-timeout=3s member list`;
}

let lab: Lab;
let host: Host;

beforeAll(async () => {
  lab = await Lab.start({ hosts: 1, release: 'trixie', etcd: '3.5', docker: true, changesAddresses: true });
  host = lab.host(0);
  await host.sh('cp /usr/local/bin/etcdctl /usr/bin');
  await startDocker(host);
  await host.sh(CREATE_FILES);
  await host.write(COMPOSE_FILE, ETCD_SERVICE);
  await host.sh('cd /srv/app && docker-compose up -d');
  await waitFor(
    'etcd',
    async () => isServed(await run(`cd ${FOLDER} && ${formatList({ ca: 'ca.pem' })}`)),
    60_000,
    500,
  );
}, 600_000);
beforeEach(() =>
  host.exec('pkill -u app; rm -rf /etc/systemd/system/job.service /etc/etcd-clients; systemctl daemon-reload'),
);
afterAll(() => lab?.stop());

const run = async (script: string) => (await host.exec(`exec 2>&1; ${script}`)).stdout.trim();
const isServed = (output: string): boolean => output.includes(', started, ');

type Failing = Pick<Scenario, 'error' | 'client' | 'works'>;

/** @param prompt what the user pastes before the command */
async function typeCommand(account: string, prompt: string, line: string): Promise<Failing> {
  const type = (typed = line) => run(`cd ${FOLDER} && su ${account} -c ${quote(typed)}`);
  return {
    error: `${prompt}${line}\n${await type()}`,
    client: { name: 'etcdctl', line, account, folder: FOLDER },
    works: async (edited) => isServed(await type(edited)),
  };
}

/** @param start runs the program once more, and prints its output */
async function startProgram(file: string, start: string): Promise<Failing> {
  return { error: await run(start), client: { name: 'etcdctl', file }, works: async () => isServed(await run(start)) };
}

const CONTEXTS: Record<string, () => Promise<Failing>> = {
  'root’s shell, with a signing request as the CA file': () =>
    typeCommand('root', `root@pi1:${FOLDER}# `, formatList({ ca: 'app.csr' })),
  'a shell whose prompt was not pasted': () => typeCommand('root', '', formatList()),
  sudo: () => typeCommand('pi', `pi@pi1:${FOLDER}$ `, `sudo ${formatList()}`),
  async 'a unit with its own account'() {
    await host.write(SCRIPT, `#!/bin/sh\n${formatList()}\n`, { mode: 0o755 });
    const unit = ['[Service]', 'Type=oneshot', 'User=app', `WorkingDirectory=${FOLDER}`, `ExecStart=${SCRIPT}`];
    await host.write('/etc/systemd/system/job.service', [...unit, 'StandardOutput=truncate:/run/job.log\n'].join('\n'));
    await host.sh('systemctl daemon-reload');
    return startProgram(SCRIPT, 'systemctl start job 2>/dev/null; cat /run/job.log');
  },
  async 'a process started by hand'() {
    await host.write(SCRIPT, `#!/bin/sh\n${formatList()}\necho finished\nsleep 900\n`, { mode: 0o755 });
    const start = `pkill -u app; cd ${FOLDER}; setsid setpriv --reuid=app ${SCRIPT} >/run/job.log 2>&1 </dev/null &
      sleep 1; until grep -q finished /run/job.log; do sleep 1; done; cat /run/job.log`;
    return startProgram(SCRIPT, start);
  },
  'docker run': () => {
    const options = `--rm --network app_default -v ${FOLDER}:/tls ${IMAGE}`;
    return typeCommand(
      'root',
      `root@pi1:${FOLDER}# `,
      `docker run ${options} ${formatList({ folder: '/tls/', server: 'etcd' })}`,
    );
  },
  async 'a Compose service that dials another by name'() {
    const command = formatList({ folder: '/tls/', server: 'etcd' });
    const service = `  job:\n    image: ${IMAGE}\n    user: "990"\n    command: ${command}\n    volumes: ["./tls:/tls"]\n`;
    await host.write(COMPOSE_FILE, ETCD_SERVICE + service);
    return startProgram(COMPOSE_FILE, 'cd /srv/app && docker-compose run --rm -T job');
  },
};

describe('a client that trusts the wrong CA file', { timeout: 600_000 }, () => {
  it.each(Object.keys(CONTEXTS))('gets the right one and no new file in %s', async (name) => {
    const failing = await (CONTEXTS[name] as () => Promise<Failing>)();
    expect(failing.error).toMatch(/x509|asn1/);
    const before = await host.tree(FOLDER);
    const { obstacle, commands, transcript } = await followAnswer(lab.controller, { ...failing, host, account: 'pi' });

    expect([obstacle, commands.length], transcript).toEqual([undefined, 1]);
    expect(await host.tree(FOLDER), transcript).toBe(before);
    expect(await run('ls -d /etc/etcd-clients /home/pi/etcd-clients 2>/dev/null'), transcript).toBe('');
  });
});
