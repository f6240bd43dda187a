/** Gives each reader of users' text n and 10 n rows. ETCD_WIZARD_TEST_SEED changes the names and addresses in them. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTextState, editText } from '../../components/widgets/text-state.ts';
import { WizardError } from '../../src/base/errors.ts';
import { readClientText } from '../../src/doctor/client/read/index.ts';
import { explainText } from '../../src/doctor/explain-text.ts';
import { parseKnownHosts, verifyHostKey } from '../../src/hosts/known-hosts.ts';
import { listHostAliases, readConfigFiles } from '../../src/hosts/ssh-config-file.ts';
import { decodePemBlocks } from '../../src/pki/go-pem.ts';
import { readPem } from '../../src/pki/pem.ts';
import { findBase64, restoreMarks } from '../../src/pki/pem-in-text.ts';
import { checkProfile, readUntrustedYaml } from '../../src/profile/read.ts';
import { KeyParser } from '../../src/terminal/key-parser.ts';
import { toTypedOrPasted } from '../../src/terminal/unmarked-paste.ts';
import { readHostAnswers } from '../../src/wizard/answers-hosts.ts';
import { chooseSeed } from '../doctor/measures/random.ts';
import { variant, variants } from '../support/variants.ts';
import { countWork, findSuperlinear } from './count-work.ts';
import { buildText, CLIENT_FILES, HOST_LISTS, LOGS, PEM_FILES, PROFILES, type Shape } from './inputs.ts';

const SEED = chooseSeed(false);
const ROWS = 20;
const QUICK_SHAPES = 2;
const HOST_KEY = 'AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl';

interface Reader {
  of: string;
  shapes: Record<string, Shape>;
  /** The smaller size. */
  rows?: number;
  read(text: string, shapeName: string): unknown;
}

const READERS: Reader[] = [
  { of: 'logs', shapes: LOGS, read: (text) => explainText(text) },
  {
    of: 'client files',
    shapes: CLIENT_FILES,
    read: (text, name) => readClientText(text, { fileName: `/etc/${name.split(',')[0]}` }),
  },
  // Each host is compared with the accepted ones, which are at most 99.
  { of: 'host lists', rows: 100, shapes: HOST_LISTS, read: (text) => readHostAnswers(text, {}) },
  { of: 'profiles', shapes: PROFILES, read: (text) => checkProfile(text, 'lab.yaml') },
  {
    of: 'answer files',
    rows: 100,
    shapes: { hosts: { row: '- { name: NAME, address: ADDRESS }\n' } },
    read: (text) => readHostAnswers(readUntrustedYaml(text, 'answers.yaml', 'answers'), {}),
  },
  {
    of: 'PEM',
    shapes: PEM_FILES,
    read: (text) => [decodePemBlocks(text), findBase64(text), readPem(restoreMarks(text))],
  },
  {
    of: 'known_hosts',
    shapes: { entries: { row: `NAME,ADDRESS,pi1 ssh-ed25519 ${HOST_KEY}\n` } },
    read: (text) => verifyHostKey(parseKnownHosts(text, 'known_hosts'), 'pi1', 2222, Buffer.from(HOST_KEY, 'base64')),
  },
  {
    of: 'ssh_config',
    shapes: { blocks: { row: 'Host NAME pi*\n  ProxyJump NAME\n' }, 'one long line': { head: 'Host', row: ' "NAME' } },
    read(text) {
      const home = mkdtempSync(join(tmpdir(), 'home-'));
      mkdirSync(join(home, '.ssh'));
      writeFileSync(join(home, '.ssh/config'), text);
      return [listHostAliases(home), readConfigFiles('pi1', home, [], join(home, 'none'))];
    },
  },
  {
    of: 'pastes in a field',
    shapes: { marked: { head: '\x1b[200~', row: 'NAME\r', tail: '\x1b[201~' }, unmarked: { row: 'NAME ADDRESS\r' } },
    read(text) {
      const parser = new KeyParser();
      const keys = (text.match(/.{1,64}/gs) ?? []).flatMap((chunk) => parser.push(chunk));
      return toTypedOrPasted(keys).reduce((state, key) => editText(state, key) ?? state, createTextState(''));
    },
  },
];

/** A refusal is a result too. */
const allowRefusal = (read: () => unknown) => () =>
  Promise.try(read).catch((thrown) => expect(thrown).toBeInstanceOf(WizardError));

describe.each(READERS)('the reader of $of', ({ shapes, read, rows: usualRows = ROWS }) => {
  const all = Object.entries(shapes);
  it.each([...all.slice(0, QUICK_SHAPES), ...variants(...all.slice(QUICK_SHAPES))])(
    'works in proportion to %s',
    async (name, shape) => {
      const prepare = (rows: number) => {
        const text = buildText(shape, rows, SEED);
        return allowRefusal(() => read(text, name));
      };
      // Loads the modules and fills the tables that only the first call needs.
      await prepare(usualRows)();
      expect(await findSuperlinear(prepare, usualRows)).toEqual([]);
    },
  );
});

variant('does not parse what follows too many values of a profile', async () => {
  const countParserSteps = async (rows: number) => {
    const text = buildText({ row: 'a: 1\n' }, rows, SEED);
    const work = await countWork(() => expect(() => checkProfile(text, 'lab.yaml')).toThrow(WizardError));
    return [...work].reduce((sum, [place, steps]) => (place.startsWith('parse/') ? sum + steps : sum), 0);
  };
  const steps = await countParserSteps(11_000);
  expect(steps).toBeGreaterThan(0);
  expect(await countParserSteps(22_000)).toBeLessThan(1.5 * steps);
});

describe('the count of work', () => {
  const listNumbers = (rows: number) => Array.from({ length: rows }, (_, index) => index);
  it.each<[where: string, work: (numbers: number[]) => unknown]>([
    ['a callback', (numbers) => numbers.map((each) => numbers.find((other) => other === each))],
    ['a copy', (numbers) => numbers.map((each) => numbers.slice(each))],
    ['a search', (numbers) => numbers.map((each) => numbers.includes(each))],
    ['a pattern', (numbers) => numbers.map(() => /x/.test('a'.repeat(numbers.length)))],
    [
      'a loop',
      (numbers) => {
        for (let step = 0; step < numbers.length ** 2; step++) numbers[0] = step;
      },
    ],
  ])('finds quadratic work in %s', async (_where, work) => {
    expect(await findSuperlinear((rows) => () => work(listNumbers(rows)), ROWS)).not.toEqual([]);
  });
});
