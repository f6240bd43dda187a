/** Lists, renews, exports and revokes certificates, and replaces the CA. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineCertsCommands } from './command.ts';
import { revokeOperation, rotateCaOperation } from './operations.ts';

export const certs: Feature = {
  commands: { certs: defineCertsCommands },
  menu: [
    {
      id: 'certificates',
      position: 4,
      key: 't',
      title: t`Certificates`,
      detail: t`check expiry; renew, export, revoke`,
      plain: (tools, name) => ({
        menu: {
          title: t`Certificates for ${name}`,
          entries: async () => (await import('./menu.ts')).listCertificateEntries(tools, name),
        },
      }),
    },
  ],
  operations: {
    revoke: { start: revokeOperation.start },
    'rotate-ca': { start: (io, name, _operation, run) => rotateCaOperation.start(io, name, {}, run) },
  },
  journal: {
    revocation: {
      describe: ({ decided }) =>
        t`Revoking the certificates of ${decided.client} has not finished: some members may still accept them.`,
      isFinishedByReplay: true,
    },
    renewal: { describe: () => t`Certificate renewal has not finished.` },
  },
  loadJob: async () => (await import('./host-renewal/job.ts')).renewalJob,
  async createHealthCheck({ profile, state }) {
    // Damaged records must not prevent the report.
    const known = await state.read().catch(() => undefined);
    if (!known?.resolved?.revoked?.length) return undefined;
    return (await import('./revoke/health.ts')).createRevokedKeyCheck(profile, state);
  },
};
