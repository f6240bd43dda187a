/** What the wizard saves and tells the app, and how it gets past hosts that are slow or refuse. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { Wizard, type WizardProps } from '../../components/screens/wizard/wizard.tsx';
import type { AppServices, HostProbe } from '../../components/services.ts';
import type { Answers, DownloadCheck, QuestionId } from '../../src/wizard/types.ts';
import { draw, KEY } from './draw.tsx';
import { holdCalls } from './render-hook.tsx';
import { LAB, wizardAt } from './wizard-at.tsx';

const OK: HostProbe = { state: 'ok', summary: 'Debian', warnings: [] };
const FAILED: HostProbe = { state: 'failed', what: 'refused', next: [] };
const waitFor = (check: () => void) => vi.waitFor(check, { timeout: 4000, interval: 2 });

function open(at: QuestionId, answers: Answers, more: Partial<AppServices> = {}, props: Partial<WizardProps> = {}) {
  const { services } = wizardAt(at, answers, Object.keys(answers) as QuestionId[], { cluster: more });
  const given = { services, prompts: new PromptQueue(), onCancel: vi.fn(), onDraft: vi.fn(), onSaved: vi.fn() };
  const drawing = draw(<Wizard {...given} {...props} />);
  onTestFinished(drawing.close);
  return { ...drawing, ...given };
}

describe('the end of the wizard', () => {
  test('saves the profile once, deletes the draft, and only then hands the answers over', async () => {
    const saving = holdCalls<[unknown], string>();
    const deleting = holdCalls<[], void>();
    const saveDraft = async (draft: unknown) => (draft === undefined ? deleting.call() : undefined);
    const { shows, press, onSaved } = open('review', LAB, { saveProfile: saving.call, saveDraft });
    await shows('Show the plan');
    await press(KEY.enter, KEY.enter, KEY.down);
    await shows('change');
    expect([saving.calls.length, deleting.calls.length]).toEqual([1, 0]);
    saving.calls[0]?.resolve('lab.yaml');
    await waitFor(() => expect(deleting.calls).toHaveLength(1));
    expect(onSaved).not.toHaveBeenCalled();
    deleting.calls[0]?.resolve();
    const draft = {
      version: 1,
      current: 'review',
      answers: LAB,
      answered: expect.arrayContaining(['hosts']),
      typed: {},
    };
    await waitFor(() => expect(onSaved.mock.calls).toMatchObject([[{ name: 'lab' }, false, draft]]));
  });

  test('waits for the check of a download that the user has overtaken', async () => {
    const { calls, call } = holdCalls<[string], DownloadCheck>();
    const probeHost = async (): Promise<HostProbe> => ({ ...OK, etcd: { from: 'package', version: '3.4.23' } });
    const { press, onSaved } = open('review', LAB, { probeHost, checkDownload: call });
    await waitFor(() => expect(calls).toHaveLength(1));
    await press(KEY.enter);
    await waitFor(() => expect(calls).toHaveLength(2));
    calls[1]?.resolve({ problem: 'No route.' });
    await waitFor(() => expect(onSaved.mock.lastCall?.[2].answers.downloadProblem).toBe('No route.'));
  });

  test('saves the newest patch release that the check has found', async () => {
    const probeHost = async (): Promise<HostProbe> => ({ ...OK, etcd: { from: 'package', version: '3.4.23' } });
    const checkDownload = async () => ({ release: '3.6.99', problem: '' });
    const { press, shows, onSaved } = open('review', LAB, { probeHost, checkDownload });
    await shows('3.6.99');
    await press(KEY.enter);
    await waitFor(() => expect(onSaved.mock.lastCall?.[0].etcd).toMatchObject({ version: '3.6.99' }));
  });

  test('shows a draft that cannot be saved', async () => {
    const { shows, text } = open('topology', LAB, { saveDraft: () => Promise.reject(new Error('The disk is full.')) });
    await shows('The disk is full.');
    expect(text()).not.toMatch(/leave|start over/);
  });

  test('keeps the answers on ^X, and none after ^R', async () => {
    const { shows, press, text, onCancel, onDraft } = open('topology', LAB);
    await shows('^R start over');
    await press('\x18', '\x12');
    await shows('Which hosts');
    expect(text()).not.toContain('start over');
    await press(KEY.escape);
    const kept = 'Your answers are kept: New cluster continues where you left off.';
    await waitFor(() => expect(onCancel.mock.calls).toEqual([[kept], [undefined]]));
    expect([onDraft.mock.calls[0], onDraft.mock.lastCall]).toEqual([[true], [false]]);
  });
});

test('the result of a download check is kept in the draft', async () => {
  const probeHost = async (): Promise<HostProbe> => ({ ...OK, etcd: { from: 'nowhere' } });
  const { services } = open('topology', LAB, { probeHost, checkDownload: async () => ({ problem: 'No route.' }) });
  await waitFor(() => expect(services.drafts.at(-1)).toMatchObject({ answers: { downloadProblem: 'No route.' } }));
});

describe('hosts that are still connecting after Enter', () => {
  async function connect() {
    const { calls, call } = holdCalls<Parameters<AppServices['probeHost']>, HostProbe>();
    const screen = open('hosts', LAB, { probeHost: call });
    await waitFor(() => expect(calls).toHaveLength(3));
    await screen.press(KEY.enter);
    await screen.shows('If a host needs anything else');
    return { ...screen, calls, list: () => calls.map(({ args: [{ name, ssh }] }) => `${ssh?.user}@${name}`) };
  }

  test.each([
    ['again once with a password for all', true, OK, ['pi@pi2', 'pi@pi3']],
    ['not again without that consent', false, OK, []],
    ['not again if none took the password', true, FAILED, []],
  ])('are tried %s', async (_title, isForAll, first, repeated) => {
    const { calls, prompts, shows, list } = await connect();
    prompts.consent = { isForAll };
    for (const [index, { resolve }] of calls.entries()) resolve(index === 0 ? first : FAILED);
    await waitFor(() => expect(list().slice(3)).toEqual(repeated));
    for (const { resolve } of calls.slice(3)) resolve(FAILED);
    await shows('Which hosts');
    expect([list().slice(3), prompts.consent]).toEqual([repeated, undefined]);
  });

  test('do not lead on after the user has gone back to them', async () => {
    const { calls, press, shows, prompts, text } = await connect();
    await press(KEY.escape);
    await shows('Which hosts');
    prompts.consent = { isForAll: true };
    for (const { resolve } of calls) resolve(OK);
    await waitFor(() => expect(prompts.consent).toBeUndefined());
    await press(KEY.up);
    await shows('❯ pi3');
    expect(text()).toContain('Which hosts');
  });

  test('get another user only where the former was not let in', async () => {
    const { calls, press, shows, list } = await connect();
    calls[0]?.resolve(OK);
    void calls[1]?.args[1].secret({ id: 'pi2', kind: 'ssh-password', prompt: 'Password of pi', retry: false });
    await shows('^N other user');
    await press('\x0e');
    await shows('Who logs in');
    await press(KEY.clear, 'admin', KEY.enter);
    await waitFor(() => expect(list().slice(3)).toEqual(['admin@pi2', 'admin@pi3']));
  });
});

test('the settings of a saved cluster are left from their list only, and have no keys of a new cluster', async () => {
  const onCancel = vi.fn();
  const { shows, press, text } = open('review', LAB, {}, { settingsOf: 'lab', onCancel });
  await shows('lab   settings');
  expect(text()).not.toMatch(/\^X|\^R/);
  await press(KEY.down, KEY.enter);
  await shows('❯ lab');
  await press(KEY.escape);
  await shows('Show the plan');
  expect(onCancel).not.toHaveBeenCalled();
  await press(KEY.escape);
  await waitFor(() => expect(onCancel).toHaveBeenCalledTimes(1));
});

test('a choice starts at the former answer, and n at the CA opens the names of the certificates', async () => {
  const { shows, press, text } = open('caSource', { ...LAB, caSource: 'existing' });
  await shows('n more names');
  expect(text()).toMatch(/❯ .*existing/i);
  expect(text()).toMatch(/^ {3}pi1 {2}10\.0\.11\.1$/m);
  await press('n');
  await shows('other names');
});
