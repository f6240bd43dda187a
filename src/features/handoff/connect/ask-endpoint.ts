/** Asks in plain text for the address that kubeadm's control plane hosts share. */
import { t } from '../../../base/language.ts';
import type { Prompter } from '../../../frontends/plain/prompter.ts';
import { findControlPlaneEndpoint, NO_HOSTS, proposeControlPlaneEndpoint } from '../../../profile/consumers.ts';
import type { Profile } from '../../../profile/schema.ts';

/**
 * @param hosts the value of `--hosts`
 * @returns undefined if the profile already has an address, or no host is being connected
 */
export async function askEndpoint(prompter: Prompter, profile: Profile, hosts: string): Promise<string | undefined> {
  if (hosts === NO_HOSTS || findControlPlaneEndpoint(profile) !== undefined) return undefined;
  const firstHost = hosts.split(/[\s,]/)[0] ?? '';
  const proposal = proposeControlPlaneEndpoint(profile, firstHost);
  prompter.printText(
    t`Nodes and kubectl reach Kubernetes at one address. With a load balancer or a DNS name, it survives the loss of a host. If you have neither, keep the first host’s address.`,
  );
  return (await prompter.text(`${t`Control plane address`} [${proposal}]: `)).trim() || proposal;
}
