/** The host is a fake. test/lab/losses.test.ts reads real databases. */
import { describe, expect, it } from 'vitest';
import { readDatabase } from '../../src/engine/read-database.ts';
import type { ExecOptions, Transport } from '../../src/hosts/transport.ts';
import { bucket, formatHeads, PAGE, page, revision } from '../etcd/bolt-pages.ts';
import { printBlocks } from '../support/fake-scripts.ts';

const TRANSACTION = 64;

/** Its first meta page leads to revision 10, and its second one to revision 20 in another block. */
function createDatabase(transactions: [bigint, bigint]): Buffer {
  const file = Buffer.alloc(200 * PAGE);
  page(2, [{ key: 'consistent_index', value: '' }]).copy(file, 2 * PAGE);
  for (const [index, transaction] of transactions.entries()) {
    const root = 3 + index * 100;
    formatHeads(200, root)[0]?.copy(file, index * PAGE);
    file.writeBigUInt64LE(transaction, index * PAGE + TRANSACTION);
    page(root, [bucket('key', root + 50), bucket('meta', 2)]).copy(file, root * PAGE);
    page(root + 50, [{ key: revision(10 + index * 10), value: '' }]).copy(file, (root + 50) * PAGE);
  }
  return file;
}

/** @param busy the number of attempts during which etcd commits a transaction */
function read(file: Buffer, busy = 0) {
  let attempts = 0;
  const exec = async (_script: string, { args = [] }: ExecOptions) => {
    const { stdout } = printBlocks(file, args);
    if (attempts++ < busy) stdout.writeBigUInt64LE(99n, stdout.length - Number(args[1]) + TRANSACTION);
    return { code: 0, stdout };
  };
  return readDatabase({ host: 'pi1', exec } as Transport, '/data', new AbortController().signal);
}

describe('reading a member’s database', () => {
  it('follows the newer of the two meta pages', async () => {
    expect(await read(createDatabase([4n, 3n]))).toMatchObject({ content: { revision: 10 } });
    expect(await read(createDatabase([4n, 5n]))).toMatchObject({ content: { revision: 20 } });
  });

  it('trusts only pages that were read between two transactions', async () => {
    expect(await read(createDatabase([4n, 5n]), 3)).toMatchObject({ content: { revision: 20 } });
    expect(await read(createDatabase([4n, 5n]), Infinity)).toHaveProperty('problem');
  });

  it('reports a damaged file', async () => {
    expect(await read(createDatabase([4n, 5n]).fill(0, 2 * PAGE))).toHaveProperty('problem');
    expect(await read(Buffer.from('text'))).toHaveProperty('problem');
  });
});
