import { describe, expect, it } from 'vitest';
import { listOfferedCas } from '../../src/wizard/found-ca.ts';
import { getQuestion, reduce, startWizard, toDraft } from '../../src/wizard/reducer.ts';
import { buildProfile } from '../../src/wizard/to-profile.ts';
import type { WizardAction, WizardState } from '../../src/wizard/types.ts';
import { AT_CA, ETCD_CA, found, NO_CONTEXT, startAtCa } from './authority-scenarios.ts';
import { next, play, walk } from './walk.ts';

describe('a discovered CA', () => {
  const hosts = play([found('10.0.11.1', ETCD_CA)], AT_CA);
  const offers = (state: WizardState) =>
    getQuestion({ ...state, current: 'caSource' })
      .choices?.(state.answers)
      .map(({ label, detail }) => `${label}: ${detail}`)
      .slice(3);

  it('is offered with its name and fingerprint', () => {
    expect(offers(hosts)).toEqual(['the CA on pi1: kubeadm CA "etcd-ca", SHA256:AA:BB:CC:DD…']);
  });

  it('is offered once for several hosts, on the host that has its key', () => {
    const { keyFile: _, ...publicPart } = ETCD_CA;
    const other = { ...publicPart, fingerprint: 'SHA256:00', name: 'other' };
    const state = play([found('10.0.11.1', publicPart), found('10.0.21.1', ETCD_CA), found('10.0.31.1', other)], AT_CA);
    expect(offers(state)).toEqual([
      'the CA on pi2: kubeadm CA "etcd-ca", SHA256:AA:BB:CC:DD…',
      'the CA on pi3: kubeadm CA "other", SHA256:00; its key is missing',
    ]);
  });

  it('is offered from this machine but not restored from a draft', () => {
    const state = startAtCa({ takenNames: [], caHere: ETCD_CA });
    expect(offers(state)?.[0]).toMatch(/^the CA on this computer: kubeadm CA/);
    const chosen = reduce(state, next('found:'));
    expect(buildProfile(chosen.answers).ca).toEqual({
      source: 'existing',
      dedicated: true,
      existing: { certFile: ETCD_CA.certFile, keyFile: ETCD_CA.keyFile },
    });
    expect(offers(startWizard(NO_CONTEXT, toDraft(chosen)))).toEqual([]);
  });

  it('is offered with control characters in its name escaped', () => {
    expect(offers(play([found('10.0.11.1', { ...ETCD_CA, name: 'x\x1b[31m' })], AT_CA))?.[0]).toContain('x\\x1b[31m');
  });

  it('is withdrawn when its host is removed or changed, which reopens the CA question', () => {
    const chosen = walk({ caSource: 'found:10.0.11.1' }, { state: hosts, to: 'review' });
    expect(chosen.current).toBe('review');
    for (const change of [
      { type: 'removeHost', index: 0 },
      { type: 'editHost', index: 0, field: 'address', text: '10.0.11.9' },
      { type: 'editHost', index: 0, field: 'ssh', text: 'root@10.0.11.1' },
    ] satisfies WizardAction[]) {
      const changed = reduce(chosen, change);
      expect(listOfferedCas(changed.answers)).toEqual([]);
      expect(reduce(changed, next())).toMatchObject({ status: 'asking', current: 'caSource' });
    }
    const renamed = reduce(chosen, { type: 'editHost', index: 0, field: 'name', text: 'attic' });
    expect(buildProfile(renamed.answers).ca?.existing?.host).toBe('attic');
  });

  it('is ignored if found through another login or on a host that is not listed', () => {
    expect(listOfferedCas(play([found('10.0.11.1', ETCD_CA, 'root')], AT_CA).answers)).toEqual([]);
    expect(play([found('10.0.11.1', ETCD_CA)]).answers.hosts).toBeUndefined();
  });
});
