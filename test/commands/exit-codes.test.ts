/** Work that was asked for and not done never exits with 0, and other work does not fail a command. On fake hosts. */
import { it } from 'vitest';
import { OTHER, setUpCluster } from '../features/handoff/connected-cluster.ts';
import { START } from '../support/fake-cluster.ts';
import { type CommandOptions, replying } from '../support/home.ts';
import { variant, variants } from '../support/variants.ts';

const { cluster, connect } = setUpCluster();
const { hosts, etcd } = cluster;

const turnOff = (name: keyof typeof hosts) => () => {
  hosts[name].refusesLogins = true;
};
async function loseClientHost(): Promise<void> {
  await connect(OTHER);
  hosts.pi4.refusesLogins = true;
}
async function missClient(): Promise<void> {
  await loseClientHost();
  await cluster.run(['certs', 'renew', 'lab', '--all', '--yes']);
}
async function loseQuorum(): Promise<void> {
  for (const name of ['pi2', 'pi3'] as const) await etcd.halt(name);
  for (const host of Object.values(hosts)) host.answer = () => ({ code: 71, stdout: 'missing etcdctl\n' });
}
const wantAlerts = () => cluster.edit(/^etcd:/m, 'notify: { to: webhook }\netcd:');
async function failNextRestart(): Promise<void> {
  await cluster.edit(/^etcd:\n/m, 'etcd:\n  extraArgs: { log-level: warn }\n');
  cluster.failures.set('pi1', START);
}
async function breakOffTheft(): Promise<void> {
  cluster.failures.set('pi1', START);
  await cluster.expectRun('certs rotate-ca lab --stolen', 4, [], replying('kit', 'y'));
}
const reportFolder = (line: string) => () => {
  const { answer } = hosts.pi2;
  hosts.pi2.answer = (request) => (request.script.includes('is_gone') ? { stdout: line } : answer(request));
};
const nothing = () => undefined;
const piping = (...lines: string[]): CommandOptions => ({ input: `${lines.join('\n')}\n` });
const [APPLY, HEALTH] = ['Apply settings', 'Health'];

it.each<[situation: string, line: string, code: number, arrange: () => unknown, options?: CommandOptions]>([
  ['a snapshot without quorum', 'snapshot save lab', 4, loseQuorum],
  ['a renewal that skips a member', 'certs renew lab --all --yes', 4, turnOff('pi3')],
  ['a renewal that misses a client', 'certs renew lab --all --yes', 4, loseClientHost],
  ...variants(['a timer’s renewal that still misses it', 'certs renew lab --due', 4, missClient]),
  ...variants(['a replay that still misses it', 'replay lab --yes', 4, missClient]),
  ...variants(['a restart while that client is outdated', 'restart lab --yes', 0, missClient]),
  ...variants(['a replay while an up-to-date client is off', 'replay lab --yes', 0, loseClientHost]),
  ...variants(['a new CA that misses a client', 'certs rotate-ca lab --yes', 4, loseClientHost]),
  ...variants([
    'connecting a client again that is off',
    `handoff k3s lab --hosts ${OTHER} --no-check --yes`,
    4,
    loseClientHost,
  ]),
  ...variants(['disconnecting a client that is off', 'handoff k3s lab --disconnect --yes', 4, loseClientHost]),
  ...variants(['a theft that is resumed after its questions', 'certs rotate-ca lab --yes', 0, breakOffTheft]),
  ['a replay that lacks the token for alerts', 'replay lab --yes', 4, wantAlerts],
  ...variants(['a renewal beside those alerts', 'certs renew lab --all --yes', 0, wantAlerts]),
  ['an uninstall that misses a host', 'uninstall lab --confirm lab --yes', 4, turnOff('pi3')],
  ['a theft whose SSH key or member stays', 'certs rotate-ca lab --stolen --yes', 4, nothing],
  ...variants(['the theft of only a kit', 'certs rotate-ca lab --stolen', 0, nothing, replying('kit', 'y')]),
  ['a failed replay in the menu', '--plain --yes', 4, failNextRestart, piping('lab', APPLY)],
  ...variants(['other work after it', '--plain --yes', 4, failNextRestart, piping('lab', APPLY, HEALTH)]),
  ...variants(['a second replay that completes it', '--plain --yes', 0, failNextRestart, piping('lab', APPLY, APPLY)]),
  ['a full disk', 'health lab --once', 3, reportFolder('free 0 4096 500 900 /data\n')],
  ['a disk without inodes', 'health lab --once', 3, reportFolder('free 99999 4096 0 900 /data\n')],
  ['a disk that counts no inodes', 'health lab --once', 0, reportFolder('free 99999 4096 0 0 /data\n')],
  ['a deleted data directory', 'health lab --once', 3, reportFolder('deleted /data\n')],
  ['health without a login', 'health lab --once', 0, turnOff('pi2')],
  ['a refused login', 'doctor lab', 6, turnOff('pi2')],
])('%s: "%s" exits with %i', async (_situation, line, code, arrange, options) => {
  await arrange();
  await cluster.expectRun(line, code, [], options);
});

variant('names what is missing in the JSON', async () => {
  await loseClientHost();
  await cluster.expectRun('certs renew lab --all --yes --json', 4, '"undone":["client-outdated"]');
});
