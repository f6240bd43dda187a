/** The CA questions: every path through them, the resulting profile, and changed answers. */

import { describe, expect, it } from 'vitest';
import { parseProfile } from '../../src/profile/parse.ts';
import { getFieldText, getMessage, getQuestion, reduce, startWizard, toDraft } from '../../src/wizard/reducer.ts';
import { listHints } from '../../src/wizard/review.ts';
import { listAskedQuestions } from '../../src/wizard/sequence.ts';
import { buildProfile } from '../../src/wizard/to-profile.ts';
import type { WizardAction } from '../../src/wizard/types.ts';
import { AT_CA, ISSUING, NO_CONTEXT, playScenario, ROOT, SCENARIOS, seen } from './authority-scenarios.ts';
import { goBack, next, play, walk } from './walk.ts';

describe.each(Object.entries(SCENARIOS))('CA setup: %s', (name, { given, seen, asks, ca }) => {
  const atCertificates = playScenario(name);

  it('asks only the questions it needs and writes the answers to the profile', () => {
    expect(atCertificates.current).toBe('certificates');
    const asked = listAskedQuestions(atCertificates.answers).filter((each) => each.step === 'authority');
    expect(asked.map(({ id }) => id)).toEqual(['caSource', ...asks]);
    const done = walk({}, { state: atCertificates });
    expect(done.status).toBe('done');
    const file = buildProfile(done.answers);
    expect(file.ca).toEqual(ca);
    const parsed = parseProfile(file);
    expect(parsed.ok ? [] : parsed.problems).toEqual([]);
  });

  it('resumes a draft at each question with the same result', () => {
    for (const id of asks) {
      const left = playScenario(name, id);
      const again = startWizard(NO_CONTEXT, JSON.parse(JSON.stringify(toDraft(left))));
      expect(again.current).toBe(id);
      const end = walk(given, { state: again, to: 'certificates', ...(seen && { seen }) });
      expect(buildProfile(end.answers).ca).toEqual(ca);
    }
  });

  it('goes back through every question without losing an answer', () => {
    const passed: string[] = [];
    let state = atCertificates;
    while (state.current !== 'caSource') {
      state = reduce(state, { type: 'back' });
      if (getQuestion(state).step === 'authority') passed.unshift(state.current);
    }
    expect(passed).toEqual(['caSource', ...asks]);
    expect(buildProfile(state.answers).ca).toEqual(ca);
    expect(buildProfile(walk({}, { state, to: 'certificates' }).answers).ca).toEqual(ca);
  });
});

it('the CA use becomes "shared", not "dedicated", when an intermediate CA is no longer possible', () => {
  const withKey = playScenario('existing CA, default answers', 'caCheck');
  expect(withKey.answers.caUse).toBe('intermediate');
  const without = walk({ caSigner: 'requests' }, { state: goBack(withKey, 'caSigner'), to: 'caUse' });
  expect(without.current).toBe('caUse');
  // The first choice is "dedicated", a promise that only the user can make.
  expect(getFieldText(without)).toBe('shared');
});

describe('the wizard after a changed CA answer', () => {
  it('discards the certificate details of the previous CA file', () => {
    const named = walk({ caSource: 'existing', caFile: '/ca/int.crt' }, { state: AT_CA, to: 'caSigner' });
    const state = goBack(play([seen('/ca/int.crt', ISSUING)], named), 'caFile');
    expect(state.answers.caSeen).toEqual(ISSUING);
    const other = reduce(state, next('/ca/other.crt'));
    expect(other.answers.caSeen).toBeUndefined();
    expect(reduce(other, seen('/ca/int.crt', ISSUING)).answers.caSeen).toBeUndefined();
  });

  it('reports a CA file without a certificate at its question and at the next one', () => {
    const unread: WizardAction = { type: 'seenCa', file: '/ca/nope.crt', ca: undefined };
    const state = play([next('existing'), next('/ca/nope.crt'), unread], AT_CA);
    expect(state.current).toBe('caSigner');
    expect(getMessage(state)).toMatch(/Cannot read a certificate from \/ca\/nope\.crt: go back/);
    const back = reduce(state, { type: 'back' });
    expect(getMessage(back)).toBe('Cannot read a certificate from /ca/nope.crt.');
    // The user may continue anyway.
    expect(getMessage(play([next()], state))).toBeUndefined();
    const mended = play([next('/ca/ca.crt'), seen('/ca/ca.crt', ROOT)], back);
    expect(getMessage(mended)).toBeUndefined();
    // PKCS#12 is opened by the check, with its password.
    const bundle: WizardAction = { type: 'seenCa', file: '/ca/ca.p12', ca: undefined };
    expect(getMessage(play([next('existing'), next('/ca/ca.p12'), bundle], AT_CA))).toBeUndefined();
  });

  it('asks again for consent to plain HTTP when Vault’s address changes', () => {
    const review = walk({}, { state: playScenario('Vault, plain HTTP, AppRole and one role'), to: 'review' });
    const moved = play([{ type: 'edit', id: 'vaultAddress' }, next('http://10.0.0.5:8200')], review);
    expect([review.current, moved.current]).toEqual(['review', 'vaultPlainHttp']);
    for (const no of [next('no'), next()])
      expect(reduce(moved, no)).toMatchObject({
        current: 'vaultAddress',
        error: expect.stringMatching(/starts with https/),
      });
    // Entering the same address again asks for consent again.
    expect(play([next('no'), next()], moved).current).toBe('vaultPlainHttp');
    // A new address needs another CA check.
    expect(reduce(moved, next('agreed')).current).toBe('caCheck');
    const https = play([{ type: 'edit', id: 'vaultAddress' }, next('https://10.0.0.5:8200')], review);
    expect(https.current).toBe('vaultCa');
  });

  it('asks again for the CA use when the CA key is no longer available', () => {
    const review = walk({}, { state: playScenario('existing CA, default answers'), to: 'review' });
    const without = play([{ type: 'edit', id: 'caSigner' }, next('requests')], review);
    expect([review.current, without.current]).toEqual(['review', 'caUse']);
    expect(play([next('shared'), next('')], without)).toMatchObject({ current: 'review' });
  });

  it('omits answers about the previous CA source from the profile', () => {
    const review = walk({}, { state: playScenario('Vault, every option'), to: 'review' });
    const state = play([{ type: 'edit', id: 'caSource' }, next('self-signed')], review);
    expect(state.current).toBe('review');
    expect(buildProfile(state.answers).ca).toEqual({ source: 'self-signed' });
    expect(listHints(state.answers)).toEqual([]);
  });

  it('drops the key algorithm for Vault, whose roles define it', () => {
    const custom = walk({ certificates: 'own', keyAlgorithm: 'rsa-4096' }, { state: AT_CA, to: 'validityDays' });
    const own = play([{ type: 'edit', id: 'caSource' }, next('vault')], custom);
    expect(listAskedQuestions(own.answers).map(({ id }) => id)).not.toContain('keyAlgorithm');
    const { certificates } = buildProfile({ ...own.answers, vaultAddress: 'https://v', validityDays: 30 });
    expect(certificates).toEqual({ validityDays: 30 });
  });
});
