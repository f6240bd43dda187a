/** The flags that a suggested command takes over from the typed one. */
import { Command } from 'commander';
import { expect, it } from 'vitest';
import { createRetryCompleter } from '../../src/runner/typed-command.ts';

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
