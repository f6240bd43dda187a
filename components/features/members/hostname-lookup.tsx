/** Logs in to a new member's host to read its name. */
import { type ReactNode, useEffect } from 'react';
import { t } from '../../../src/base/language.ts';
import { toProfileHost } from '../../../src/wizard/hosts.ts';
import type { HostAnswer } from '../../../src/wizard/types.ts';
import type { PageProps } from '../../feature.ts';
import { LoadingScreen } from '../../screens/message-screens.tsx';
import { useFromHosts } from '../../use-from-hosts.tsx';

export interface HostnameLookupProps extends Pick<PageProps, 'services' | 'prompts'> {
  host: HostAnswer;
  onFound(hostname: string | undefined): void;
  onBack(problem?: string): void;
}

export function HostnameLookup({ host, services, prompts, onFound, onBack }: HostnameLookupProps): ReactNode {
  const { value: probe, question } = useFromHosts(prompts, ({ interaction, signal }) =>
    services.probeHost(toProfileHost(host), interaction, signal),
  );
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs once, when the probe has ended
  useEffect(() => {
    if (probe?.state === 'ok') onFound(probe.hostname);
    if (probe?.state !== 'failed') return;
    // The message has to name the host, because the user may have typed several.
    const what = probe.what.includes(host.address) ? probe.what : `${host.address}: ${probe.what}`;
    onBack(`${what.replace(/\.$/, '')}. ${probe.why ?? ''}`);
  }, [probe]);
  return question ?? <LoadingScreen name={host.address} what={t`connecting`} onBack={() => onBack()} />;
}
