/** `--log-file`: a line for each event, until the disk is full. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { openLogFile } from '../../src/frontends/log-file.ts';
import { createFolder } from '../create-folder.ts';

const folder = createFolder();
const open = (logFile?: string) => {
  const said: string[] = [];
  const flags = { plain: true, json: false, yes: false, color: false, verbose: false, logFile };
  return { log: openLogFile({ flags, err: (text) => void said.push(text) }), said };
};

it('adds events and errors with their time, for its owner only', () => {
  const file = join(folder, 'run.log');
  for (const text of ['first', 'second']) open(file).log?.event({ type: 'note', text });
  open(file).log?.error(new WizardError('timeout', 'It is slow.', { host: 'pi1' }));
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  expect(lines.map((line) => JSON.parse(line))).toEqual([
    { at: expect.stringMatching(/^\d{4}-.*Z$/), event: { type: 'note', text: 'first' } },
    { at: expect.stringMatching(/^\d{4}-.*Z$/), event: { type: 'note', text: 'second' } },
    { at: expect.stringMatching(/^\d{4}-.*Z$/), error: expect.objectContaining({ what: 'It is slow.', host: 'pi1' }) },
  ]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

it('is absent without the flag, and refused where no file can be written', () => {
  expect(open().log).toBeUndefined();
  expect(() => open(folder)).toThrow(
    expect.objectContaining({
      message: `Cannot write to log file ${folder}.`,
      why: expect.stringContaining('EISDIR'),
      next: ['Specify another file, or omit --log-file.'],
    }),
  );
});

it.runIf(process.platform === 'linux')('says once that the disk is full, and lets the run go on', () => {
  const { log, said } = open('/dev/full');
  for (const text of ['first', 'second']) log?.event({ type: 'note', text });
  expect(said).toEqual([
    expect.stringMatching(/^Cannot write to log file \/dev\/full\. .*no space.*Continuing without it\.$/),
  ]);
});
