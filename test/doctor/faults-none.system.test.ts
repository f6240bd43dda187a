/** Healthy clusters of a real etcd in common layouts: the doctor has no finding and no guess. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { injectFault } from '../../src/sandbox/faults/fault.ts';
import { DEFAULT_ETCD, findEtcd } from '../setup/etcd.ts';
import { CONTROLS } from './controls.ts';
import { type FaultLab, openFaultLab } from './fault-lab.ts';
import { formatFindings, ids, later } from './faults.ts';

const TIMEOUT = 90_000;

describe.skipIf((await findEtcd(DEFAULT_ETCD)) === undefined)('the doctor with a healthy cluster', () => {
  let lab: FaultLab;
  beforeAll(async () => {
    const opened = await openFaultLab(DEFAULT_ETCD);
    if (opened === undefined) throw new Error(`no etcd ${DEFAULT_ETCD}`);
    lab = opened;
  }, TIMEOUT);
  afterAll(() => lab?.close());

  it.each(CONTROLS.map((control) => [control.description, control] as const))(
    'reports nothing: %s',
    async (_, control) => {
      await injectFault(lab.bench, control);
      const { evidence } = await lab.look();
      await lab.undo();
      const diagnosis = later(evidence);
      expect(evidence.dials.map(({ stage }) => stage)).toEqual(evidence.dials.map(() => 'ok'));
      expect(ids(diagnosis), formatFindings(diagnosis)).toEqual([]);
    },
    TIMEOUT,
  );
});
