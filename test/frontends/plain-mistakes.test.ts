/** The plain wizard after wrong answers, and with what only some computers find. */
import { expect, it, vi } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { plainWizard } from '../../src/frontends/plain/wizard.ts';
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
  expect((await plainWizard(prompter, WIZARD))?.hosts?.map(({ name }) => name)).toEqual(['pi1', 'pi2']);
});

it('starts over if the draft is not wanted', async () => {
  const { prompter } = scripted(answerByQuestion({ hosts }));
  prompter.confirm = async () => false;
  expect((await plainWizard(prompter, { ...WIZARD, draft: DRAFT }))?.name).toBe('homelab');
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
  await expect(plainWizard(prompter, { ...WIZARD, preset })).rejects.toBe(error);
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
