import { expect, it } from 'vitest';
import { explainOtherPack, isPacked } from '../../src/state/pack.ts';

const MARK = 'etcd-wizard cluster 1\n';
const CHANGED = 'An editor or email client modified it in transit. Copy it as a binary file.';

it.each([
  ['a packed cluster', Buffer.from(`${MARK}data`), true, undefined],
  ['a profile', Buffer.from('name: lab\n'), false, undefined],
  ['one with a byte-order mark', Buffer.from(`\ufeff${MARK}`), false, CHANGED],
  ['one in UTF-16', Buffer.from(`\ufeff${MARK}`, 'utf16le'), false, CHANGED],
  ['one in base64', Buffer.from(Buffer.from(MARK).toString('base64')), false, CHANGED],
  ['a later one', Buffer.from('etcd-wizard cluster 2\n'), false, 'A newer etcd-wizard created it. Update etcd-wizard.'],
])('%s is recognised', (_title, bytes, ...expected) => {
  expect([isPacked(bytes), explainOtherPack(bytes)]).toEqual(expected);
});
