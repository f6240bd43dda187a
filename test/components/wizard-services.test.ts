/** Answers that are corrected after their profile was saved. */
import { expect, it, vi } from 'vitest';
import { withSavedDraft } from '../../components/wizard-services.ts';
import type { WizardDraft } from '../../src/wizard/types.ts';
import { CLUSTER } from '../terminal/fixtures/cluster.ts';
import { fakeServices } from '../terminal/fixtures/services.ts';

const DRAFT: WizardDraft = { version: 1, answers: { name: 'lab' }, answered: ['name'], typed: {}, current: 'review' };

it.each([
  ['lab', true, []],
  ['cellar', false, ['lab']],
])('answers of the saved "lab" that are saved again as %s replace it', async (name, replace, removed) => {
  const profiles = ['lab', 'attic'].map((each) => ({ name: each, hosts: 3, topology: 'external' as const }));
  const services = fakeServices({ pace: 1, profiles });
  const save = vi.spyOn(services, 'saveProfile');
  const wrapped = withSavedDraft(services, DRAFT, 'lab');
  expect([await wrapped.loadDraft(), await wrapped.loadWizardContext()]).toEqual([DRAFT, { takenNames: ['attic'] }]);
  expect(await wrapped.saveProfile({ ...CLUSTER, name })).toBe(`/home/pi/.config/etcd-wizard/${name}.yaml`);
  expect([save.mock.calls, services.removed]).toEqual([[[{ ...CLUSTER, name }, { replace }]], removed]);
});

it('a former profile that cannot be deleted fails the saving under a new name', async () => {
  const services = fakeServices({ pace: 1, cluster: { deleteProfile: () => Promise.reject(new Error('read-only')) } });
  await expect(withSavedDraft(services, DRAFT, 'lab').saveProfile(CLUSTER)).rejects.toThrow('read-only');
});

it('a profile that cannot be saved under a new name keeps the former one', async () => {
  const services = fakeServices({ pace: 1, cluster: { saveProfile: () => Promise.reject(new Error('full')) } });
  await expect(withSavedDraft(services, DRAFT, 'lab').saveProfile(CLUSTER)).rejects.toThrow('full');
  expect(services.removed).toEqual([]);
});
