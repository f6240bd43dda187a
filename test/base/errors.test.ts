import { expect, it } from 'vitest';
import { asWizardError, WizardError } from '../../src/base/errors.ts';

it('says in JSON that something was changed before the failure, and leaves secrets out', () => {
  const secret = { why: 'password=hunter2', next: ['sshpass -p hunter2 ssh pi1'], evidence: ['token: hunter2'] };
  const error = new WizardError('remote', 'pi1 refused --password hunter2', { host: 'pi1', step: 'start', ...secret });
  expect(JSON.parse(JSON.stringify(error))).toEqual({
    error: {
      ...{ code: 'remote', host: 'pi1', step: 'start', what: 'pi1 refused --password [left out]' },
      ...{ why: 'password=[left out]', next: ['sshpass -p [left out] ssh pi1'], evidence: ['token: [left out]'] },
    },
  });
  const isPartial = (...[code, details]: [ConstructorParameters<typeof WizardError>[0], object?]) =>
    new WizardError(code, '', details).partial;
  expect([
    isPartial('remote'),
    isPartial('remote', { partial: true }),
    isPartial('partly-applied'),
    isPartial('partly-applied', { partial: false }),
  ]).toEqual([false, true, true, false]);
});

it('keeps the cause of an error', () => {
  const cause = new Error('no route');
  expect(new WizardError('remote', '', { cause }).cause).toBe(cause);
  expect('cause' in new WizardError('remote', '')).toBe(false);
  const known = new WizardError('remote', '');
  expect(asWizardError(known)).toBe(known);
});

it.each([new TypeError('odd'), 'odd'])('reports the unexpected %o as a defect', (thrown) => {
  const error = asWizardError(thrown);
  expect(error.toJSON().error).toEqual({
    ...{ code: 'bug', what: 'Something unexpected went wrong: odd', evidence: [] },
    why: 'This is a defect of etcd-wizard, not of your hosts.',
    next: ['Run it again with --verbose and report what it prints.'],
  });
  expect(error.cause).toEqual(typeof thrown === 'string' ? new Error(thrown) : thrown);
});
