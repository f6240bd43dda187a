import type { RestoreRequest } from '../../../../src/features/snapshots/restore/operation.ts';

export const RESTORE: RestoreRequest = {
  path: '/homelab.db',
  bytes: 1,
  checksum: '',
  memberIds: [],
  begunAt: 0,
  file: 'homelab.db',
  revision: 1234,
  token: 'homelab-restored',
  isConfirmed: false,
  command: 'etcd-wizard snapshot restore homelab homelab.db',
};
