/** The plain wizard after wrong answers, and with what only some computers find. */
import { expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { askWizardQuestions } from '../../src/frontends/plain/wizard.ts';
import type { WizardDraft } from '../../src/wizard/types.ts';
import { answerByQuestion, scripted, WIZARD, walkWizard } from './scripted.ts';

const hosts = '10.0.11.1';
const DRAFT: WizardDraft = { version: 1, answers: { name: 'attic' }, answered: ['name'], typed: {}, current: 'hosts' };

it('asks again after a number that is not in the list', async () => {
  const { transcript } = await walkWizard({ hosts, topology: '99', review: ['99', 'what'] });
  expect(transcript.filter((line) => line.startsWith('✗'))).toMatchInlineSnapshot(`
    [
      "✗ Type a number from 1 to 2.",
      "✗ Type a number from the list, Enter or q.",
      "✗ Type a number from the list, Enter or q.",
    ]
  `);
});

it('reads the other lines of a pasted list as hosts', async () => {
  const { prompter } = scripted(answerByQuestion({ hosts: '[etcd]' }));
  prompter.takePasted = () => ['pi1 ansible_host=10.0.11.1', 'pi2 ansible_host=10.0.21.1'];
  expect((await askWizardQuestions(prompter, WIZARD))?.hosts?.map(({ name }) => name)).toEqual(['pi1', 'pi2']);
});

it('starts over if the draft is not wanted', async () => {
  const { prompter } = scripted(answerByQuestion({ hosts }));
  prompter.confirm = async () => false;
  expect((await askWizardQuestions(prompter, { ...WIZARD, draft: DRAFT }))?.name).toBe('homelab');
});

it.each([
  [new WizardError('interrupted', 'Interrupted.'), DRAFT, true],
  [new WizardError('interrupted', 'Interrupted.'), undefined, false],
  [new WizardError('state', 'It broke.'), DRAFT, false],
  [new Error('It broke.'), DRAFT, false],
])('says that answers are kept only if some are there at an interruption: %s %#', async (error, preset, isSaid) => {
  const { prompter, transcript } = scripted(() => {
    throw error;
  });
  await expect(askWizardQuestions(prompter, { ...WIZARD, preset })).rejects.toBe(error);
  expect(transcript.includes('Your answers are kept: etcd-wizard new continues with them.')).toBe(isSaid);
});

it('goes on with a host that lets the user not in, and explains a field of a host', async () => {
  const probeHost = vi.fn(async () => ({ lines: [], refusesLogin: true }));
  const { profile, answered } = await walkWizard({ hosts: [hosts, '', 'e 1', '?', 'attic', '<'] }, { probeHost });
  expect([profile.hosts[0]?.name, probeHost.mock.calls.length]).toEqual(['attic', 1]);
  expect(answered.map(({ prompt }) => prompt).filter((each) => /^( {2}|Another)/.test(each))).toMatchInlineSnapshot(`
    [
      "Another user for pi1, or Enter to go on> ",
      "  name [pi1]> ",
      "  name [pi1]> ",
      "  address [10.0.11.1]> ",
    ]
  `);
});

it('names the draft that it offers, and keeps drafts only until the last answer', async () => {
  const { prompter, transcript } = scripted(answerByQuestion({ hosts, review: 'Y' }));
  prompter.confirm = async () => true;
  const saveDraft = vi.fn<typeof WIZARD.saveDraft>(async () => {});
  await askWizardQuestions(prompter, { ...WIZARD, draft: DRAFT, saveDraft });
  expect(transcript.slice(0, 2)).toEqual(['A new cluster "attic" is not finished yet.', 'New cluster']);
  expect(saveDraft.mock.lastCall?.[0]?.current).toBe('review');
});

it('fails if a draft cannot be saved', async () => {
  await expect(walkWizard({ hosts }, { saveDraft: () => Promise.reject(new Error('full')) })).rejects.toThrow('full');
});

it('leaves the review on a capital Q, and says that the answers are kept', async () => {
  const { prompter, transcript } = scripted(answerByQuestion({ hosts, review: 'Q' }));
  expect(await askWizardQuestions(prompter, WIZARD)).toBeUndefined();
  expect(transcript.at(-1)).toBe('Your answers are kept: etcd-wizard new continues with them.');
});

it('checks a download once, when the source of etcd is asked for or a draft goes on at the review', async () => {
  const probeHost = async () => ({ lines: [], etcd: { from: 'package' as const, version: '3.4.23' } });
  const checkDownload = vi.fn(async () => ({ problem: 'No route.' }));
  const drafts: (WizardDraft | undefined)[] = [];
  const saveDraft = async (draft: WizardDraft | undefined) => void drafts.push(draft);
  const { text } = await walkWizard({ hosts }, { probeHost, checkDownload, saveDraft });
  expect([checkDownload.mock.calls.length, text]).toEqual([1, expect.stringContaining('No route.')]);
  const last = drafts.at(-1) ?? expect.unreachable();
  const { downloadProblem: _unchecked, ...answers } = last.answers;
  await walkWizard({}, { checkDownload, preset: { ...last, answers } });
  expect(checkDownload).toHaveBeenCalledTimes(2);
});

it('offers rejected names for editing, and takes "a" for the first suggestion', async () => {
  const addresses = ['192.168.1.7', '192.168.2.7'].map((address) => ({ address, interface: 'wlan0' }));
  const { profile, answered } = await walkWizard(
    { hosts, addressing: 'dns', names: ['pi~1', 'pi1.home'], sanTable: ['x~y', 'a'] },
    { probeHost: async () => ({ lines: [], addresses }) },
  );
  expect(answered.map(({ prompt }) => prompt).filter((each) => each.includes('~'))).toEqual([
    '  pi1> pi~1',
    'Enter when it is right, or type more names and addresses> x~y',
  ]);
  expect(JSON.stringify(profile).match(/192\.168\.\d\.7/g)).toEqual(['192.168.1.7']);
});
