/** Decides whether a command is about a saved cluster, or about endpoints that are given as for etcdctl. */
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import type { CommandIo } from '../frontends/io.ts';
import type { TargetFlags } from '../health/target.ts';
import { ProfileStore } from '../profile/store.ts';

/**
 * For commands that take a profile or etcdctl's flags. Without either, the only saved cluster is used.
 * @returns the profile's name or path; undefined to use endpoints, which default to this machine as with etcdctl
 * @throws WizardError `usage` if both are given, or if neither is given and several clusters are saved
 */
export async function chooseProfile(
  io: CommandIo,
  command: string,
  profileReference: string | undefined,
  { endpoints, cacert, cert, key }: TargetFlags,
): Promise<string | undefined> {
  if (profileReference !== undefined && endpoints !== undefined)
    throw new WizardError('usage', t`Specify either a profile or --endpoints, not both.`, {
      why: t`A profile already contains its endpoints.`,
      next: [`etcd-wizard ${command} ${quote(profileReference)}`],
    });
  const hasEndpointFlags = [endpoints, cacert, cert, key, io.environment.ETCDCTL_ENDPOINTS].some(
    (each) => each !== undefined,
  );
  if (profileReference !== undefined || hasEndpointFlags) return profileReference;
  const names = await new ProfileStore(io.paths.config).names();
  if (names.length < 2) return names[0];
  throw new WizardError('usage', t`Specify a cluster: ${names.length} are saved.`, {
    next: names.sort().map((each) => `etcd-wizard ${command} ${each}`),
  });
}
