/** Decides whether a command is about a saved cluster, or about endpoints that are given as for etcdctl. */
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import type { CommandIo } from '../frontends/io.ts';
import type { TargetFlags } from '../health/target.ts';
import { ProfileStore } from '../profile/store.ts';

/**
 * For commands that take a profile or etcdctl's flags. Without either, the only saved cluster is meant.
 * @returns undefined if endpoints are meant; by default this machine's, as with etcdctl
 * @throws WizardError `usage` for both, and for none if several clusters are saved
 */
export async function chooseProfile(
  io: CommandIo,
  command: string,
  given: string | undefined,
  { endpoints, cacert, cert, key }: TargetFlags,
): Promise<string | undefined> {
  if (given !== undefined && endpoints !== undefined)
    throw new WizardError('usage', t`Specify either a profile or --endpoints, not both.`, {
      why: t`A profile already contains its endpoints.`,
      next: [`etcd-wizard ${command} ${quote(given)}`],
    });
  const hasEndpointFlags = [endpoints, cacert, cert, key, io.environment.ETCDCTL_ENDPOINTS].some(
    (each) => each !== undefined,
  );
  if (given !== undefined || hasEndpointFlags) return given;
  const names = await new ProfileStore(io.paths.config).names();
  if (names.length < 2) return names[0];
  throw new WizardError('usage', t`Specify a cluster: ${names.length} are saved.`, {
    next: names.sort().map((each) => `etcd-wizard ${command} ${each}`),
  });
}
