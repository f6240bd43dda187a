import { expect, it } from 'vitest';
import { renderTroubleshootingTable } from '../../src/doctor/docs.ts';

it('the troubleshooting table has three lines for a cause, those that decide first', () => {
  const tested = [
    'disk-full? | etcd | vague',
    'disk-full, file-missing | server | {"msg":"failed","error":"EOF"}',
    'disk-full | etcd | a `b` ⏎ c|d',
    'disk-full | etcd | {"msg":"third"}',
  ];
  const rows = renderTroubleshootingTable(tested.join('\n')).split('\n');
  expect(rows.flatMap((row) => (row.startsWith('| `') ? row.split(' | ', 1) : []))).toEqual([
    '| `rejected connection … failed: EOF`',
    '| `rejected connection … failed: EOF`<br>`a ’b’ … c\\|d`<br>`third`',
  ]);
  expect(rows.slice(0, 3)).toEqual([
    '| what you see | what it is | what to do |',
    '|---|---|---|',
    '| **Names and addresses in certificates** | | |',
  ]);
});
