/** What is logged of a script, and kept of its failure. */
import { expect, it } from 'vitest';
import { runScript } from '../../../src/engine/apply/run-on.ts';
import { fakeTransport } from '../../support/fake-transport.ts';

it('a script logs the last state of each line, and fails with its last 12 lines', async () => {
  const lines = Array.from({ length: 13 }, (_, line) => `line ${line}`);
  const logged: unknown[] = [];
  const host = fakeTransport('pi1', (_, { onLine, timeoutMs }) => {
    logged.push(timeoutMs);
    onLine?.('10 %\r100 % \r', 'stdout');
    return { code: 3, stdout: `${lines.join('\n')}\n@got 5\n` };
  });
  const emit = ({ line }: { line: string }) => logged.push(line);
  const context = { transports: new Map([['pi1', host]]), touched: new Set(), emit };
  const run = runScript(context as never, 'pi1', '', { step: 'files', what: 'it failed' });
  await expect(run).rejects.toMatchObject({ message: 'pi1: it failed.', evidence: lines.slice(1) });
  expect(logged).toEqual([60_000, '100 %', '(exit status 3)']);
});
