/** Data that a run moves aside comes back if a later host fails, and nothing moves if one of them has no free space. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { moveAside } from '../../../src/engine/apply/host-actions.ts';
import { takeOverHosts } from '../../../src/engine/apply/take-over.ts';
import { type ApplyContext, REPLAY } from '../../../src/engine/options.ts';
import { createLocalTransport } from '../../../src/hosts/local.ts';
import type { ActionOf } from '../../../src/plan/types.ts';
import { shells, temporary } from '../../hosts/shells.ts';

const mayMount = spawnSync('unshare', ['--mount', 'true']).status === 0;

describe.runIf(process.getuid?.() === 0).each(shells())('takeOverHosts under $name', ({ use }) => {
  let folder: string;
  let undo: () => void;
  const at = (...parts: string[]) => join(folder, ...parts);
  const context = (): ApplyContext =>
    ({
      transports: new Map(['pi1', 'pi2'].map((name) => [name, createLocalTransport(name)])),
      touched: new Set<string>(),
      operation: REPLAY,
      emit: () => {},
      signal: new AbortController().signal,
    }) as Partial<ApplyContext> as ApplyContext;
  const action = (host: string): ActionOf<'move-aside'> => ({
    id: host,
    host,
    kind: 'move-aside',
    title: '',
    why: '',
    commands: [],
    from: at(host),
    to: at('aside', host),
  });
  beforeEach(() => {
    folder = temporary();
    for (const host of ['pi1', 'pi2']) {
      mkdirSync(at(host, 'member'), { recursive: true });
      writeFileSync(at(host, 'member/db'), host.repeat(100_000));
    }
    undo = use();
  });
  afterEach(() => {
    undo();
    rmSync(folder, { recursive: true, force: true });
  });

  it('puts the data of every host back if one fails', async () => {
    const run = async (each: ActionOf<'stop-foreign' | 'move-aside'>) => {
      if (each.host === 'pi2') throw new Error('no');
      if (each.kind === 'move-aside') await moveAside(context(), each);
      expect(existsSync(at('pi1'))).toBe(false);
    };
    await expect(takeOverHosts(context(), [action('pi1'), action('pi2')], run)).rejects.toMatchObject({
      why: expect.stringContaining('etcd on pi1 and pi2 is running again as before.'),
    });
    expect(readFileSync(at('pi1/member/db'), 'utf8')).toContain('pi1');
    expect(readFileSync(at('pi2/member/db'), 'utf8')).toContain('pi2');
  });

  it.runIf(mayMount)('begins with none if the data of one does not fit where it goes', async () => {
    mkdirSync(at('aside'));
    execFileSync('/bin/mount', ['-t', 'tmpfs', '-o', 'size=100k', 'none', at('aside')]);
    try {
      const begun: string[] = [];
      const run = async ({ host }: { host: string }) => void begun.push(host);
      await expect(takeOverHosts(context(), [action('pi1')], run)).rejects.toMatchObject({
        message: expect.stringContaining('No etcd was stopped'),
        evidence: [expect.stringMatching(/^it needs \d+ kB, and \S+ has \d+ kB free$/)],
      });
      expect(begun).toEqual([]);
    } finally {
      execFileSync('/bin/umount', [at('aside')]);
    }
  });
});
