import { expect, it } from 'vitest';
import { explainText } from '../../src/doctor/explain-text.ts';

it.each([
  ['Error: dial tcp [fd00::12]:2379: i/o timeout', '2379'],
  ['Get "https://etcd2.lan:12380/version": dial tcp 10.0.0.2:12380: connect: no route to host', '12380'],
  ['curl: (28) Failed to connect to 10.0.0.5 port 2379 after 5001 ms: Timeout was reached', '2379'],
  ['nc: connect to 10.0.0.5 port 12379 (tcp) failed: No route to host', '12379'],
  ["HTTPSConnectionPool(host='pi1', port=2379): Max retries exceeded (Caused by ConnectTimeoutError)", '2379'],
])('proposes to try the port that was dialled: %s', (text, port) => {
  expect(JSON.stringify(explainText(text, { now: 0 }).diagnosis.findings)).toMatch(
    new RegExp(`nc -vz -w 3 \\S+ ${port}"`),
  );
});
