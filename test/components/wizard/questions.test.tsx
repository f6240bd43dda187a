/** How the wizard shows each kind of question: in every window, with its explanation, and with its keys. */

import { describe, expect, test } from 'vitest';
import { toAscii } from '../../../src/terminal/ascii.ts';
import { displayWidth } from '../../../src/terminal/width.ts';
import { QUESTIONS } from '../../../src/wizard/questions.ts';
import type { Answers, QuestionId } from '../../../src/wizard/types.ts';
import { host } from '../../wizard/walk.ts';
import { answerQuestions, returnToQuestion, waitForQuestion } from '../answer-questions.ts';
import { draw, KEY } from '../draw.tsx';
import { drawWithHosts, HOSTS, LAB, wizardAt } from '../wizard-at.tsx';
import { FRAMES, OPTIONS } from '../wizard-shapes.ts';

const open = (id: QuestionId, answers: Answers = LAB) => draw(wizardAt(id, answers).tree);
const CTRL_Y = '\x19';

test.each(FRAMES)('the question %s fits every window', async (id, title, answers) => {
  const screen = draw(wizardAt(id, answers, undefined, OPTIONS).tree, { columns: 60, rows: 20 });
  await screen.shows(title.slice(0, 30));
  await screen.resize({ columns: 40, rows: 10 }, false);
  expect(screen.text()).toMatch(/^[\x20-\x7e\n]+$/);
});

test.each<[string, QuestionId, essential: string, Answers?]>([
  ['a choice', 'caSource', '❯ self-signed'],
  ['a choice with diagrams', 'topology', 'costs only one member'],
  ['a multi-select', 'consumers', '❯ [ ] kubeadm'],
  ['a text field', 'validityDays', '❯ ', { ...LAB, certificates: 'own' }],
  ['a field for each host', 'names', 'pi3', { ...LAB, addressing: 'dns' }],
])('the wizard shows %s', async (_kind, id, essential, answers) => {
  await open(id, answers).matchesSnapshot(essential);
});

describe('the explanation of a question', () => {
  test.each<[QuestionId, key: string, field: string]>([
    ['topology', CTRL_Y, '❯ external'],
    ['name', CTRL_Y, '❯ lab'],
    ['hosts', CTRL_Y, '❯ +'],
  ])('is toggled at %s by %j, and leaves the field visible in a small window', async (id, key, field) => {
    const why = QUESTIONS.find((each) => each.id === id)?.why ?? '';
    const screen = draw(wizardAt(id, LAB).tree, { columns: 60, rows: 20 });
    await screen.shows(field);
    await screen.press(key);
    expect(screen.words()).toContain(why);
    expect(screen.text()).toContain(field);
    await screen.press(key);
    expect(screen.words()).not.toContain(why);
  });

  test('stays open for the next questions', async () => {
    const screen = open('hosts');
    await screen.shows('^Y why');
    await screen.press(CTRL_Y);
    await answerQuestions(screen, {}, 'topology');
    await screen.shows('esc hide why');
  });

  test('is closed by Esc, which goes back only after that', async () => {
    const screen = open('topology');
    await screen.shows('^Y why');
    await screen.press(CTRL_Y, KEY.escape);
    await screen.shows(/❯ external.*esc back.*\^Y why/s);
    await screen.press(KEY.escape);
    await screen.shows('Which hosts');
  });
});

test('the diagram follows the selected choice without moving the layout', async () => {
  const screen = open('topology');
  await screen.shows('│ etcd  │──│ etcd  │──│ etcd  │');
  const height = screen.lines().length;
  await screen.press(KEY.down);
  await screen.shows('│ API server │');
  expect(screen.lines()).toHaveLength(height);
});

test('the topology diagrams and their sentences show the hosts that were entered', async () => {
  const topology = QUESTIONS.find(({ id }) => id === 'topology');
  const named = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}${index + 1}`);
  const lists = [['attic'], named('nuc', 2), named('raspberrypi-rack-', 3), named('node', 5), named('etcd-', 9)];
  const rows = lists.flatMap((names) => {
    const choices = topology?.choices?.({ hosts: names.map((name) => host(name, '10.0.0.1')) }) ?? [];
    for (const row of choices.flatMap(({ picture = [] }) => picture)) expect(row.length).toBeLessThanOrEqual(56);
    return choices.flatMap(({ picture = [], failure }) => [...picture, failure, '']);
  });
  await expect(rows.join('\n')).toMatchFileSnapshot('topology-pictures.txt');
});

test('diagrams are at most 50 columns wide and have an ASCII form', () => {
  const choices = QUESTIONS.flatMap((each) => each.choices?.({}) ?? []);
  const pictures = choices.flatMap(({ picture }) => (picture === undefined ? [] : [picture]));
  expect(pictures).toHaveLength(4);
  for (const row of pictures.flat()) {
    expect(displayWidth(row)).toBeLessThanOrEqual(50);
    expect(toAscii(row)).toMatch(/^[\x20-\x7e]+$/);
  }
  for (const { picture, failure } of choices) expect(failure === undefined).toBe(picture === undefined);
});

test('a multi-select toggles on space, continues on Enter and keeps its choices when the user returns', async () => {
  const screen = draw(wizardAt('review', LAB).tree);
  const { shows, press, text } = screen;
  await answerQuestions(screen, {}, 'consumers');
  await shows('❯ [ ] kubeadm');
  expect(text()).toContain('  [x] etcdctl');
  await press(' ');
  await shows('❯ [x] kubeadm');
  expect(text()).toContain('space deselect');
  await press(KEY.down, ' ', KEY.up, ' ');
  await shows('❯ [ ] kubeadm');
  expect(text()).toContain('[x] K3s');
  await answerQuestions(screen);
  await answerQuestions(screen, {}, 'consumers');
  await shows('[x] K3s');
  // Typed, not accepted, and kept all the same.
  await press(' ');
  await returnToQuestion(screen, 'review');
  await answerQuestions(screen, {}, 'consumers');
  await shows('[x] kubeadm');
});

test('a choice starts at the former answer, and n at the CA opens the names of the certificates', async () => {
  const { shows, press } = draw(wizardAt('caSource', { ...LAB, caSource: 'existing' }, ['caSource']).tree);
  await shows(/❯ .*existing/i);
  await press('n');
  await shows('other names');
});

describe('the names of hosts', () => {
  test('keep rejected text when the user goes back and returns', async () => {
    const screen = open('names', { ...LAB, addressing: 'dns' });
    await screen.shows('pi3');
    await screen.press('not~a~name');
    await screen.shows('✗');
    await screen.press(KEY.escape);
    await answerQuestions(screen, {}, 'names');
    await screen.shows(/not~a~name.*✗/s);
  });

  test('are resolved, and another address is only a warning', async () => {
    const named = [host('pi1', '10.0.11.1', { dnsNames: ['pi1.home'] })];
    const screen = drawWithHosts('names', named, { names: { 'pi1.home': ['10.9.9.9'] } }, { addressing: 'dns' });
    await screen.shows('resolves to 10.9.9.9');
    await screen.press(KEY.enter);
    expect(await waitForQuestion(screen, 'names')).not.toMatchObject({ id: 'names' });
  });

  test('in certificates get a suggested address on Tab, and typed names at once', async () => {
    const addresses = {
      '10.0.21.2': ['192.168.1.7', '192.168.2.7'].map((address) => ({ address, interface: 'wlan0' })),
    };
    const { press, shows, matchesSnapshot, state } = drawWithHosts('sanTable', HOSTS, { addresses });
    await matchesSnapshot('192.168.1.7 (wlan0)');
    await press(KEY.down, KEY.up, KEY.tab);
    await shows('other names  192.168.1.7');
    await press('x$y12');
    await shows('"x$y12" is not a DNS name or an IP address');
    await press(KEY.enter, '\x17', 'etcd.home', KEY.enter);
    expect(state().answers.sanTable).toEqual(['192.168.1.7', 'etcd.home']);
  });
});
