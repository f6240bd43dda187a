/** Confirming a plan in plain-text mode. */
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { createPlainInteraction } from '../../src/frontends/plain/interaction.ts';
import { fakePlan } from '../terminal/fixtures/services.ts';

async function answerPlan(typed: string, changed = false): Promise<{ answer: boolean; text: string }> {
  const stdin = new PassThrough();
  const stderr = new PassThrough();
  let text = '';
  stderr.on('data', (chunk: Buffer) => {
    text += chunk.toString('utf8');
  });
  const interaction = createPlainInteraction({
    stdin: stdin as unknown as NodeJS.ReadStream,
    stderr: stderr as unknown as NodeJS.WriteStream,
    signal: new AbortController().signal,
    environment: {},
    interactive: false,
  });
  stdin.push(typed);
  return { answer: await interaction.acceptPlan(fakePlan(), changed), text };
}

test.each([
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

test('the answer "d" shows commands and file changes without private keys, then asks again', async () => {
  const { text } = await answerPlan('d\ny\n');
  for (const words of ['$ systemctl start etcd', '-ETCD_NAME="default"', '+ETCD_NAME="pi2"', 'private key, not shown'])
    expect(text).toContain(words);
  expect(text.match(/Apply this plan\?/g)).toHaveLength(2);
});

test('the plan prompt reports that the hosts have changed since the previous plan', async () => {
  expect((await answerPlan('y\n', true)).text).toContain('The hosts have changed.');
});

test('the plan prompt names its answers after a wrong one, and takes a capital D', async () => {
  const question = 'Apply this plan? d shows every change first. [y/N] ';
  const { text } = await answerPlan('what?\nD\nn\n');
  expect(text.split('\n').slice(0, 4)).toEqual([question, 'Type y, n or d.', `${question}D`, '']);
});
