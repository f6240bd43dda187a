/** The wizard's connection tests for a host and for a CA. They never reject: a failure is a result. */

import type { AppServices, AuthorityProbe, HostProbe } from '../../../components/services.ts';
import { asWizardError, type WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { RememberedSecrets } from '../../ca/remembered-secrets.ts';
import type { CommandIo } from '../../frontends/io.ts';

export const createProbeServices = (
  io: CommandIo,
  remembered: RememberedSecrets,
): Pick<AppServices, 'probeHost' | 'probeAuthority'> => ({
  async probeHost(host, interaction, signal, onLost, onWait): Promise<HostProbe> {
    try {
      const { probeHost } = await import('./probe-host.ts');
      return await probeHost(io, host, interaction, signal, onLost && (() => onLost(CONNECTION_LOST)), onWait);
    } catch (thrown) {
      return toFailedProbe(asWizardError(thrown));
    }
  },
  async probeAuthority(profile, interaction, signal): Promise<AuthorityProbe> {
    try {
      const [{ probeAuthority }, { acceptTypedAddress }] = await Promise.all([
        import('../../runner/probe-authority.ts'),
        import('./typed-address.ts'),
      ]);
      const userInteraction = acceptTypedAddress(remembered.wrap(interaction), profile);
      const probe = await probeAuthority(io, profile, userInteraction, signal);
      // After a failure, the typed secrets may be wrong, so they are asked for again.
      if (probe.lines.some(({ state }) => state === 'failed')) remembered.forget();
      return probe;
    } catch (thrown) {
      remembered.forget();
      const { message, why, next } = asWizardError(thrown);
      return { lines: [{ state: 'failed', text: [message, why].filter(Boolean).join(' '), next: [...next] }] };
    }
  },
});

const CONNECTION_LOST: HostProbe = {
  state: 'failed',
  what: t`connection lost`,
  why: t`The host is unplugged or powered off, or the network is down. You can continue in the meantime.`,
  next: [],
  isUnreachable: true,
};

/** Leaves out the host's name and address, which are shown next to it. */
const toFailedProbe = ({ code, message, why, next, step }: WizardError): HostProbe => ({
  state: 'failed',
  what: step === 'connecting' ? t`cannot connect` : message,
  why,
  next: [...next],
  refusesLogin: code === 'authentication',
  isUnreachable: code === 'connect',
});
