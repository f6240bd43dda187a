/**
 * Adds the warnings that `health` would show to the doctor's evidence, using the samples and SSH connections that the
 * doctor already has.
 */

import { cleanLine } from '../../../base/clean.ts';
import { WizardError } from '../../../base/errors.ts';
import { quote } from '../../../base/quote.ts';
import { warnOfMisplacedData } from '../../../doctor/checks/data-disk.ts';
import type { Evidence } from '../../../doctor/evidence.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { buildHealthReport, type Extras, type ReportOptions, readExtras } from '../../../health/report.ts';
import { listAllWarnings } from '../../../health/warnings.ts';
import type { Transport } from '../../../hosts/transport.ts';
import type { LoadedProfile } from '../../../profile/store.ts';
import { loadHealthContext } from '../../../runner/health-context.ts';
import type { ClusterState } from '../../../state/cluster.ts';

export interface WarningSources {
  options: ReportOptions;
  extras: Extras;
  /** The profile's name or path, quoted for commands. */
  profileArg?: string;
}

/** For a cluster without a profile. */
export const ONLY_SAMPLES: WarningSources = { options: {}, extras: { features: [] } };

/** For the throwaway cluster of `try`, which needs no warnings about its etcd release. */
export const SANDBOX: WarningSources = { ...ONLY_SAMPLES, options: { isThrowaway: true } };

/** Reads what the warnings of a saved cluster need. It runs in parallel with the gathering of evidence. */
export async function readWarningSources(
  io: CommandIo,
  { profile, path, stored }: Pick<LoadedProfile, 'profile'> & Partial<LoadedProfile>,
  state: ClusterState,
  opened: ReadonlyMap<string, Transport | WizardError>,
): Promise<WarningSources> {
  const open = async (name: string) => {
    const host = opened.get(name) ?? new WizardError('bug', `no host ${name}`);
    if (host instanceof WizardError) throw host;
    return host;
  };
  const profileArg = quote(stored === false && path !== undefined ? path : profile.name);
  try {
    const options = await loadHealthContext(io, { profile, profileArg, state, connections: { open } });
    // An outdated export or kit says nothing about how the cluster works.
    const { outdatedPack: _, ...extras } = await readExtras(options);
    return { options, extras, profileArg };
  } catch (thrown) {
    // Damaged records must not prevent a diagnosis.
    if (!(thrown instanceof WizardError)) throw thrown;
    return { options: {}, extras: { features: [], warnings: [thrown.message] } };
  }
}

/**
 * Warns of "withheld" hosts, which get no login because they may have been stolen. Listing them among the unchecked
 * parts (gaps) is not enough: the short report shows only one gap, without its next steps.
 */
export function warnOfWithheld(opened: ReadonlyMap<string, Transport | WizardError>): string[] {
  return [...opened.values()].flatMap((each) => {
    if (!(each instanceof WizardError) || each.code !== 'host-withheld') return [];
    // The error's last two next steps say how to let the host back in.
    return cleanLine([each.message, ...each.next.slice(-2)].join(' '));
  });
}

export async function addWarnings(
  gathering: Evidence | Promise<Evidence>,
  sources: WarningSources | Promise<WarningSources>,
  leadingWarnings: Promise<string[]> | string[] = [],
): Promise<Evidence> {
  const [evidence, { options, extras, profileArg }] = await Promise.all([gathering, sources]);
  const { members, otherMembers = [] } = evidence;
  // Only a member list that this computer got itself is used. One that was read on a host would make every member look
  // unchecked.
  const memberListFromHere = members.find(
    ({ memberList, sample }) => memberList && sample && !sample.failedAt,
  )?.memberList;
  const samples = [...members, ...(memberListFromHere ? otherMembers : [])].flatMap(({ name, sample }) =>
    sample ? { ...sample, endpoint: { ...sample.endpoint, name } } : [],
  );
  const observation = {
    samples,
    members: memberListFromHere,
    usesAuth: members.find(({ usesAuth }) => usesAuth !== undefined)?.usesAuth,
  };
  // Without a client certificate there are no samples. No members are expected then, or all would seem to be missing.
  const reportOptions = samples.length === 0 ? { ...options, expected: undefined, recorded: undefined } : options;
  const health = await buildHealthReport(reportOptions, observation, extras);
  const healthWarnings = listAllWarnings(health).map(cleanLine);
  const diskWarnings = warnOfMisplacedData(evidence, profileArg);
  const warnings = [...(await leadingWarnings), ...diskWarnings, ...healthWarnings];
  const hasFailingSetting = Object.values(health.unmet ?? {}).includes('failing');
  return { ...evidence, warnings, ...(hasFailingSetting && { hasFailingSetting }) };
}
