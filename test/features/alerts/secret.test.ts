/** Which settings and which secret `notify` hands to its run. */
import { writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { afterEach, expect, it } from 'vitest';
import { forgetKnown, hideKnown } from '../../../src/base/secrets/known.ts';
import { buildRequest, type NotifyOptions } from '../../../src/features/alerts/run.ts';
import { settle } from '../../engine/outcome.ts';
import { RequestHome, runAround } from '../request-home.ts';

const home = new RequestHome();
const NTFY = { to: 'ntfy:https://ntfy.example/topic' };
const MAIL = { to: 'mail:me@example.org', server: 'smtps://mail.example', login: 'me' };
const SAVED = `notify: ${JSON.stringify({ ...MAIL, language: 'fr' })}`;
const build = async (options: NotifyOptions, more = '', { interactive = true, isOwn = false } = {}) =>
  buildRequest(home.io({ interactive }), await home.load(more, { isOwn }), 'lab', options);
afterEach(forgetKnown);

it.each<[string, NotifyOptions, interactive: boolean, typed: string | undefined]>([
  ['ntfy asks a user for a token', NTFY, true, 'tk_typed'],
  ['ntfy needs none without a user', NTFY, false, undefined],
  ['a command needs none', { to: 'command:/root/tell' }, true, undefined],
  ['mail ends without its password', MAIL, false, undefined],
  ['Matrix needs a token', { to: 'matrix:https://matrix.example/!a:example' }, true, 'tk_typed'],
  ['a webhook needs its address', { to: 'webhook' }, true, 'https://hooks.example/a'],
])('%s', async (_, options, interactive, typed) => {
  const asked: unknown[] = [];
  const secret = async (question: unknown) => (asked.push(question) > 0 ? typed : undefined);
  const { end, requests } = await runAround(await build(options, '', { interactive }), ['healthy'], { secret });
  expect(home.format({ asked, secrets: requests.map(({ notifySecret }) => notifySecret), ...end })).toMatchSnapshot();
  if (typed) expect(hideKnown(typed, '*')).toBe('*');
});

it.each(['declined', 'nothing-to-do'] as const)('a run that ends as %s announces no test message', async (outcome) => {
  const { end } = await runAround(await build({ to: 'command:/root/tell' }), [outcome]);
  expect(end).toEqual({ outcome, summary: ['(its summary)'] });
});

it.each<[NotifyOptions, object | undefined]>([
  [{}, { ...MAIL, language: 'fr' }],
  [MAIL, { ...MAIL, language: 'fr' }],
  [
    { ...MAIL, login: 'you' },
    { ...MAIL, login: 'you', language: 'en' },
  ],
  [
    { ...MAIL, server: 'smtps://other.example' },
    { ...MAIL, server: 'smtps://other.example', language: 'en' },
  ],
  [{ off: true }, undefined],
])('%j changes saved settings to %j', async (options, notify) => {
  const { edit, profile, notifySecret } = await build({ ...options, dryRun: true }, SAVED);
  expect({ notify: edit?.apply(profile.file).notify, when: edit?.when, notifySecret }).toEqual({
    notify,
    when: 'planned',
    // Another server needs a new secret, for which a dry run has a placeholder.
    notifySecret: options.server === 'smtps://other.example' ? '' : undefined,
  });
});

it('a first plan counts on a secret, and the user’s own file is not changed', async () => {
  expect((await build({ ...NTFY, dryRun: true })).notifySecret).toBe('');
  expect(await build(MAIL, SAVED, { isOwn: true })).not.toHaveProperty('edit');
  expect(home.format(await settle(build({ off: true }, SAVED, { isOwn: true })))).toMatchSnapshot();
});

it.each(['standard input', 'a file'])('a secret from %s is used without a question, and hidden', async (source) => {
  const loaded = await home.load();
  const file = `${home.path}/secret`;
  await writeFile(file, 'tk_given\n', { mode: 0o600 });
  const isFile = source === 'a file';
  const stdin = Readable.from([isFile ? '' : 'tk_given\r\nmore\n']) as never;
  const request = await buildRequest(home.io({ stdin }), loaded, 'lab', { ...NTFY, secretFile: isFile ? file : '-' });
  expect((await runAround(request, ['healthy'])).requests).toMatchObject([
    { notifySecret: 'tk_given', profileName: 'lab' },
  ]);
  expect(hideKnown('tk_given', '*')).toBe('*');
});
