/** Commands in texts, as the user can type them. */
import { expect, it } from 'vitest';
import { nameProgram, setCommandNames } from '../../src/base/program-name.ts';
import { COMMAND_NAMES } from '../../src/commands/names.ts';
import { pretendPlatform } from '../setup/platform.ts';

setCommandNames(COMMAND_NAMES);
const npmStart = { npm_lifecycle_event: 'start', npm_package_name: 'etcd-wizard' };

it.each([
  ['eval "$(etcd-wizard handoff etcdctl lab)"', 'eval "$(npm start --silent -- handoff etcdctl lab)"'],
  ['etcd-wizard needs Node 20.', 'etcd-wizard needs Node 20.'],
  ['/usr/local/bin/etcd-wizard replay lab', '/usr/local/bin/etcd-wizard replay lab'],
])('after npm start "%s" is written as "%s"', (text, expected) => {
  expect(nameProgram(text, npmStart)).toBe(expected);
  expect(nameProgram(text, { npm_lifecycle_event: 'test', npm_package_name: 'etcd-wizard' })).toBe(text);
});

it('writes commands for PowerShell on Windows, except in Git Bash', () => {
  const text = 'eval "$(etcd-wizard handoff etcdctl lab)"';
  pretendPlatform('win32');
  expect(nameProgram(text, {})).toBe('etcd-wizard handoff etcdctl lab | Out-String | Invoke-Expression');
  expect(nameProgram(text, { MSYSTEM: 'MINGW64' })).toBe(text);
  expect(nameProgram('etcd-wizard health lab', npmStart)).toBe('npm.cmd start --silent -- health lab');
});
