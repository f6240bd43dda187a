/** What is recorded, stopped and sent for rarer files, in its order. */
import { describe, expect, it } from 'vitest';
import { getLayout } from '../../../src/etcd/layout.ts';
import { BOOT } from '../../../src/hosts/scripts/boot.ts';
import type { ActionOf, Content, FileChange } from '../../../src/plan/types.ts';
import { putFiles } from '../../../src/replay/apply/files.ts';
import { buildPostWriteScript } from '../../../src/replay/apply/post-write.ts';
import type { ApplyContext } from '../../../src/replay/options.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { answeringHost } from '../../hosts/answering-host.ts';
import { formatOutcome, settle } from '../outcome.ts';

type Files = Partial<ActionOf<'files'>>;
const profile = profileOf();
const file = (name: string, content: Content, more: Partial<FileChange> = {}): FileChange => ({
  path: `/etc/etcd/${name}`,
  content,
  change: 'replace',
  mode: 0o640,
  ...more,
});
const text = (text: string): Content => ({ kind: 'text', text });
const toAction = (files: Files) => ({ host: 'pi1', leaves: [], folders: [], files: [], ...files }) as ActionOf<'files'>;

async function put(files: Files) {
  const calls: unknown[] = [];
  const note = (name: string) => async (value: unknown, more?: unknown) =>
    void calls.push(`${name} ${JSON.stringify(value)}${typeof more === 'boolean' ? ` ${more}` : ''}`);
  const host = answeringHost('pi1', (script, { input, label }) => {
    const lines = String(input).split(/[\0\n]/);
    const shown = script === BOOT ? lines.filter((line) => /^(copy|file|remove)\t|^\(certificate/.test(line)) : lines;
    calls.push({ [`${label}`]: shown.filter(Boolean).map((line) => line.replaceAll('\t', ' ')) });
    return {};
  });
  const context = {
    profile,
    stamp: 'STAMP',
    transports: new Map([['pi1', host]]),
    service: { stop: (_: unknown, { timeoutMs }: { timeoutMs: number }) => note('stop')(timeoutMs) },
    state: {
      read: async () => ({ ca: {} }),
      saveIssued: note('record'),
      saveUnreadTrust: note('unread trust'),
      requests: { archive: note('close requests') },
    },
    touched: new Set(),
  } as unknown as ApplyContext;
  return { ...(await settle(putFiles(context, toAction(files)))), calls };
}

const CA = text('-----BEGIN CERTIFICATE-----');

describe('the files of a host', () => {
  const imported: Content = { kind: 'imported-certificate', leaf: 'pi1/peer', certificatePem: '(certificate)' };
  const pending: Content = { kind: 'pending-key', leaf: 'pi1/peer', from: '/etc/pending.key', sha256: 'a'.repeat(64) };

  it.each<[string, Files]>([
    [
      'from an external CA',
      { files: [file('peer.pem', imported), file('peer.key', pending)], expiredKeys: ['/etc/old.key'] },
    ],
    ['while its member is stopped', { files: [file('ca.pem', CA, { reason: 'new' })], whileStopped: true }],
    [
      'with a wrong mode alone',
      { files: [file('peer.pem', { kind: 'certificate', leaf: 'pi1/peer' }, { change: 'mode' })] },
    ],
    ['without a CA', { files: [file('ca.pem', { kind: 'trust', anchor: 'client' })] }],
    ['with a key that was not issued', { files: [file('peer.key', { kind: 'key', leaf: 'pi1/peer' })] }],
  ])('%s', async (_, files) => {
    expect(formatOutcome(await put(files))).toMatchSnapshot();
  });

  it.each([
    ['a new file', file('ca.pem', CA, { change: 'create', reason: 'new' })],
    ['the same CAs in other words', file('ca.pem', CA)],
    ['another text', file('etcd.conf', text('ETCD_NAME=pi1'), { reason: 'new' })],
  ])('are not recorded as unread trust for %s', async (_, change) => {
    expect((await put({ files: [change] })).calls).toEqual([expect.any(Object), 'close requests []']);
  });
});

it.each<[Files, 'openrc' | undefined, string | undefined]>([
  [{ enable: true }, 'openrc', 'rc-update -q add etcd default'],
  [{}, 'openrc', undefined],
  [{}, undefined, undefined],
  [{ relabel: ['/srv/a b', '/etc/etcd'] }, undefined, "{ restorecon -R -- '/srv/a b' /etc/etcd || true; }"],
])('after %j under %s runs %s', (files, init, script) => {
  expect(buildPostWriteScript(getLayout(profile, { name: 'pi1', init }), toAction(files), '/backups')).toBe(script);
});
