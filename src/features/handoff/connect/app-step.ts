/** Lets the app run a printed `handoff kubeadm` command with one keypress. */
import type { AppStep } from '../../../../components/actions.ts';
import { t } from '../../../base/language.ts';

/** Takes the command's flags: `--hosts LIST`, and at most one more with its value. Returns undefined for any other command. */
export function toKubeadmStep([firstFlag, hosts, flag, value, ...rest]: readonly string[]): AppStep | undefined {
  if (firstFlag !== '--hosts' || hosts === undefined || rest.length > 0) return undefined;
  const build = (title: string, settings = {}): AppStep => ({
    title,
    operation: { kind: 'connect', program: 'kubeadm', hosts, ...settings },
    // The shortcut is offered only after a successful run.
    after: ['success'],
  });
  if (flag === undefined) return build(t`connect kubeadm on ${hosts}`);
  if (flag === '--control-plane-endpoint')
    return build(t`reach Kubernetes at ${value}`, { controlPlaneEndpoint: value });
  // A command with --pod-network-cidr gets no shortcut, because the user may need another range than the printed one.
  return undefined;
}
