/**
 * Reads the data of the hosts that a rescue leaves out with `--without`. One of them may be up after all, and have the newest
 * data.
 *
 * Guard: data is read before it is given up. Every rescue passes the results to `withLosses` in engine/losses.ts, so that
 * its plan can show what would be lost.
 */

import { WizardError } from '../../base/errors.ts';
import { readDatabase, toUnread } from '../../engine/read-database.ts';
import type { ConnectQuestions } from '../../hosts/transport.ts';
import type { DataReading } from '../../plan/data-losses.ts';
import { buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { Rescue } from './context.ts';

/** A short connection timeout: these hosts are usually gone, and the cluster is down while the rescue waits for them. */
const READY_MS = 5000;

/** @returns nothing for a host that is off or has no data @throws WizardError `interrupted` */
export function readLeftOut(
  { io, loaded: { profile }, run }: Rescue,
  names: readonly string[],
): Promise<DataReading[]> {
  const { interaction, signal } = run;
  // Another device may have the address by now, so only a known host key gets a login.
  const questions: ConnectQuestions = {
    acceptHostKey: async () => false,
    // The user may be asked for a password, but gets no offer to install an SSH key.
    secret: (question) => interaction.secret({ ...question, answerKeyOffer: undefined }),
  };
  const connect = { ...buildConnectOptions(io, questions, signal), readyMs: READY_MS };
  const hosts = profile.hosts.filter(({ name }) => names.includes(name));
  return withTransports(hosts, connect, async (transportsOrErrors) => {
    const readings = [...transportsOrErrors].map(async ([name, transport]) => {
      // An unreachable host is skipped. Any other error is reported as data that could not be read.
      if (transport instanceof WizardError) return transport.code === 'connect' ? undefined : toUnread(name, transport);
      return readDatabase(transport, getLayout(profile, { name, init: transport.init }).dataDir, signal);
    });
    return (await Promise.all(readings)).filter((each) => each !== undefined);
  });
}
