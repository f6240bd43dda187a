/** Prompts during a run: what answers them and what does not. */
import { describe, expect, test, vi } from 'vitest';
import { PromptQueue } from '../../components/prompt-queue.ts';
import { PromptScreen } from '../../components/screens/prompt-screen.tsx';
import { fakePlan } from '../terminal/fixtures/services.ts';
import { draw, KEY } from './draw.tsx';

const show = (tree: React.ReactNode) => draw(tree, { columns: 100, rows: 30 });

describe('a prompt', () => {
  test('never shows a secret', async () => {
    const answer = vi.fn();
    const { shows, press, text } = show(
      <PromptScreen
        prompt={{
          kind: 'secret',
          secret: { id: 'a', kind: 'sudo-password', prompt: 'password for pi', retry: false },
          answer,
        }}
      />,
    );
    await shows('password for pi');
    await press('hunter2');
    await shows('•••••••');
    expect(text()).not.toContain('hunter2');
    await press(KEY.enter);
    expect(answer).toHaveBeenCalledWith('hunter2', undefined);
  });

  test.each([
    ['ssh-password', { isForAll: true, usesKey: true }],
    ['sudo-password', { isForAll: true }],
    ['ca-passphrase', undefined],
  ] as const)('offers to try it on the other hosts, and a key only for a login: %s', async (kind, expected) => {
    const answer = vi.fn();
    const secret = { id: 'a', kind, prompt: 'password for pi', retry: false };
    const { shows, press } = show(
      <PromptScreen prompt={{ kind: 'secret', secret, answer }} consent={{ isForAll: true, usesKey: true }} />,
    );
    await shows('password for pi');
    await press('hunter2', KEY.enter);
    expect(answer).toHaveBeenCalledWith('hunter2', expected);
  });

  test('shows the fingerprint of an unknown host key on its own line and accepts only y', async () => {
    const answer = vi.fn();
    const { shows, press, text } = show(
      <PromptScreen
        prompt={{
          kind: 'host-key',
          keys: [
            {
              host: 'pi1',
              address: '10.0.11.1',
              type: 'ssh-ed25519',
              fingerprint: 'SHA256:uNiVztksCsDhcc0u9e8BrPLE4TQz5o0Gx1c0Ff1bBnM',
            },
          ],
          answer,
        }}
      />,
    );
    await shows('SHA256:');
    expect(
      text()
        .split('\n')
        .map((line) => line.trim()),
    ).toContain('SHA256:uNiVztksCsDhcc0u9e8BrPLE4TQz5o0Gx1c0Ff1bBnM');
    // A key still held down from the previous prompt: the user cannot have read this one.
    await press('y', KEY.enter, ' ', 'x');
    expect(answer).not.toHaveBeenCalled();
    await shows('it matches');
    await press('y');
    expect(answer).toHaveBeenCalledWith(true);
  });

  test('does not accept a plan with a blocking finding', async () => {
    const answer = vi.fn();
    const plan = fakePlan();
    plan.findings = [
      {
        id: 'clock-skew',
        severity: 'stop',
        hosts: ['pi3'],
        what: 'its clock is 3 h behind',
        why: 'Certificates would look not yet valid.',
        remedy: ['sudo timedatectl set-ntp true'],
      },
    ];
    const { shows, press, text } = show(<PromptScreen prompt={{ kind: 'plan', plan, changed: false, answer }} />);
    await shows('sudo timedatectl set-ntp true');
    expect(text()).not.toContain('y do it');
    await press('y', KEY.enter);
    await shows('back to the plan');
    expect(answer).not.toHaveBeenCalled();
  });

  test('starts a plan with its complete warnings, has their remedies one key away, and the changes below', async () => {
    const plan = fakePlan();
    const sentence =
      'A CA for etcd alone closes this: have one signed by it, and name that one in the profile of this cluster.';
    plan.findings = Array.from({ length: 8 }, (_, index) => ({
      id: `f${index}`,
      severity: 'warn' as const,
      hosts: [],
      what: `finding ${index}, which is long enough to be broken somewhere before it has come to its end`,
      why: 'Because.',
      remedy: [sentence],
    }));
    const { shows, press, text } = show(
      <PromptScreen prompt={{ kind: 'plan', plan, changed: false, answer: () => {} }} />,
    );
    await shows('y do it');
    expect(text()).toMatch(/❯ ▲ finding 0[^\n]*\n {5}\S/);
    expect(text()).not.toContain('A CA for etcd alone');
    await press(KEY.enter);
    await shows('back to the plan');
    expect(text().replace(/\s+/g, ' ')).toContain(sentence);
    await press(KEY.escape, KEY.end);
    await shows('start etcd together');
  });

  test('answers the keys of several hosts at once, and later ones on a page of their own', async () => {
    const questions = new PromptQueue();
    const ask = (host: string) =>
      questions.interaction.acceptHostKey({ host, address: host, type: 'ssh-ed25519', fingerprint: `SHA256:${host}` });
    const answers = [ask('pi1'), ask('pi2')];
    const both = questions.current();
    expect(both).toMatchObject({ kind: 'host-key', keys: [{ host: 'pi1' }, { host: 'pi2' }] });
    answers.push(ask('pi3'));
    // What was shown is answered, and nothing else; a second press comes too late.
    for (const _ of [1, 2]) if (both?.kind === 'host-key') both.answer(true);
    expect(questions.current()).toMatchObject({ keys: [{ host: 'pi3' }] });
    questions.declineAll();
    expect(await Promise.all(answers)).toEqual([true, true, false]);
  });

  test.each([
    ['nothing', [], { isForAll: true, usesKey: true }],
    ['the key', [KEY.tab], { isForAll: true, usesKey: false }],
    ['the other hosts', ['\x0f'], { isForAll: false, usesKey: true }],
  ])('a password comes with what the user agreed to, without %s', async (_what, keys, consent) => {
    const answer = vi.fn();
    const secret = { id: 'pi1', kind: 'ssh-password' as const, prompt: 'Password of pi', retry: false };
    const offered = { isForAll: true, usesKey: true };
    const { shows, press } = show(<PromptScreen prompt={{ kind: 'secret', secret, answer }} consent={offered} />);
    await shows('[x] use a key from now on');
    await press(...keys, 'hunter22', KEY.enter);
    expect(answer).toHaveBeenCalledWith('hunter22', consent);
  });

  test('offers no consent with a password where nothing would act on it', async () => {
    const answer = vi.fn();
    const secret = { id: 'pi1', kind: 'ssh-password' as const, prompt: 'Password of pi', retry: false };
    const { shows, press, text } = show(<PromptScreen prompt={{ kind: 'secret', secret, answer }} />);
    await shows('Password of pi');
    expect(text()).not.toContain('[x]');
    await press('hunter22', KEY.enter);
    expect(answer).toHaveBeenCalledWith('hunter22', undefined);
  });

  test('a password is offered to the other hosts only if the user agreed', async () => {
    const questions = new PromptQueue();
    const ask = (host: string, mayBeEmpty = false) =>
      questions.interaction.secret({ id: host, kind: 'ssh-password', prompt: host, retry: false, mayBeEmpty });
    const first = ask('pi1');
    const prompt = questions.current();
    if (prompt?.kind === 'secret') prompt.answer('hunter22', { isForAll: true, usesKey: false });
    expect(await first).toBe('hunter22');
    expect(await ask('pi2', true)).toBe('');
    questions.consent = undefined;
    const other = ask('pi3', true);
    expect(questions.current()).toMatchObject({ kind: 'secret', secret: { id: 'pi3' } });
    questions.declineAll();
    expect(await other).toBeUndefined();
  });
});
