import { t } from '../../../base/language.ts';
import { formatDuration } from '../../checks/clocks.ts';
import { certificateIsValid } from '../../checks/contradictions.ts';
import { checkHandshakes } from '../../checks/handshake-causes.ts';
import type { Cause } from '../types.ts';
import { buildDatePattern } from './shared.ts';

export const certificateNotYetValid: Cause = {
  id: 'certificate-not-yet-valid',
  family: 'dates',
  title: t`A certificate is not yet valid`,
  explanation: t`A certificate also has a first moment. If it was issued on a machine whose clock is ahead, it cannot be used until the other clocks have caught up. More often it is the other way round: the clock of the host that refuses is behind.`,
  confusedWith: {
    'clock-wrong': t`Compare the current time in the line with the real time. If it is behind, the clock of that host is wrong and the certificate is fine.`,
  },
  patterns: [
    buildDatePattern('before', {
      values: ({ groups }) => ({
        gap: formatDuration(Date.parse(groups?.limit ?? '') - Date.parse(groups?.now ?? '')),
      }),
      instructions: [
        t`The certificate begins {gap} after the time that the host which refuses it has. Either that clock is behind, or the one of the machine that made the certificate was ahead then: compare both with the real time, and set the one that is off.`,
        t`If it was ahead, make the certificate again once that clock is right, or wait for that time. A hardware clock that keeps the local time is ahead at each boot until a time service has corrected it: "sudo hwclock --systohc" sets it.`,
      ],
      commands: ['date -u', 'timedatectl', 'openssl x509 -in {file} -noout -dates'],
    }),
    {
      match:
        /certificate is not yet valid|CertificateNotYetValid|invalid peer certificate: (?:certificate )?not valid yet|NotValidYet|not yet been activated|chain uses not yet valid|\bCertNotValidYet\b|CERT_NOT_YET_VALID|verify error:num=9:/i,
      blames: 'other',
      when: ({ raw }) => !/has expired or is not yet valid/.test(raw),
    },
  ],
  checks: [checkHandshakes],
  ruledOutBy: [certificateIsValid],
  instructions: [
    t`Compare the clocks of all hosts and of the machine that issued it; set the one that is off.`,
    t`If the clocks are right, issue the certificate again: a few minutes of backdating avoid this.`,
  ],
  commands: ['date -u', 'openssl x509 -in {file} -noout -dates'],
  fixedBy: 'renew',
};
