/** Preset answers and typed hosts in forms that are seldom used, or wrong. After a change: npx vitest run test/wizard/answers-rare.test.ts -u */
import { expect, it } from 'vitest';
import { fillWizard } from '../../src/wizard/answers-file.ts';
import { parsePresetAnswers } from '../../src/wizard/preset-answers.ts';
import { reduce, startWizard } from '../../src/wizard/reducer.ts';
import { read } from './read-hosts.ts';

const NAMED = { hosts: ['pi1=10.0.11.1', 'pi2=10.0.21.1'], addressing: 'dns' };
const host = (more: object) => ({ hosts: [{ address: '10.0.11.1', ...more }] });

const ANSWERS: Record<string, unknown>[] = [
  { ...NAMED, names: 'pi1=a.home b.home; pi2: c.home\n' },
  { ...NAMED, names: ['pi1=a.home', ' pi2 =c.home'] },
  { ...NAMED, names: 'a.home' },
  { ...NAMED, names: { pi1: { a: 1 }, pi2: 'no_name!' } },
  { ...NAMED, names: null },
  { ...NAMED, name: { a: 1 }, consumers: [{}], addressing: 'ip' },
  { hosts: null },
  { hosts: { pi1: '10.0.11.1', pi2: '10.0.21.1' } },
  { hosts: 7 },
  { hosts: ['nas.home', 'pi@10.0.11.1:0'] },
  { hosts: ['nas.home', '10.0.11.1'] },
  host({ ssh: 'pi@10.0.11.1' }),
  host({ ssh: { password: 'x' } }),
  host({ name: { a: 1 }, zone: ['x'] }),
  host({ ssh: { host: 'fd00::1', user: 'pi', port: 22022, jump: 'gate', identityFile: '~/key' }, zone: 'attic' }),
  host({ ssh: { jump: '-x' } }),
];

const LINES = [
  'ssh -l pi -p 2222 10.0.11.1',
  'ssh -lpi -p2222 admin@10.0.11.1',
  'ssh -i "my key" -J gate pi@10.0.11.1',
  'ssh -Z pi@10.0.11.1',
  'ssh -p 2222',
  'ssh pi@10.0.11.1:0',
  'Pi_1!=10.0.11.1',
  '[{"name":"no name!","address":"10.0.11.1"}]',
  `pi1=10.0.11.1 zone=${'z'.repeat(70)}`,
];

it('takes what can be meant, and says what is wrong with the rest', async () => {
  const shown: string[] = [];
  for (const given of ANSWERS) {
    const asked: string[] = [];
    const resolveNames = async ([name = '']: readonly string[]) => ({ [name]: [`10.0.99.${asked.push(name)}`] });
    const preset = parsePresetAnswers(Object.entries(given));
    const { state, problems, open, warnings } = await fillWizard({ takenNames: [] }, preset.given, { resolveNames });
    const parts = {
      host: state.answers.hosts ?? [],
      problem: [...preset.problems, ...problems],
      open,
      warnings,
      resolved: asked,
    };
    const lines = Object.entries(parts).flatMap(([kind, all]) =>
      all.map((each) => `  ${kind} ${JSON.stringify(each)}`),
    );
    shown.push(JSON.stringify(given), ...lines);
  }
  for (const line of LINES) shown.push(line, `  ${JSON.stringify(await read(line))}`);
  await expect(`${shown.join('\n')}\n`).toMatchFileSnapshot('answers-rare.txt');
});

it('keeps a file that cannot be read, and rejected lines, in the field', () => {
  const start = { ...startWizard(), typed: { hosts: 'a.ini' } };
  const add = (text: string, more = {}) => {
    const { error, typed, answers } = reduce(start, { type: 'addHosts', text, ...more });
    return [error, typed.hosts, answers.hosts?.length ?? 0];
  };
  expect(add('a.ini', { list: { problem: 'It is not there.' } })).toEqual(['It is not there.', 'a.ini', 0]);
  expect([
    add('10.0.11.1, 10.0.11.300, 10.0.11.301'),
    add('10.0.11.1:0, 10.0.11.2:0, 10.0.11.3:0'),
  ]).toMatchInlineSnapshot(`
    [
      [
        "Host 2: this is not an IPv4 address: four numbers from 0 to 255. 1 more waits in the line.",
        "10.0.11.300, 10.0.11.301",
        1,
      ],
      [
        "Host 1: this is not a port between 1 and 65535. 2 more wait in the line.",
        "10.0.11.1:0, 10.0.11.2:0, 10.0.11.3:0",
        0,
      ],
    ]
  `);
});
