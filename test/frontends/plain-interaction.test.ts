/** The questions of a run in plain-text mode, and editing at a terminal. */

import { describe, expect, it } from 'vitest';
import { createPlainInteraction } from '../../src/frontends/plain/interaction.ts';
import { createPrompter } from '../../src/frontends/plain/prompter.ts';
import { createInteraction } from '../../src/frontends/run.ts';
import type { Interaction } from '../../src/plan/interaction.ts';
import { fakeTerminal } from '../terminal/fake-terminal.ts';
import { fakePlan } from '../terminal/fixtures/services.ts';

function open(TERM: string) {
  const terminal = fakeTerminal();
  const stop = new AbortController();
  const { stdin, stdout: stderr } = terminal;
  const io = { stdin, stderr, signal: stop.signal, environment: { TERM }, interactive: true };
  return { ...terminal, io, stop, prompter: createPrompter(io) };
}

describe('a terminal that moves its cursor', () => {
  it('offers rejected text for editing', async () => {
    const { prompter, answer } = open('xterm');
    const typed = prompter.text('host> ', '10.0.11.1x');
    await answer('host> 10.0.11.1x', '\x7f2 \r');
    expect(await typed).toBe('10.0.11.12');
  });

  it('answers the next prompts with the lines of a paste, and keeps its unfinished line for editing', async () => {
    const { prompter, stdin, answer } = open('xterm');
    stdin.push('one\rn\rthr');
    expect([await prompter.text('> '), await prompter.confirm('Sure?', true)]).toEqual(['one', false]);
    const typed = prompter.text('next> ', 'rejected');
    await answer('next> thr', 'ee\r');
    expect([await typed, prompter.takePasted()]).toEqual(['three', ['']]);
  });

  it('does not trust a changed host key because of a line in a paste', async () => {
    const { prompter, io, stdin, answer } = open('xterm');
    stdin.push('one\rtwo\rtrust\r');
    await prompter.text('> ');
    const key = { host: 'pi1', address: '10.0.11.1', type: 'ssh-ed25519', fingerprint: 'SHA256:new' };
    const old = { fingerprint: 'SHA256:old', place: 'known_hosts:1' };
    const trusted = createPlainInteraction(io).replaceHostKey?.({ ...key, old, removals: [] });
    await answer('leave blank to cancel:', 'y\rtrust\r');
    await answer('leave blank to cancel:', '\r');
    expect(await trusted).toBe(false);
  });

  it('hands the rest of a paste over once', async () => {
    const { prompter, stdin } = open('xterm');
    stdin.push('one\rtwo\rthr');
    await prompter.text('> ');
    expect([prompter.takePasted(), prompter.takePasted()]).toEqual([['two', 'thr'], ['']]);
  });

  it.each([
    [true, '\r', true],
    [false, '\r', false],
    [false, 'y\r', true],
  ])('confirms with default %s and keys %j', async (byDefault, keys, expected) => {
    const { prompter, answer } = open('xterm');
    const agreed = prompter.confirm('Sure?', byDefault);
    await answer(`Sure? (${byDefault ? 'Y/n' : 'y/N'})`, keys);
    expect(await agreed).toBe(expected);
  });

  it('shows neither a secret nor its length', async () => {
    const { prompter, answer, take } = open('xterm');
    const typed = prompter.secret('Password:');
    await answer('Password:', 'zq7-zq7\r');
    expect(await typed).toBe('zq7-zq7');
    expect(take()).not.toMatch(/zq7|\*/);
  });

  it.each(['text', 'secret', 'confirm'] as const)('is interrupted at %s by Ctrl-C and by a signal', async (kind) => {
    const { prompter, answer, stop } = open('xterm');
    const ask = () => expect(prompter[kind]('Well?', '' as never)).rejects.toMatchObject({ code: 'interrupted' });
    await Promise.all([ask(), answer('Well?', '\x03')]);
    await Promise.all([ask(), answer('Well?', '').then(() => stop.abort())]);
  });

  it('takes Ctrl-D for the end of the input', async () => {
    const { prompter, stdin } = open('xterm');
    stdin.push('\x04');
    await expect(prompter.text('> ')).rejects.toMatchObject({ code: 'no-terminal' });
  });
});

describe('the questions of a run', () => {
  const secret = { id: 'pi1', kind: 'sudo-password', prompt: 'Password of pi: ', retry: false } as const;
  const key = { host: 'pi1', address: '10.0.11.1', fingerprint: 'SHA256:abc' };
  const changed = (person: Interaction, host: string) =>
    person.replaceHostKey?.({
      ...key,
      host,
      type: 'ssh-ed25519',
      old: { fingerprint: 'SHA256:xyz', place: 'known_hosts:1' },
      removals: [{ command: `ssh-keygen -R ${host}`, isOwn: false }],
    });
  const vault = { address: 'https://vault.example', what: 'your token' };
  const CASES: [ask: (person: Interaction) => Promise<unknown>, ...typed: string[]][] = [
    [(person) => person.typeName('lab', 'Its data will be replaced.'), 'Lab', 'lab'],
    [(person) => person.typeName('lab', 'Its data will be replaced.'), ''],
    [(person) => person.sendCredentials(vault), ''],
    [(person) => person.sendCredentials({ ...vault, caFile: '/etc/vault.pem' }), 'maybe', 'y'],
    [(person) => person.acceptHostKey({ ...key, type: 'ssh-ed25519' }), ''],
    [(person) => person.acceptHostKey({ ...key, type: 'ssh-rsa' }), 'y'],
    [(person) => Promise.all([changed(person, 'pi2'), changed(person, 'pi1')]), 'trust'],
    [(person) => person.secret({ ...secret, kind: 'ca-passphrase' }), ''],
    [(person) => person.secret({ ...secret, mayBeEmpty: true }), ''],
    [(person) => person.secret({ ...secret, retry: true }), 'zq8-zq8'],
  ];

  it('are answered by what is typed', async () => {
    const shown: string[] = [];
    for (const [ask, ...typed] of CASES) {
      const { io, stdin, take } = open('dumb');
      stdin.push(`${typed.join('\n')}\n`);
      const flags = { plain: false, json: false, yes: false, color: false, verbose: false };
      const result = await ask(createInteraction({ ...io, flags, secrets: {} }));
      shown.push(`${take()}\n${JSON.stringify(typed)} gives ${JSON.stringify(result)}\n`);
    }
    await expect(shown.join('\n')).toMatchFileSnapshot('plain-terminal.txt');
  });

  it.each([
    ['zq6-zq6', 'zq6-zq6'],
    ['', undefined],
  ])('ask again after an empty password: %j', async (second, expected) => {
    const { io, answer } = open('dumb');
    const typed = createPlainInteraction(io).secret(secret);
    await answer('Password of pi:', '\r');
    await answer('press Enter again to skip this host.', `${second}\r`);
    expect(await typed).toBe(expected);
  });

  it('offer the SSH key once for all hosts', async () => {
    const { io, answer, take } = open('dumb');
    const person = createPlainInteraction(io);
    const login = (host: string) =>
      person.secret({ ...secret, prompt: host, answerKeyOffer: (report) => report?.({ host }) });
    const typed = Promise.all([login('pi1'), login('pi2')]);
    await answer('pi1:', 'zq6-zq6\r');
    await answer('Use an SSH key from now on', '\n');
    await answer('pi2:', 'zq6-zq6\r');
    await typed;
    await expect.poll(take).toContain('Your SSH key is installed on pi2.');
  });

  it('come one at a time, also after one that failed', async () => {
    const { io, answer } = open('dumb');
    const person = createPlainInteraction(io);
    const answers = Promise.allSettled([person.secret(secret), person.secret({ ...secret, prompt: 'Token' })]);
    await answer('Password of pi:', '\x03');
    await answer('Token:', 'zq9-zq9\r');
    expect(await answers).toMatchObject([{ reason: { code: 'interrupted' } }, { value: 'zq9-zq9' }]);
  });
});

async function answerPlan(typed: string, changed = false): Promise<{ answer: boolean; text: string }> {
  const { io, stdin, take } = open('dumb');
  stdin.push(typed);
  return { answer: await createPlainInteraction(io).acceptPlan(fakePlan(), changed), text: take() };
}

it.each([
  ['y\n', true],
  ['Yes\n', true],
  ['\n', false],
  ['n\n', false],
  ['no\n', false],
  ['what?\ny\n', true],
  ['d\nn\n', false],
])('the answer %j accepts the plan: %s', async (typed, answer) => {
  expect((await answerPlan(typed)).answer).toBe(answer);
});

it('the answer "d" shows commands and file changes without private keys, then asks again', async () => {
  const { text } = await answerPlan('d\ny\n');
  for (const words of ['$ systemctl start etcd', '-ETCD_NAME="default"', '+ETCD_NAME="pi2"', 'private key, not shown'])
    expect(text).toContain(words);
  expect(text.match(/Apply this plan\?/g)).toHaveLength(2);
});

it('the plan prompt reports that the hosts have changed since the previous plan', async () => {
  expect((await answerPlan('y\n', true)).text).toContain('The hosts have changed.');
});
