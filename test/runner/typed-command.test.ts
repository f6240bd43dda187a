/** The flags that a suggested command takes over from the typed one. */
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { completeError, createRetryCompleter } from '../../src/runner/typed-command.ts';

const REPLAY = 'etcd-wizard replay lab';
const FLAG = '--sudo-password-file';

it.each([
  ['a password file', `${FLAG} sudo`, REPLAY, ` ${FLAG} sudo`],
  ['no pipe, which can be read only once', `${FLAG} /dev/fd/63`, REPLAY, ''],
  ['no other flag', '--take-over pi1', REPLAY, ''],
  ['no flag twice', `${FLAG} sudo`, `${REPLAY} ${FLAG} other`, ''],
  ['nothing for another cluster', `${FLAG} sudo`, `${REPLAY}2`, ''],
])('a retry gets %s', (_title, typed, suggested, added) => {
  const program = new Command('etcd-wizard');
  const command = program.command('replay <profile>').option(`${FLAG} <file>`).option('--take-over <host>');
  program.parse(`replay lab ${typed}`.split(' '), { from: 'user' });
  expect(createRetryCompleter(command)(suggested)).toBe(`${suggested}${added}`);
});

const complete = (line: string) => (line === REPLAY ? `${line} ${FLAG} sudo` : line);

it('completes an error’s commands and its retry', () => {
  const error = new WizardError('preflight', 'Failed.', { next: [REPLAY], shortcuts: { retry: REPLAY } });
  expect(completeError(error, complete)).toMatchObject({
    next: expect.arrayContaining([complete(REPLAY)]),
    shortcuts: { retry: complete(REPLAY) },
  });
});

it('passes an unexpected error on unchanged', () => {
  const error = new TypeError('A bug.');
  expect(completeError(error, complete)).toBe(error);
});
