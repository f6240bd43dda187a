/** Tells the members what a command outside a run has installed, so that every computer knows those files. */

import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createInteraction } from '../../frontends/run.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Profile } from '../../profile/schema.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { SharedRecord } from '../../runner/shared-record.ts';
import { ClusterState } from '../../state/cluster.ts';

/** The files are in place already, so a member that is off is not waited for as long as usual. */
const CONNECT_TIMEOUT_MS = 8000;

/**
 * @param save changes this computer's records of installed clients
 * @returns false if too few members have the change for another computer to accept it
 */
export async function shareInstall(
  io: CommandIo,
  profile: Profile,
  profileArg: string,
  access: AccessOptions,
  save: (state: ClusterState) => Promise<void>,
): Promise<boolean> {
  const state = new ClusterState(io.paths.state, profile.name);
  // The first run writes the record.
  if ((await state.read()).bootstrappedAt === undefined) return save(state).then(() => true);
  const record = new SharedRecord(io.paths, io.signal, profile);
  await record.prepareChange(profile);
  await save(state);
  const connect = buildConnectOptions(io, createInteraction(io), io.signal, access, undefined, record);
  const missed = await withTransports(profile.hosts, { ...connect, readyMs: CONNECT_TIMEOUT_MS }, async (opened) => {
    const reached = [...opened].filter((entry): entry is [string, Transport] => !(entry[1] instanceof WizardError));
    const failed = await record.write(profile, new Map(reached));
    return [...opened].flatMap(([name, each]) => (each instanceof WizardError || failed.includes(name) ? name : []));
  });
  if (missed.length < profile.hosts.length / 2) return true;
  io.err(t`The installation could not be recorded on ${formatList(missed)}. To let your other computers know of it:`);
  io.err(`  etcd-wizard replay ${profileArg}`);
  return false;
}
