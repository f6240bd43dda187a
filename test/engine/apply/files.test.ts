/** What is recorded, stopped and sent for rarer files, in its order. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { putFiles } from '../../../src/engine/apply/files.ts';
import type { ApplyContext } from '../../../src/engine/options.ts';
import BOOT from '../../../src/hosts/scripts/boot.sh';
import type { ActionOf, Content, FileChange } from '../../../src/plan/types.ts';
import { profileOf } from '../../etcd/fixtures.ts';
import { fakeTransport } from '../../support/fake-transport.ts';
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

/** @param fails the name of a call that does so */
async function put(files: Files, fails?: string) {
  const calls: unknown[] = [];
  const note = (name: string) => async (value: unknown, more?: unknown) => {
    calls.push(`${name} ${JSON.stringify(value)}${typeof more === 'boolean' ? ` ${more}` : ''}`);
    if (name === fails) throw new WizardError('state', `${name} fails.`);
  };
  const host = fakeTransport('pi1', (script, { input, label }) => {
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
    ['record', 0],
    ['unread trust', 0],
    ['stop', 0],
    ['close requests', 1],
  ])('end the step if the call "%s" fails, with %i bundles sent', async (fails, sent) => {
    const files = [file('peer.pem', imported), file('ca.pem', CA, { reason: 'new' })];
    const end = await put({ files, whileStopped: true }, fails);
    expect(end).toMatchObject({ error: { what: `${fails} fails.` } });
    expect(end.calls.filter((call) => typeof call === 'object')).toHaveLength(sent);
  });
});

describe('the step that writes files', () => {
  async function send(files: Files, more: object, code = 0) {
    const sent: { text: string; privileged?: boolean }[] = [];
    const host = fakeTransport('pi1', (_, { input, privileged }) => {
      sent.push({ text: String(input), privileged });
      return { code };
    });
    const state = { read: async () => ({ ca: {} }), requests: { archive: async () => undefined } };
    const touched = new Set();
    const context = {
      profile,
      stamp: 'STAMP',
      transports: new Map([['pi1', host]]),
      state,
      touched,
      emit() {},
      ...more,
    };
    const end = await settle(putFiles(context as unknown as ApplyContext, toAction(files)));
    return { end, sent, touched: [...touched] };
  }
  const conf = file('etcd.conf', text(''));

  it('fails if a mode cannot be corrected', async () => {
    const { end } = await send({ files: [{ ...conf, change: 'mode' }] }, {}, 1);
    expect(end).toMatchObject({ error: { what: 'pi1: permissions and ownership could not be fixed.' } });
  });

  it.each([
    [undefined, true],
    [{}, false],
  ])(
    'with the embedded cluster %j works as root, keeps backups and enables the unit: %s',
    async (embedded, expected) => {
      const { sent, touched } = await send({ files: [conf], enable: true }, { embedded });
      const { text = '', privileged } = sent[0] ?? {};
      const has = ['/var/backups/etcd-wizard/homelab/STAMP', 'enable etcd.service'].map((each) => text.includes(each));
      expect([privileged, ...has]).toEqual([expected, expected, expected]);
      expect(touched).toEqual(['pi1']);
    },
  );
});
