import type { RepairRecord } from '../../../src/doctor/repair/plan/undo-record.ts';

export const LOGINS = { pi1: 'pi@10.0.20.11', pi2: 'pi@10.0.20.12', pi3: 'pi@10.0.20.13' } as const;
export const TARGET = { endpoints: '', cacert: '', cert: '', key: '', ssh: Object.values(LOGINS), isGuided: false };
export const FOLDER = '/var/backups/etcd-fix-20261120-120000';
export const SCRIPT = `${FOLDER}/undo-1.sh`;

/** A finished repair that restarted pi2, and then pi3. */
export const createRecord = (): RepairRecord => ({
  format: 1,
  id: '20261120-120000',
  target: TARGET,
  members: Object.values(LOGINS).map((login) => ({ login, check: 'true' })),
  rejoinsUntil: Number.MAX_SAFE_INTEGER,
  stages: (['pi3', 'pi2'] as const).map((host) => ({
    id: `20261120-120000 1 ${host}`,
    login: LOGINS[host],
    host,
    scripts: [SCRIPT],
    created: [],
    isLoaded: true,
  })),
  files: [],
  finished: { [LOGINS.pi2]: [SCRIPT], [LOGINS.pi3]: [SCRIPT] },
  stale: [],
  isUndone: false,
});
