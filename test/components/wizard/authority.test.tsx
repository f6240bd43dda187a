/** The wizard's CA questions on screen: keys, secret prompts and the CA check. */

import { resolve } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import type { AuthorityProbe } from '../../../components/services.ts';
import type { CaAnswer } from '../../../src/ca/existing/check-answer.ts';
import type { Answers, QuestionId } from '../../../src/wizard/types.ts';
import type { FakeOptions } from '../../terminal/fixtures/services.ts';
import { answerQuestions, returnToQuestion, waitForQuestion } from '../answer-questions.ts';
import { draw, drawApp, KEY, waitFor } from '../draw.tsx';
import { LAB, wizardAt } from '../wizard-at.tsx';

const VAULT: Answers = {
  caSource: 'vault',
  vaultAddress: 'http://127.0.0.1:8200',
  vaultPlainHttp: 'agreed',
  vaultAuth: 'userpass',
  vaultReady: 'ready',
  vaultRoles: 'own',
};
const at = (current: QuestionId, answers: Answers, options: Partial<FakeOptions> = {}) =>
  wizardAt(current, { ...LAB, ...answers }, undefined, options);

const LINES: AuthorityProbe['lines'] = [
  { state: 'ok', text: 'Vault at https://vault.home:8200 is reachable and unsealed.', next: [] },
  { state: 'note', text: 'The token ends in 20 minutes.', next: [] },
  { state: 'warn', text: 'etcd accepts any certificate it signs.', next: [] },
  {
    state: 'failed',
    text: 'The role etcd-pi1 does not allow 10.0.11.1. \x1b[31mVault says: not allowed',
    next: ['Allow IP addresses in that role:', 'vault write pki/roles/etcd-pi1 allow_ip_sans=true'],
  },
];
function found(name: string, fingerprint: string) {
  return { name, fingerprint: `SHA256:${fingerprint}`, certFile: '/etc/kubernetes/pki/etcd/ca.crt' };
}

describe('an existing CA in the wizard', () => {
  test('is read from its file, checked and saved to the profile', async () => {
    const seen = { '/ca/ca.crt': { name: 'Root', selfSigned: true, mayHaveBelow: true, keyFile: '/ca/secret.key' } };
    const { tree, services, onSaved } = at('caSource', {}, { seen, authority: { lines: LINES.slice(0, 1) } });
    const screen = draw(tree);
    const { shows, press, text } = screen;
    await answerQuestions(screen, { caSource: 'existing' }, 'caFile');
    await press(KEY.enter);
    await shows('✗ Type the path to a file');
    await answerQuestions(screen, { caFile: '/ca/ca.crt' }, 'caKey');
    await shows('/ca/secret.key');
    await answerQuestions(screen, {}, 'caUse');
    await shows('❯ to sign a separate CA for etcd');
    await answerQuestions(screen, {}, 'caCheck');
    await shows('No problems found.');
    expect(text()).toContain('✓ Vault at');
    await answerQuestions(screen);
    await press(KEY.enter);
    await waitFor(() => expect(onSaved).toHaveBeenCalled());
    const ca = {
      source: 'existing',
      existing: { certFile: '/ca/ca.crt', keyFile: '/ca/secret.key', intermediate: true },
    };
    expect(services.saved).toMatchObject([{ name: 'lab', ca }]);
    expect(services.probed).toMatchObject([{ name: 'lab', ca }]);
  });

  test('refuses a key as the certificate, and proposes the key that belongs to a corrected path', async () => {
    const inspectCa = async (file: string) => (file.endsWith('.key') ? ('key' as const) : undefined);
    const screen = draw(at('caSource', {}, { cluster: { inspectCa } }).tree);
    await answerQuestions(screen, { caSource: 'existing' }, 'caFile');
    await screen.press('/pki/home.key', KEY.enter);
    await screen.shows(/❯ \/pki\/home\.key\s+✗ This file is a private key/);
    await answerQuestions(screen, { caFile: '/pki/hmoe.crt' }, 'caUse');
    await returnToQuestion(screen, 'caFile');
    await answerQuestions(screen, { caFile: 'pki/home.crt' }, 'caKey');
    await screen.shows(`❯ ${resolve('pki/home.key').slice(0, 70)}`);
  });

  test('stays at the question for a file that cannot work', async () => {
    const checkCaAnswer = async ({ certFile, keyFile }: CaAnswer) =>
      (keyFile ?? certFile).includes('pi1') ? 'Wrong file.' : undefined;
    const screen = draw(at('caSource', {}, { cluster: { checkCaAnswer } }).tree);
    await answerQuestions(screen, { caSource: 'existing' }, 'caFile');
    await screen.press('/pki/pi1.crt', KEY.enter);
    await screen.shows(/❯ \/pki\/pi1\.crt\s+✗ Wrong file/);
    await answerQuestions(screen, { caFile: '/pki/ca.crt' }, 'caKey');
    await screen.press('.pi1', KEY.enter);
    await screen.shows(/\.pi1\s+✗ Wrong file/);
    await answerQuestions(screen, { caKey: '/pki/ca.key' }, 'caUse');
  });

  test('is offered and used from the host on which a connection test finds it', async () => {
    const ca = { ...found('etcd-ca', 'AA:BB'), keyFile: '/etc/kubernetes/pki/etcd/ca.key' };
    const { tree, services } = at('caSource', {}, { found: { '10.0.21.1': ca } });
    const screen = draw(tree);
    await screen.shows('the CA on pi2');
    await answerQuestions(screen, { caSource: 'the CA on pi2' }, 'caCheck');
    await screen.shows('No problems found.');
    expect(services.probed[0]?.ca).toMatchObject({ dedicated: true, existing: { host: 'pi2', keyFile: ca.keyFile } });
  });
});

describe('the CA check', () => {
  test('runs before questions with a default are answered, such as the name', async () => {
    const { name: _name, ...unnamed } = LAB;
    const { tree, services } = wizardAt('caSource', unnamed);
    const screen = draw(tree);
    await answerQuestions(screen, { caSource: 'existing', caFile: '/ca/ca.crt' }, 'caCheck');
    await screen.shows('No problems found.');
    expect(services.probed).toMatchObject([{ name: 'homelab', ca: { source: 'existing' } }]);
  });

  const lines = { lines: LINES };

  test('shows each result with a symbol, escapes control characters and puts commands on their own lines', async () => {
    await draw(at('caCheck', VAULT, { authority: lines }).tree).matchesSnapshot('The role etcd-pi1');
  });

  test('keeps its result until the user presses r or changes an answer', async () => {
    const { tree, services, onSaved } = at('vaultUse', { ...VAULT, vaultRoles: 'one' }, { authority: lines });
    const screen = draw(tree);
    const { shows, press } = screen;
    const checkAgain = async () => {
      await answerQuestions(screen, {}, 'caCheck');
      await shows('1 problem found');
    };
    await checkAgain();
    await returnToQuestion(screen, 'vaultUse');
    await checkAgain();
    expect(services.probed).toHaveLength(1);
    await press('r');
    await shows('1 problem found');
    await waitFor(() => expect(services.probed).toHaveLength(2));
    await returnToQuestion(screen, 'vaultUse');
    await press(KEY.down);
    await checkAgain();
    expect(services.probed).toHaveLength(3);
    await press(KEY.enter);
    await waitFor(() => expect(onSaved).toHaveBeenCalled());
  });

  test('lets the user continue while it runs and repeats its problems in the settings', async () => {
    const slow = at('caCheck', VAULT, { pace: 60_000, authority: lines });
    const first = draw(slow.tree);
    await first.shows('checking');
    expect(first.text()).toContain('⏎ skip');
    await answerQuestions(first);
    await returnToQuestion(first, 'caCheck');
    await first.shows('checking');
    // The one that was left was canceled.
    expect(slow.services.probed).toHaveLength(2);
    await returnToQuestion(first, 'vaultUse');

    const second = draw(at('caCheck', VAULT, { authority: lines }).tree, { columns: 80, rows: 50 });
    await second.shows('1 problem');
    expect(second.text()).toContain('⏎ next');
    await answerQuestions(second);
    expect(second.text()).toContain('The CA check found a problem');
  });

  test.each([
    ['vault-token', 'Vault token required'],
    ['ca-passphrase', 'CA key passphrase required'],
  ] as const)('asks for a masked secret (%s) and lets the user continue without it', async (asks, words) => {
    const { tree, services, onSaved } = at('caCheck', VAULT, { authority: { ...lines, asks } });
    const screen = draw(tree);
    const { shows, press, text } = screen;
    await shows(words);
    expect(screen.lines().at(-1)?.trim()).toBe('⏎ continue   esc skip');
    await press('hunter2');
    expect(text()).toContain('•••••••');
    expect(text()).not.toContain('hunter2');
    await press(KEY.enter);
    await shows('1 problem found');
    await press('r');
    await shows(words);
    await press(KEY.escape);
    await shows('Check canceled.');
    expect(JSON.stringify([services.drafts, services.probed])).not.toContain('hunter2');
    await press(KEY.enter);
    await waitFor(() => expect(onSaved).toHaveBeenCalled());
  });
});

describe('the wizard with Vault', () => {
  test('requires consent to plain HTTP and returns to the address if the user declines', async () => {
    const screen = draw(at('caSource', {}).tree);
    const { shows, press } = screen;
    await answerQuestions(screen, { caSource: 'Vault' }, 'vaultAddress');
    await press('vault.home/');
    await shows('read as https://vault.home');
    await press(KEY.clear, 'vault home');
    await shows('✗ Start with https://, such as https://vault.home:8200.');
    await answerQuestions(screen, { vaultAddress: 'http://10.0.0.5:8200' }, 'vaultPlainHttp');
    await shows('❯ no');
    await press(KEY.enter);
    await shows('✗ Type an address that starts with https://');
    await shows('❯ http://10.0.0.5:8200');
    await answerQuestions(screen, { vaultPlainHttp: 'yes' }, 'vaultNamespace');
  });

  test.each([
    ['10 000 characters', `\x1b[200~https://${'a'.repeat(10_000)}\x1b[201~`, 'the limit is 1024 characters'],
    ['control characters', '\x1b[200~https://v\x1b[31m\x07.home\x1b[201~', 'were removed'],
    ['several lines', '\x1b[200~https://v\nhttps://w\x1b[201~', '✗'],
  ])('reports %s in the Vault address', async (_case, typed, words) => {
    const drawing = draw(at('vaultAddress', VAULT).tree, { columns: 60, rows: 20 });
    await drawing.shows('Where is Vault?');
    await drawing.press(typed);
    await drawing.shows(words);
  });

  test('saves the profile and sets up Vault in the first run', async () => {
    const answers: Answers = {
      ...VAULT,
      vaultReady: 'prepare',
      vaultRoles: 'host',
      vaultMount: 'pki-etcd',
      vaultUser: 'etcd-{host}',
    };
    const answered = Object.keys({ ...LAB, ...answers, vaultNamespace: '' }) as QuestionId[];
    const { services } = wizardAt(
      'vaultRoles',
      { ...LAB, ...answers, vaultNamespace: '' },
      answered.filter((id) => id !== 'vaultRoles'),
    );
    const operate = vi.spyOn(services, 'operate');
    const screen = drawApp(services, { start: 'new' });
    const { onExit } = screen;
    await waitForQuestion(screen);
    await screen.press(KEY.enter);
    await waitFor(() => expect(operate.mock.lastCall?.[1]).toEqual({ kind: 'replay', preparesVault: true }));
    expect(onExit).not.toHaveBeenCalled();
    expect(services.saved).toMatchObject([{ ca: { source: 'vault', dedicated: true } }]);
  });
});
