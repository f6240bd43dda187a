/**
 * Single questions of the wizard with given results of their checks, key by key. After a change:
 * npx vitest run test/components/wizard-questions.test.tsx -u
 */
import { type ReactNode, useReducer, useState } from 'react';
import { expect, test, vi } from 'vitest';
import { line } from '../../components/lines.ts';
import { CheckQuestion } from '../../components/screens/wizard/check.tsx';
import type { CaCheck } from '../../components/screens/wizard/check-state.ts';
import { renderCheck, renderSanTable } from '../../components/screens/wizard/common.ts';
import { type HostsProps, HostsQuestion } from '../../components/screens/wizard/hosts.tsx';
import { NamesQuestion } from '../../components/screens/wizard/names.tsx';
import type { ProbeState } from '../../components/screens/wizard/probes.ts';
import { ReviewQuestion } from '../../components/screens/wizard/review.tsx';
import { SansQuestion } from '../../components/screens/wizard/sans.tsx';
import { getMessage, getQuestion, reduce, startWizard } from '../../src/wizard/reducer.ts';
import type { Answers, HostAnswer, QuestionId } from '../../src/wizard/types.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';
import { draw, joinRows, KEY, readFrame } from './draw.tsx';
import { LAB, wizardAt } from './wizard-at.tsx';
import { HOSTS, host } from './wizard-at-hosts.tsx';

interface Given {
  answers: Answers;
  /** By the host's name; other hosts are fine. */
  probes?: Record<string, ProbeState | undefined>;
  services?: Partial<HostsProps['services']>;
  check?: Partial<CaCheck>;
  size?: [columns: number, rows: number];
}
const OK = { state: 'ok', summary: 'Debian 13, clock +0.1 s', warnings: [] } satisfies ProbeState;
const SCREENS = {
  hosts: HostsQuestion,
  names: NamesQuestion,
  sans: SansQuestion,
  check: CheckQuestion,
  review: ReviewQuestion,
};

/** @param props.calls gets what the question asks of the wizard */
function Question({ id, given, calls }: { id: QuestionId; given: Given; calls: string[] }): ReactNode {
  const [state, dispatch] = useReducer(reduce, { ...startWizard(), answers: given.answers, current: id });
  const [isWhyShown, showWhy] = useState(false);
  const [services] = useState(() => ({ ...fakeServices({ pace: 1 }), ...given.services }));
  const note = (text: string) => () => void calls.push(text);
  const question = getQuestion({ ...state, current: id });
  const Screen = SCREENS[question.kind as keyof typeof SCREENS];
  const get = ({ name }: HostAnswer) => (given.probes !== undefined && name in given.probes ? given.probes[name] : OK);
  const check = { lines: undefined, isRunning: false, start() {}, restart: note('restart'), stop: note('stop') };
  return (
    <Screen
      {...{ state, question, services, isWhyShown, showWhy, title: line('title'), notice: '', resolvedNames: {} }}
      dispatch={(action) => (['next', 'edit'].includes(action.type) ? note(action.type)() : dispatch(action))}
      message={getMessage(state)}
      probes={{ get, restart: ({ name }) => note(`test ${name}`)(), hold() {} }}
      check={{ ...check, ...given.check }}
      onBack={note('back')}
      onDone={note('done')}
    />
  );
}

const paste = (text: string) => `\x1b[200~${text}\x1b[201~`;
const never = () => new Promise<never>(() => {});
const TEXT = 'a b c d e f g h i j k l m n o p q r s t u v w x y z 0 1 2 3 4 5 6 7 8 9';
const failed: ProbeState = { state: 'failed', what: 'refused', why: TEXT, next: ['ssh it'] };
const warned: ProbeState = {
  ...OK,
  warnings: [
    { text: TEXT, remedy: ['one step'] },
    { text: 'Slow disk.', remedy: ['first step', 'second step'] },
  ],
};
const known = (...names: string[]): Given['services'] => ({
  findImportableHosts: async () => ({
    hosts: names.map((name, index) => ({
      from: '~/.ssh/config',
      host: host(name, `10.0.4${index}.1`, { ssh: { host: name } }),
    })),
    warnings: [],
  }),
});
const addresses = ['10.0.11.1', '192.168.1.7', '192.168.2.7', '192.168.3.7'].map((address, index) => ({
  address,
  interface: `eth${index}`,
}));
const WIDE = host('pi1', '10.0.11.1', { addresses, dnsNames: ['pi1.home', 'pi1.lan'] });
const ALL = wizardAt('review', LAB).answers;
const [none, two] = [{ hosts: [] }, { hosts: HOSTS.slice(0, 2) }];

/** Each step has its name, what its frame has to show, and its keys. */
const CASES: Record<string, [QuestionId, Given, ...[name: string, shows: string, ...keys: string[]][]]> = {
  'one failure has its reason, and the selected host all remedies': [
    'hosts',
    { answers: { hosts: HOSTS }, probes: { pi1: failed, pi2: warned } },
    ['open', 'refused'],
    ['the warned host', '❯ pi2', KEY.up, KEY.up],
    ['not above the first, tested again', '❯ pi1', KEY.up, KEY.up, 'K', 't'],
  ],
  'two failures have no reasons': [
    'hosts',
    { answers: two, probes: { pi1: failed, pi2: failed } },
    ['open', 'refused'],
  ],
  'a tall window shows everything': [
    'hosts',
    { answers: { hosts: HOSTS }, probes: { pi1: failed, pi2: warned, pi3: failed }, size: [60, 32] },
    ['open', 'refused'],
  ],
  'a result that just fits, and long names and zones': [
    'hosts',
    {
      answers: { hosts: [host('a'.repeat(21), '10.0.11.1', { zone: 'z'.repeat(13) }), host('pi2', '10.0.2.1')] },
      probes: { pi2: { ...OK, summary: 'Debian 13.1, clock +0.1 s' } },
      size: [78, 24],
    },
    ['open', 'pi2'],
  ],
  'the only host, with further addresses': [
    'hosts',
    { answers: { hosts: [WIDE] }, services: known('attic') },
    ['selected while another is typed', '❯ pi1', '10.0.', KEY.up],
    ['its form', '❯ name', KEY.enter],
    ['a wrong address', 'not kept', KEY.down, 'x'],
    ['import', '❯ [ ] attic', KEY.escape, 'i'],
    ['ticked', 'leave out', 'x'],
    ['not ticked', 'add this one', 'x'],
    ['added', 'pi1', KEY.enter],
  ],
  'more known hosts than fit': [
    'hosts',
    { answers: none, services: known('attic', 'cellar', 'garage', 'kitchen-pi1', 'shed') },
    ['open', 'This computer knows'],
    ['the second one', '❯ + pi@', KEY.tab, KEY.down, KEY.enter, 'pi@'],
  ],
  'a name that is being resolved': [
    'hosts',
    { answers: none, services: { resolveNames: never } },
    ['typed', 'Press Enter', 'pi1.home, pi2.home'],
    [
      'a pasted inventory shows only its names',
      'resolving',
      KEY.clear,
      paste('[etcd]\npi3.home ansible_user=pi\npi4.home'),
    ],
  ],
  'a file that is being read': [
    'hosts',
    { answers: none, services: { readHostFile: never } },
    ['typed', 'Press Enter', './hosts.ini'],
    ['entered', 'reading', KEY.enter],
  ],
  'a paste of lines': [
    'hosts',
    { answers: none },
    ['after typed text', '3 members', '10.0.11.1', paste('10.0.21.1\n10.0.31.1')],
    ['after refused text', '5 members', '10.0.11.300', KEY.enter, paste('10.0.41.1\n10.0.51.1')],
  ],
  'further addresses for the certificates': [
    'sanTable',
    { answers: { ...ALL, hosts: [WIDE] }, size: [70, 30] },
    ['not below the last', 'a add 192.168.3.7', KEY.down, KEY.down, KEY.down],
    ['one up', 'a add 192.168.2.7', KEY.up],
    ['not above the first', 'a add 192.168.1.7', KEY.up, KEY.up],
    ['two added', 'a add 192.168.3.7', 'a', 'a'],
    ['a long text', 'done typing', KEY.tab, ` ${'x'.repeat(40)}.home`],
  ],
  'DNS names that are wrong, then one corrected': [
    'names',
    { answers: { ...ALL, ...two, addressing: 'dns' } },
    ['both wrong', 'b~', 'a', '~', KEY.down, 'b', '~'],
    ['corrected', 'b.home', KEY.backspace, '.home'],
  ],
  'settings with failed checks': [
    'review',
    {
      answers: ALL,
      probes: { pi1: failed, pi3: failed },
      check: {
        lines: [
          { state: 'ok', text: '', next: [] },
          { state: 'failed', text: '', next: [] },
        ],
      },
      size: [60, 50],
    },
    ['the second answer', 'could not be reached', KEY.down, KEY.down],
  ],
};

test.each(Object.entries(CASES))('%s', async (title, [id, given, ...steps]) => {
  const [columns, rows] = given.size ?? [60, 24];
  const calls: string[] = [];
  const drawing = draw(<Question {...{ id, given, calls }} />, { columns, rows });
  const frames: string[] = [];
  for (const [name, shows, ...keys] of steps) {
    await drawing.press(...keys);
    frames.push(`--- ${name}`, await readFrame(drawing, (frame) => frame.includes(shows)), ...calls.splice(0));
  }
  drawing.close();
  await expect(`${frames.join('\n')}\n`).toMatchFileSnapshot(
    `questions/${title.replace(/\W+/g, '-').toLowerCase()}.txt`,
  );
});

test.each([
  ['reading what this computer knows', { findImportableHosts: never }],
  ['No others were found.', {}],
])('the import shows "%s" in place of hosts', async (text, services) => {
  const { press, shows, lines, close } = draw(<Question id="hosts" given={{ answers: none, services }} calls={[]} />);
  await press(KEY.tab);
  await shows(text);
  const shown = lines().map((each) => each.replace('⠋', '').trim());
  close();
  expect(shown.filter(Boolean)).toEqual([
    'title',
    'Hosts that this computer knows',
    text,
    'esc back to the hosts   ? help',
  ]);
});

test.each([
  [true, KEY.enter, ['stop', 'next']],
  [true, KEY.escape, ['stop', 'back']],
  [true, 'c', ['stop', 'edit']],
  [true, 'r', ['restart']],
  [false, KEY.enter, ['next']],
])('at a CA check that is running: %s, %j leads to %j', async (isRunning, key, expected) => {
  const calls: string[] = [];
  const answers = { ...ALL, caSource: 'existing' } as const;
  const { press, shows, close } = draw(
    <Question id="caCheck" given={{ answers, check: { isRunning } }} calls={calls} />,
  );
  await shows(isRunning ? '⏎ skip' : 'Not checked yet');
  await press(key);
  await vi.waitFor(() => expect(calls).toEqual(expected));
  close();
});

test('the CA check sums up its problems, or else its warnings', () => {
  const checks = (
    [
      ['ok', 'note'],
      ['ok', 'warn'],
      ['warn', 'failed'],
    ] as const
  ).map((states) =>
    renderCheck(
      states.map((state) => ({ state, text: state === 'failed' ? `x${TEXT}` : state, next: [] })),
      61,
    ),
  );
  expect(joinRows(checks)).toMatchInlineSnapshot(`
    " ✓ ok
     · note

     No problems found.
     ✓ ok
     ▲ warn

     No problems found, but read the warnings.
     ▲ warn
     ✗ xa b c d e f g h i j k l m n o p q r s t u v w x y z 0 1
       2 3 4 5 6 7 8 9

     1 problem found. Change your answer, or fix the cause and
     press r to check again. You can also continue and fix it
     later: the plan checks again."
  `);
});

test('certificate names are in a table only if none would be cut', () => {
  const answers = { ...ALL, hosts: HOSTS.slice(0, 1) };
  expect(joinRows([53, 52, 51, 50].map((cells) => renderSanTable(answers, cells)))).toMatchInlineSnapshot(`
    "   host  peer       server
       pi1   10.0.11.1  10.0.11.1 localhost 127.0.0.1 ::1
       pi1
         server  10.0.11.1 localhost 127.0.0.1 ::1
         peer    10.0.11.1
       pi1
         server  10.0.11.1 localhost 127.0.0.1 ::1
         peer    10.0.11.1
       pi1
         server  10.0.11.1 localhost 127.0.0.1
         ::1
         peer    10.0.11.1"
  `);
});
