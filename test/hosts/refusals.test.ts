/** What is said of hosts that let nobody in, or make nobody root. After a change: npx vitest run test/hosts/refusals.test.ts -u */
import { expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { createSudoError, findSudoRefusal, parsePrivilege } from '../../src/hosts/privilege.ts';
import { type ConnectStage, createConnectError, createLostError } from '../../src/hosts/ssh-errors.ts';
import { targetOf } from './target.ts';

const TARGET = targetOf('pi1.lan', 2222);

const write = (title: string, { message, why, next }: WizardError): string =>
  [`=== ${title}`, message, `  ${why}`, ...next.map((each) => `  > ${each}`), ''].join('\n');

const CONNECTIONS: readonly [stage: ConnectStage, message: string, code?: string, bastion?: string][] = [
  ['dialling', 'connect ECONNREFUSED', 'ECONNREFUSED'],
  ['dialling', 'connect ETIMEDOUT', 'ETIMEDOUT'],
  ['greeting', 'no response', 'ETIMEDOUT'],
  ['handshake', 'no response', 'ETIMEDOUT'],
  ['login', 'no response', 'ETIMEDOUT'],
  ['dialling', 'connect EHOSTUNREACH', 'EHOSTUNREACH'],
  ['dialling', 'getaddrinfo ENOTFOUND pi1.lan', 'ENOTFOUND'],
  ['dialling', 'getaddrinfo ENOTFOUND pi1.lan', 'ENOTFOUND', 'jump.lan'],
  ['greeting', 'Not allowed at this time'],
  ['greeting', 'Exceeded MaxStartups'],
  ['greeting', 'Connection lost before handshake'],
  ['greeting', 'Invalid identification string'],
  ['handshake', 'Bad packet length 1349676916'],
  ['handshake', 'Handshake failed: no matching key exchange algorithm'],
  ['login', 'Keepalive timeout'],
  ['login', 'read ECONNRESET', 'ECONNRESET'],
  ['login', 'Connection lost before handshake'],
];

it.runIf(process.platform === 'linux')('connections that fail are explained as in the file', async () => {
  const texts = CONNECTIONS.map(([stage, message, code, bastion]) =>
    write(
      [stage, message, bastion].filter(Boolean).join(', '),
      createConnectError(TARGET, stage, Object.assign(new Error(message), code === undefined ? {} : { code }), bastion),
    ),
  );
  const lost = [undefined, 'Keepalive timeout', 'read ECONNRESET'].map((detail) =>
    write(`lost, ${detail}`, createLostError(TARGET, 'facts', detail)),
  );
  await expect([...texts, ...lost].join('\n')).toMatchFileSnapshot('refused-connections.txt');
});

const ACCOUNT = { host: 'pi1', user: 'pat', testCommand: 'ssh -t pat@pi1 sudo true' };
const SUDO = [
  'pat is not in the sudoers file.',
  'sudo: sorry, you must have a tty to run sudo',
  'sudo: unable to resolve host',
  '',
];

it('refusals of root’s privileges are explained as in the file', async () => {
  const probes = [
    'root',
    'sudo',
    'doas',
    'sudo-password sudo: a password is required',
    'sudo-password',
    'sudo-password pat is not allowed to run sudo',
    'doas-password doas: Operation not permitted',
    'doas-password',
    'none apt',
    'none dnf',
    'none apk',
  ].map((answer) => `etcd-wizard-privilege: ${answer}`);
  const texts = [...probes, 'This account is not available.', ''].map((output) => {
    try {
      return `=== ${output}\n${parsePrivilege(`Welcome!\n${output}`, ACCOUNT)}\n`;
    } catch (error) {
      if (!(error instanceof WizardError)) throw error;
      return write(output, error);
    }
  });
  const errors = SUDO.map((output) => write(`sudo says: ${output}`, createSudoError(ACCOUNT, output)));
  await expect([...texts, ...errors].join('\n')).toMatchFileSnapshot('refused-privileges.txt');
});

it.each([
  ['sudo: a password is required', true],
  ['etcd: sudo: a password is required', false],
  ['sudo: etcdctl: command not found', false],
  ['warning\nsudo: sorry, you are not allowed to set the following environment variables: A', true],
])('knows %j as a refusal of sudo: %s', (stderr, expected) => {
  expect(findSudoRefusal(stderr) !== undefined).toBe(expected);
});
