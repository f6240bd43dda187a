import { describe, expect, it } from 'vitest';
import { type ErrorCode, getRetryHeadings, WizardError } from '../../src/base/errors.ts';

it('says in JSON that something was changed before the failure, and leaves secrets out', () => {
  const secret = { why: 'password=hunter2', next: ['sshpass -p hunter2 ssh pi1'], evidence: ['token: hunter2'] };
  const error = new WizardError('remote', 'pi1 refused --password hunter2', { host: 'pi1', step: 'start', ...secret });
  expect(JSON.parse(JSON.stringify(error))).toEqual({
    error: {
      code: 'remote',
      host: 'pi1',
      step: 'start',
      what: 'pi1 refused --password [left out]',
      why: 'password=[left out]',
      next: ['sshpass -p [left out] ssh pi1'],
      evidence: ['token: [left out]'],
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

describe('an error whose next steps repeat its run', () => {
  const retry = 'etcd-wizard replay lab';
  const { resume } = getRetryHeadings();

  it.each<[ErrorCode, string[], string | undefined]>([
    ['remote', [retry], 'Fix the cause first'],
    ['remote', [resume, retry], 'Fix the cause first'],
    ['timeout', [resume, retry], 'temporary'],
    ['interrupted', [resume, retry], undefined],
    ['remote', ['Free up space.', resume, retry], undefined],
    ['remote', ['etcd-wizard doctor lab'], undefined],
  ])('with the code %s and %j gets the first step: %s', (code, next, first) => {
    const error = new WizardError(code, 'It ended.', { next, shortcuts: { retry } });
    const expected = first === undefined ? next : [expect.stringContaining(first), ...next];
    expect(error.toJSON()).toMatchObject({ error: { next: expected } });
    expect(error.extend({ why: 'More.' }).next).toEqual(expected);
  });
});
