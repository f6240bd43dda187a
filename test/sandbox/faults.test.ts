/** The table of faults: each is an example of a cause that the catalogue has, and can be named on the command line. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../src/doctor/catalogue.ts';
import { FAULTS, findFault, getCauseId } from '../../src/sandbox/faults/index.ts';

describe('faults for practice', () => {
  it('have unique ids without special characters', () => {
    const ids = FAULTS.map(({ id }) => id);
    expect(ids).toEqual([...new Set(ids)]);
    for (const id of ids) expect(id).toMatch(/^[a-z0-9-]+(:[a-z-]+)?$/);
  });

  it.each(FAULTS.map((fault) => [fault.id, fault] as const))(
    '%s has a description and a harmful cause from the catalogue',
    (_, fault) => {
      const cause = CATALOGUE.causes.find(({ id }) => id === getCauseId(fault));
      expect(cause?.isHarmless).toBeUndefined();
      expect(cause?.title).toMatch(/\S/);
      expect(fault.description).toMatch(/^[A-ZmIe].*\.$/);
    },
  );

  it('are suggested when an id is misspelled', () => {
    expect(() => findFault('wrong-ca-file')).toThrowError(
      expect.objectContaining({
        code: 'usage',
        next: expect.arrayContaining(['etcd-wizard try --fault wrong-ca', 'etcd-wizard try --fault list']),
      }),
    );
  });

  it('are suggested five at most', () => {
    const next = [...FAULTS.slice(0, 5).map(({ id }) => id), 'list'].map((id) => `etcd-wizard try --fault ${id}`);
    expect(() => findFault('')).toThrowError(expect.objectContaining({ next }));
    expect(() => findFault('zzz')).toThrowError('Unknown fault "zzz".');
  });
});
