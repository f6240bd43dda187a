/** Single questions at the border of their rules, and what answers and profiles make of each other. */
import { describe, expect, it } from 'vitest';
import type { ProfileFile } from '../../src/profile/schema.ts';
import { fillWizard, toFilledDraft } from '../../src/wizard/answers-file.ts';
import { isCaBundle, readCaUse } from '../../src/wizard/ca-capabilities.ts';
import { buildAnswers, buildCloneDraft } from '../../src/wizard/from-profile.ts';
import { parseNumbers } from '../../src/wizard/multi-select.ts';
import { parsePresetAnswers } from '../../src/wizard/preset-answers.ts';
import { describeDeletion } from '../../src/wizard/profile-text.ts';
import { describeValidity } from '../../src/wizard/questions/certificates.ts';
import { getMessage, listReviewRows, reduce, startWizard } from '../../src/wizard/reducer.ts';
import { findQuestion } from '../../src/wizard/sequence.ts';
import { changeSettings, openSettings } from '../../src/wizard/settings.ts';
import type { Answers, HostAnswer, QuestionId } from '../../src/wizard/types.ts';
import { next, play, walk } from './walk.ts';

const CONTEXT = { takenNames: [] };
const ask = (id: QuestionId) => findQuestion(id) ?? expect.fail(`no question ${id}`);
const host = (name: string, ...dnsNames: string[]): HostAnswer => ({ name, address: '10.0.0.1', dnsNames, ssh: {} });
const words = (count: number) => Array.from({ length: count }, (_, index) => `n${index}`).join(' ');
const LAB: ProfileFile = { schemaVersion: 1, name: 'lab', hosts: [{ name: 'pi1', address: '10.0.11.1' }] };

it.each<[QuestionId, string, string | undefined, string, Answers?]>([
  ['name', 'in capitals', 'Use lower-case letters, digits and "-", such as my-lab.', 'My Lab!'],
  ['validityDays', 'of one day', undefined, '1'],
  ['validityDays', 'that is no time', 'Type a number of days from 1 to 36500, or a time such as 5 years.', 'long'],
  ['extraSans', 'of 64 names', undefined, words(64)],
  ['extraSans', 'of 65 names', 'At most 64.', words(65)],
  ['clients', 'of 256 names', undefined, words(256)],
  ['clients', 'of 257 names', 'At most 256.', words(257)],
  ['allowedClient', 'of blanks', 'Type a name such as clients.etcd.etcd.', ' '],
  ['allowedClient', 'that is no name', '"a!" is not a DNS name such as clients.etcd.etcd.', 'a!'],
  [
    'allowedPeer',
    'that is the clients’ in other letters',
    'Choose a different name from the clients’: otherwise every client could connect as a member.',
    ' all.Etcd ',
    { allowedClient: 'ALL.etcd' },
  ],
  [
    'names',
    'with one name for neighbours',
    'Each member announces its first name, so it must be its own: a.home is that of pi1 and of pi2.',
    '',
    { hosts: [host('pi1', 'a.home'), host('pi2', 'A.home')] },
  ],
])('checks an answer to %s %s', (id, _, problem, text, answers = {}) => {
  expect(ask(id).validate(text, answers, CONTEXT)).toBe(problem);
});

it('stores answers without the blanks around them', () => {
  expect(ask('allowedClient').parse(' a.etcd ', {})).toEqual({ allowedClient: 'a.etcd' });
  expect(play([next(' dns ')], walk({}, { to: 'addressing' })).answers.addressing).toBe('dns');
});

it('shows the DNS names of each host, and proposes them if the only host has one', () => {
  expect(ask('names').format({ hosts: [host('pi1', 'a.home', 'b.home'), host('pi2')] })).toBe(
    'pi1: a.home b.home\npi2: —',
  );
  expect(ask('addressing').default({ hosts: [host('pi1', 'a.home')] }, CONTEXT)).toBe('dns');
});

it.each([
  ['1', /^1 day, until/],
  ['365', /^365 days \(1 year\), until/],
])('repeats a validity of %s days', (text, echo) => expect(describeValidity(text, 0)).toMatch(echo));

it.each([
  ['https://vault.home/ui/', 'read as https://vault.home'],
  [' https://vault.home ', undefined],
  ['ftp://vault.home/', undefined],
])('says how it reads %j as Vault’s address', (text, echo) => {
  expect(ask('vaultAddress').echo?.(text, 0, CONTEXT)).toBe(echo);
});

it('leaves typed numbers as they are if one is no choice', () => {
  const choices = ['a', 'b'].map((value) => ({ value, label: value, detail: '' }));
  expect(['2', '1 3', '1.0', ''].map((text) => parseNumbers(choices, text))).toEqual(['b', '1 3', '1.0', '']);
});

it('takes a PKCS#12 file for a bundle only if the key was seen in it', () => {
  const isBundle = (keyFile?: string) =>
    isCaBundle({ caFile: '/ca.p12', caSeen: { name: 'ca', selfSigned: true, mayHaveBelow: true, keyFile } });
  expect([isBundle('/ca.p12'), isBundle()]).toEqual([true, false]);
});

it.each([
  [{ client: 'a', peer: 'b' }, 'named'],
  [{ client: 'a' }, 'shared'],
  [{ peer: 'b' }, 'shared'],
])('reads the allowed names %j of a profile as %s', (allowedNames, use) =>
  expect(readCaUse({ allowedNames })).toBe(use),
);

it('names the profile that is about to be deleted', () => {
  expect(describeDeletion('lab')).toEqual({
    what: 'This deletes the saved profile lab. The hosts, the cluster and its certificates stay as they are.',
    question: 'Delete the profile lab?',
  });
});

describe('a profile', () => {
  it.each([{ validityDays: 90 }, { keyAlgorithm: 'rsa-2048' as const }])(
    'with only %j has certificates of its own',
    (certificates) => {
      expect(buildAnswers({ ...LAB, certificates }).answers).toMatchObject({ certificates: 'own', ...certificates });
    },
  );

  it('without addressing uses names if all hosts have one', () => {
    const hosts = [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['a.home'] }];
    expect(buildAnswers({ ...LAB, hosts }).answers.addressing).toBe('dns');
  });

  it('loses in its clone what no question asks, but no field of its hosts', () => {
    const file = { ...LAB, hosts: [{ name: 'pi1', address: '10.0.11.1', dataDir: '/data' }], etcd: { peerPort: 2390 } };
    expect(buildAnswers(file).dropped).toEqual(['hosts[].dataDir', 'etcd.peerPort']);
    expect(buildCloneDraft(file).dropped).toEqual(['etcd.peerPort']);
  });

  it('has its clone ask for further names only if it has some', () => {
    const isAnswered = (extraSans: string[]) =>
      buildCloneDraft({ ...LAB, certificates: { validityDays: 90, extraSans } }).draft.answered.includes('extraSans');
    expect([isAnswered([]), isAnswered(['lb.home'])]).toEqual([true, false]);
  });

  it('gains a section with its first setting, and keeps no empty field of one that goes', () => {
    const { answers } = openSettings(LAB);
    const own: Answers = { ...answers, certificates: 'own', validityDays: 90 };
    const changed = changeSettings(LAB, answers, own);
    expect(changed).toStrictEqual({ ...LAB, certificates: { validityDays: 90 } });
    const { validityDays: _, ...rest } = { ...own, keyAlgorithm: 'rsa-2048' as const };
    expect(changeSettings(changed, own, rest).certificates).toStrictEqual({ keyAlgorithm: 'rsa-2048' });
  });
});

describe('the wizard', () => {
  const review = walk({}, { to: 'review' });

  it('does not let fixed answers be edited', () => {
    const rows = listReviewRows({ ...review, context: { ...CONTEXT, fixed: ['name'] } });
    expect(rows.filter(({ id }) => id === 'name' || id === 'hosts').map(({ editable }) => editable)).toEqual([
      false,
      true,
    ]);
  });

  it('returns from an edit to the question at which it began, although later ones are open', () => {
    const state = play([{ type: 'edit', id: 'name' }, next('other')], walk({}, { to: 'topology' }));
    expect(state).toMatchObject({ current: 'topology', editing: false, answers: { name: 'other' } });
    expect(play([{ type: 'edit', id: 'addressing' }, next()], startWizard()).current).toBe('name');
  });

  it('counts a check as seen when the user leaves it for the review, but no other question', () => {
    const leave = (current: QuestionId, answered: QuestionId[]) =>
      reduce({ ...review, current, answered }, { type: 'edit', id: 'review' }).answered;
    expect([leave('caCheck', []), leave('caCheck', ['caCheck']), leave('name', [])]).toEqual([
      ['caCheck'],
      ['caCheck'],
      [],
    ]);
  });

  it('notes why releases cannot be downloaded', () => {
    expect(reduce(review, { type: 'seenDownload', problem: 'offline' }).answers.downloadProblem).toBe('offline');
  });

  it('stops calling a CA unreadable once another file is named', () => {
    const getText = (caFile: string) =>
      getMessage({ ...review, current: 'caFile', unreadableCa: '/a.pem', answers: { caFile } });
    expect([getText('/a.pem'), getText('/b.pem')]).toEqual(['No certificate can be read from /a.pem.', undefined]);
  });

  it('says which lines of a list it left out, and keeps those of a table out of the field', () => {
    const add = (text: string) => reduce(startWizard(), { type: 'addHosts', text });
    expect(add('name;ip\npi1;10.0.0.1\nTotal;1').notice).toBe('Left out because they are unclear or no hosts: line 3.');
    expect(add('name;ip\na;10.0.0.300\nb;10.0.0.301').error).toBe(
      'Line 2: this is not an IPv4 address: four numbers from 0 to 255.',
    );
  });
});

describe('preset answers', () => {
  const fill = (given: Record<string, unknown>) => fillWizard(CONTEXT, parsePresetAnswers(Object.entries(given)).given);

  it('leave a question open with its label and the reason', async () => {
    const filled = await fill({ hosts: '10.0.0.1', caSource: 'existing' });
    expect(filled.open[0]).toEqual({
      id: 'caFile',
      label: ask('caFile').label,
      why: ask('caFile').validate('', {}, CONTEXT),
    });
    expect(filled.state.current).toBe('caFile');
  });

  it('leave the check of a CA to the user', async () => {
    const draft = toFilledDraft(await fill({ hosts: '10.0.0.1', caSource: 'vault', vaultAddress: 'vault.home' }));
    expect(draft?.current).toBe('caCheck');
    expect(draft?.answered).not.toContain('caCheck');
  });

  it('warn of lines that were left out', async () => {
    const { warnings } = await fill({ hosts: 'name;ip\npi1;10.0.0.1\nTotal;1' });
    expect(warnings).toEqual([expect.stringContaining('no hosts: line 3.')]);
  });

  it('may be empty for a question that is not asked, and are not judged after a rejected one', async () => {
    expect((await fill({ hosts: '10.0.0.1', caFile: '' })).problems).toEqual([]);
    expect((await fill({ hosts: '10.0.0.1', caSource: 'odd', caFile: '/ca.pem' })).problems).toHaveLength(1);
  });

  it.each([{ port: 2222 }, { host: 'pi1.lan' }])('give a host the login %j alone', async (ssh) => {
    const { state } = await fill({ hosts: [{ address: '10.0.0.1', ssh }] });
    expect(state.answers.hosts).toEqual([{ ...host('pi1'), ssh }]);
  });
});
