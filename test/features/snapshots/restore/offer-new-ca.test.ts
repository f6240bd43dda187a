/** When a restore that fails offers a new CA. The run itself is a fake, and the user never types the cluster's name. */
import { expect, it, vi } from 'vitest';
import { WizardError } from '../../../../src/base/errors.ts';
import { convergeWithOffer } from '../../../../src/features/snapshots/restore/offer-new-ca.ts';
import { stop } from '../../../../src/plan/finding.ts';
import { CAUTIOUS } from '../../../commands/app/fake-io.ts';

const request = {
  operation: { command: 'etcd-wizard snapshot restore lab a.db' },
  profile: { profile: { name: 'lab' } },
};

it.each([
  ['the CA stops it', ['ca-expired', 'vault-sealed'], true, { prompts: 1, isOffered: true }],
  ['nobody reads the plan', ['ca-expired'], false, { prompts: 0, isOffered: true }],
  ['something else stops it too', ['ca-expired', 'disk-missing'], true, { prompts: 0, isOffered: false }],
  ['it fails after a plan without stops', [], true, { prompts: 0, isOffered: false }],
])('keeps the CA if %s', async (_title, stops, readsPlans, expected) => {
  const typeName = vi.fn(async () => false);
  const run = { emit: () => undefined, interaction: { ...CAUTIOUS, readsPlans, typeName } };
  const findings = stops.map((id) => stop(id as never, [], { what: '', why: '', remedy: [] }));
  const thrown = await convergeWithOffer(request as never, { run, options: {} } as never, async (_, { emit }) => {
    emit({ type: 'plan', plan: { findings } } as never);
    throw new WizardError('preflight', 'Stopped.');
  }).catch((error) => error);
  const isOffered = thrown.next.some((line: string) => line.endsWith('--new-ca'));
  expect([thrown.code, { prompts: typeName.mock.calls.length, isOffered }]).toEqual(['preflight', expected]);
});
