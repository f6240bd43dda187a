import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { quoteAll } from '../../src/base/quote.ts';
import { createFolder } from '../create-folder.ts';
import { hasTerminal, play, type Step } from '../support/terminal.ts';
import { buildFixtures } from '../terminal/build.ts';
import { type PlainAnswers, walkWizard } from './scripted.ts';

const folder = createFolder();
const driver = join(folder, 'plain-lines.mjs');
beforeAll(async () => void (await buildFixtures(folder, 'plain-lines')));

let runs = 0;
const resultFile = (): string => {
  runs += 1;
  return join(folder, `result-${runs}.json`);
};
const read = (file: string): Record<string, unknown> =>
  JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
const HOSTS = [
  { name: 'pi1', address: '10.0.11.1', dnsNames: [], ssh: { user: 'pi' } },
  { name: 'pi2', address: '10.0.21.1', dnsNames: [], ssh: { user: 'pi' } },
];
const LAB: PlainAnswers = { name: 'lab', hosts: ['pi@10.0.11.1', '10.0.21.1'] };

/** What a user types, as a walk without a terminal finds it. */
const listLines = async (answers: PlainAnswers) => (await walkWizard(answers)).answered.map(({ typed }) => typed);

describe('the wizard through a pipe', () => {
  const run = (lines: readonly string[]) => {
    const file = resultFile();
    const { stderr, stdout } = spawnSync(process.execPath, [driver, file], {
      input: lines.map((line) => `${line}\n`).join(''),
      encoding: 'utf8',
      timeout: 20_000,
    });
    return { result: read(file), stderr, stdout };
  };

  it('reads one answer per line and writes no escape sequences', async () => {
    const { result, stderr, stdout } = run([...(await listLines(LAB)), 'y', 'secret words']);
    expect(result).toMatchObject({
      answers: { name: 'lab', hosts: HOSTS, addressing: 'ip', certificates: 'usual', install: 'auto' },
      key: true,
      secret: 'secret words',
    });
    // Kept until the caller has saved the profile.
    expect(result.kept).toBe('review');
    expect(stderr).not.toContain('\x1b');
    expect(stderr).toContain('SHA256:abc\n');
    expect(stdout).toBe('');
  });

  it('explains questions, goes back, corrects hosts and edits answers from the review', async () => {
    const lines = await listLines({
      name: ['lab', 'garage', 'attic'],
      hosts: ['?', '<name', 'pi@10.0.11.1,10.0.21.1,10.0.31.1', 'x 3', 'e 2', '', '', '', 'pi2.home'],
      addressing: 'dns',
      names: 'pi1.home',
    });
    const { result, stderr } = run([...lines, 'n', '']);
    expect(result).toMatchObject({
      answers: { name: 'attic', addressing: 'dns', hosts: [{ dnsNames: ['pi1.home'] }, { dnsNames: ['pi2.home'] }] },
      key: false,
    });
    expect(result).not.toHaveProperty('secret');
    expect(stderr).toContain('every member keeps a full copy of the data');
    expect(stderr).toMatch(/pi1 +10\.0\.11\.1 pi1\.home +10\.0\.11\.1 pi1\.home localhost 127\.0\.0\.1 ::1\n/);
  });

  it('fails at a rejected answer, and keeps no draft', async () => {
    const lines = await listLines({ name: 'lab', hosts: ['pi@10.0.11.1', 'x 9'] });
    expect(run(lines).result).toEqual({ error: 'bad-input' });
  });

  it('fails when the input ends early and keeps the answers as a draft', async () => {
    const lines = await listLines({ hosts: 'pi@10.0.11.1' });
    expect(run(lines.slice(0, lines.indexOf('pi@10.0.11.1') + 1)).result).toEqual({
      error: 'no-terminal',
      kept: 'hosts',
    });
  });
});

describe.skipIf(!hasTerminal)('the wizard in a terminal', () => {
  const inTerminal = async (term: string, ...steps: Step[]) => {
    const file = resultFile();
    const { log } = await play(folder, `TERM=${term} ${quoteAll([process.execPath, driver, file])}`, ...steps);
    return { result: read(file), log };
  };

  /** Waits for each question and prompt of such a walk. @param keys pressed instead of an answer and Enter */
  const listSteps = async (answers: PlainAnswers, keys: Record<string, string[]> = {}): Promise<Step[]> => {
    const quote = (text: string) => text.trimEnd().replace(/[[\](){}?*+.|$^\\]/g, '\\$&');
    return (await walkWizard(answers)).answered.map(({ title = '', prompt, typed }) => [
      new RegExp(`${quote(title)}[\\s\\S]*${quote(prompt)} ?$`),
      keys[typed] ?? [...(typed === '' ? [] : [typed]), 'Enter'],
    ]);
  };

  it('uses numbered lines, hides a secret and writes no escape sequences with TERM=dumb', async () => {
    const { result, log } = await inTerminal(
      'dumb',
      ...(await listSteps(LAB)),
      [/Does it match\? \[y\/N\] ?$/m, ['y', 'Enter']],
      [/sudo password for pi@pi1: ?$/m, ['hunterx', 'BSpace', '2', 'Enter']],
    );
    expect(result).toMatchObject({ answers: { name: 'lab', hosts: HOSTS }, key: true, secret: 'hunter2' });
    expect(log).not.toContain('hunter');
    expect(log).not.toContain('\x1b');
  });

  it('allows corrections, "?" and "<", accepts a pasted host list and keeps a draft on Ctrl-C', async () => {
    const [address, other] = ['pi@10.0.11.1', '10.0.21.1'];
    const steps = await listSteps(
      {
        name: ['lab!', 'lab'],
        topology: ['?', '9', '<name', 'External'],
        hosts: [address, other],
        addressing: 'dns',
        names: ['pi1.home', 'pi2.home'],
        certificates: 'yes',
      },
      { lab: ['BSpace', 'Enter'], [address]: [address, 'C-j', other, 'C-j'], [other]: [], yes: ['C-c'] },
    );
    const left = steps.findIndex(([, keys]) => keys[0] === 'C-c');
    const { result, log } = await inTerminal(
      'xterm-256color',
      ...steps.slice(0, left + 1).filter(([, keys]) => keys.length > 0),
    );
    expect(result).toEqual({ error: 'interrupted', kept: 'certificates' });
    expect(log).toContain('costs an API server');
    expect(log).toContain('✗ Type a number from 1 to 2.');
    expect(log).toContain('pi2=pi@10.0.21.1');
    expect(log).toContain('Your answers are saved');
  });

  it('asks for a confirmation and hides a typed secret', async () => {
    const { result, log } = await inTerminal(
      'xterm-256color',
      ...(await listSteps({ hosts: 'pi@10.0.11.1' })),
      [/Does it match\?/, ['y', 'Enter']],
      [/sudo password for pi@pi1:/, ['hunter2', 'Enter']],
    );
    expect(result).toMatchObject({ answers: { name: 'homelab' }, key: true, secret: 'hunter2' });
    expect(log).not.toContain('hunter');
  });
});
