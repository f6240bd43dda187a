/** Lists, renews, exports and revokes certificates, and replaces the CA. */

import { t } from '../../base/language.ts';
import type { Feature } from '../../runner/feature.ts';
import { defineCertsCommands } from './command.ts';
import { revokeOperation } from './operations.ts';

export const certs: Feature = {
  commands: { certs: defineCertsCommands },
  menu: [
    {
      id: 'certificates',
      position: 4,
      key: 't',
      title: t`Certificates`,
      detail: t`check expiry; renew, export, revoke`,
      steps: {
        'certs rotate-ca': (args) => {
          if (args.some((each) => each !== '--lost')) return undefined;
          const operation = { kind: 'rotate-ca', isLost: args.length > 0 } as const;
          return { title: t`replace the CA; shows the plan first`, key: 'n', operation, after: ['failure', 'success'] };
        },
      },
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
    'rotate-ca': {
      start: async (io, name, operation, run) => (await import('./rotate.ts')).rotateInApp(io, name, operation, run),
    },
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
  async createHealthCheck(access) {
    const { profile, state } = access;
    const renewal = (await import('./auto-renewal/health.ts')).createRenewalCheck(access);
    // Damaged records must not prevent the report.
    const known = await state.read().catch(() => undefined);
    if (!known?.resolved?.revoked?.length) return renewal;
    return [renewal, (await import('./revoke/health.ts')).createRevokedKeyCheck(profile, state)];
  },
};
