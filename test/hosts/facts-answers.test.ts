/** What becomes of a host's answers to the script of facts. After a change: npx vitest run test/hosts/facts-answers.test.ts -u */
import { expect, it } from 'vitest';
import type { FactQuestions } from '../../src/base/facts.ts';
import { inspectHost } from '../../src/hosts/facts.ts';
import { parseFactReport } from '../../src/hosts/facts-lines.ts';
import type { Transport } from '../../src/hosts/transport.ts';
import { fakeTransport } from '../support/fake-transport.ts';

const clock = (aheadMs: number) => `@etcd-wizard-clock ${Date.now() + aheadMs}000000`;
const look = (privilege: string, id: string) => `@etcd-wizard-look ${privilege} ${id}`;
const USER = 'uid=1000(pat) gid=1000(pat)';
const facts = (hostname: string, end = 'end\t') => `@etcd-wizard-facts\nhostname\t${hostname}\ninit\topenrc\n${end}\n`;

interface Case {
  title: string;
  /** Output of the first call, and of one with a password. */
  answers: [first: string, second?: string];
  privilege?: Transport['privilege'];
  kind?: Transport['kind'];
  code?: number | null;
}

const CASES: Case[] = [
  { title: 'root', answers: [`${look('root', 'uid=0(root) gid=0(root)')}\n${facts('pi1')}`] },
  { title: 'sudo after a banner', answers: [`Welcome\tto pi1\n${look('sudo', USER)}\n${facts('pi1')}`] },
  { title: 'a user without a name', answers: [`${look('doas', 'uid=1000 gid=5')}\n${facts('pi1')}`] },
  { title: 'a second attempt', answers: [`${look('sudo', USER)}\n${look('doas', USER)}\n${facts('pi1')}`] },
  { title: 'a password', answers: [`${look('sudo-password', USER)}\n${facts('few')}`, facts('all')] },
  { title: 'a password here', kind: 'local', answers: [`${look('sudo-password', USER)}\n${facts('few')}`] },
  { title: 'a refused password', answers: [`${look('sudo-password', USER)}\n${facts('few')}`, ''] },
  { title: 'half an answer as root', answers: [`${look('sudo-password', USER)}\n${facts('few')}`, facts('all', '')] },
  { title: 'no privilege wanted', privilege: 'none', answers: [`${look('none', USER)}\n${facts('pi1')}`] },
  {
    title: 'no privilege wanted, but root',
    privilege: 'none',
    answers: [`${look('root', 'uid=0(root)')}\n${facts('pi1')}`],
  },
  { title: 'an unknown privilege', answers: [`${look('su', USER)}\n${facts('pi1')}`] },
  { title: 'half an answer', answers: [`${look('root', 'uid=0(root)')}\n${facts('pi1', '')}`], code: 1 },
  { title: 'facts of nobody', answers: [facts('pi1')], code: null },
];

it('each answer is taken as in the file', async () => {
  const texts: string[] = [];
  for (const { title, answers, privilege = 'sudo', kind = 'ssh', code = 42 } of CASES) {
    const asked: string[] = [];
    const host = fakeTransport('pi1', (_script, { args, input, privileged, onLine }) => {
      const text = String(input);
      asked.push(
        `  asked${privileged ? ' as root' : ''}: ${args?.[0] ?? ''} ${JSON.stringify(text.slice(text.lastIndexOf('files')))}`,
      );
      for (const line of ['', clock(0), clock(0)]) onLine?.(line, 'stdout');
      const stdout = !privileged ? `\n${clock(60_000)}\n${answers[0]}` : answers[1];
      return { code: code as number, stdout, stderr: 'one\n\nsorry\n' };
    });
    Object.assign(host, { privilege, kind });
    const result = await inspectHost(
      host,
      { files: ['/a', '/a', '/k'], secrets: ['/k'], publicKeys: true },
      { onBegun: () => asked.push('  it answers') },
    ).then(
      ({ facts: found, records }) => [
        `  ${found.user} (${found.uid}), ${found.privilege}, ${found.hostname}, ${records.length} records`,
        `  transport: ${host.privilege}, ${host.init}; clock: ${Math.round(found.clock.skewMs / 1000)} s ahead, exact to ${found.clock.errorMs < 500 ? 'half a second' : found.clock.errorMs}`,
      ],
      (error) => [`  ${error.code}: ${error.message}`, `  ${error.why}`, ...error.next, ...(error.evidence ?? [])],
    );
    texts.push([`=== ${title}`, ...asked, ...result, ''].join('\n'));
  }
  await expect(texts.join('\n').replace(/clock \d+/g, 'clock NOW')).toMatchFileSnapshot('facts-answers.txt');
});

it.each<[Partial<FactQuestions>, string]>([
  [{ files: ['etc/a'] }, 'Cannot query "etc/a" (files)'],
  [{ secrets: ['/etc/a\nb'] }, 'Cannot query "/etc/a\\nb" (secrets)'],
  [{ names: ['-x'] }, 'Cannot query "-x" (names)'],
  [{ services: ['etcd', 'a b'] }, 'Cannot query "a b" (services)'],
])('refuses the question %j', async (questions, message) => {
  const host = fakeTransport('pi1', () => expect.unreachable());
  await expect(inspectHost(host, questions)).rejects.toMatchObject({ code: 'bad-input', message });
});

it('finds the last report in a noisy answer', () => {
  const text = `x\ty\n@etcd-wizard-facts\na\t1\n@etcd-wizard-facts\nb\t1\t2\n${Buffer.from('more').toString('base64')}\nNo base64!\nend\t`;
  expect(parseFactReport(text)).toEqual({
    records: [
      { key: 'b', fields: ['1', '2'], data: Buffer.from('more') },
      { key: 'end', fields: [''], data: Buffer.alloc(0) },
    ],
    complete: true,
  });
});
