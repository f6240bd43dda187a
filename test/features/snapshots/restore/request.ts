import type { RestoreRequest } from '../../../../src/features/snapshots/restore/operation.ts';

export const RESTORE: RestoreRequest = {
  data: '/homelab.db',
  bytes: 1,
  checksum: '',
  uploadChecksum: '',
  users: { auth: [], authUsers: [], authRoles: [] },
  memberIds: [],
  begunAt: 0,
  file: 'homelab.db',
  revision: 1234,
  revisionBump: 600_000_000_000,
  token: 'homelab-restored',
  isConfirmed: false,
  command: 'etcd-wizard snapshot restore homelab homelab.db',
};
