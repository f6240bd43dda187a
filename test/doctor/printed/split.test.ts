import { expect, it } from 'vitest';
import { parsePaste } from '../../../src/doctor/log/lines.ts';
import { findPlace, splitOutputs } from '../../../src/doctor/printed/split.ts';

it('splitOutputs keeps the host of the shell until a prompt names another', () => {
  expect(splitOutputs(['Hello', 'pi1:/etc# ls', 'a', '$ ssh pi2 id', '$ id'])).toEqual([
    { command: '', rows: ['Hello'], end: 1 },
    { command: 'ls', host: 'pi1', folder: '/etc', rows: ['a'], end: 3 },
    { command: 'id', host: 'pi2', rows: [], end: 4 },
    { command: 'id', host: 'pi1', rows: [], end: 5 },
  ]);
});

it.each([
  ['journalctl', 'E | raft: a', 2, { host: 'pi1', isLogged: true }],
  ['journalctl', 'E | raft: a', 1, {}],
  ['journalctl', 'E | raft: a', 3, {}],
  ['journalctl', 'Error: a', 2, { host: 'pi1', isLogged: true }],
  ['journalctl', 'curl: (7) a', 2, {}],
  ['kubectl logs etcd-cp2', 'E | raft: a', 2, { host: 'cp2', isLogged: true }],
  ['make', 'E | raft: a', 2, {}],
  ['curl https://pi2:2379/health', 'curl: (7) a', 2, { target: 'https://pi2:2379' }],
  ['curl https://pi2:2379/health', 'curl: (7) pi3:2379', 2, {}],
  ['curl https://pi2:2379/health', 'verify error:num=20', 2, {}],
])('findPlace below "%s" places "%s" of row %i', (command, text, row, place) => {
  const outputs = splitOutputs([`pi@pi1:~$ ${command}`, text]);
  expect(parsePaste(text).map((line) => findPlace(line, row, outputs))).toEqual([place]);
});
