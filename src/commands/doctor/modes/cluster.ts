/** `doctor` with a profile, or with endpoints and SSH logins: checks the members. */

import { EXIT } from '../../../base/errors.ts';
import { quote } from '../../../base/quote.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { openProfile } from '../../../profile/store.ts';
import { suggestCheck, suggestFix, suggestNext } from '../dialog/next.ts';
import { inspectEndpoints, inspectProfile } from '../inspect/inspect.ts';
import { createInspectOptions } from '../inspect/inspect-options.ts';
import { completeLogins } from '../inspect/other-members.ts';
import { type DoctorOptions, keepInstance } from '../options.ts';
import { dropProfileCommands, fillProfileName, printReport } from '../output/report.ts';
import { saveAndReport } from '../repair/script.ts';

export async function diagnoseProfile(io: CommandIo, name: string, options: DoctorOptions): Promise<number> {
  if (options.fix) return (await import('../dialog/command-line.ts')).troubleshootCluster(io, options, name);
  const loaded = await openProfile(io, name);
  const { evidence, diagnosis } = await inspectProfile(io, loaded, await createInspectOptions(io, options));
  const namedDiagnosis = fillProfileName(diagnosis, name);
  const report = { evidence, diagnosis: namedDiagnosis, next: [], bundle: options.bundle, profile: loaded.file, name };
  const code = await printReport(io, { ...report, checkCommand: `etcd-wizard doctor ${quote(name)} --fix` });
  return code === EXIT.ok && evidence.hasFailingSetting ? EXIT.degraded : code;
}

export async function diagnoseEndpoints(io: CommandIo, options: DoctorOptions): Promise<number> {
  if (options.fix) return (await import('../dialog/command-line.ts')).troubleshootCluster(io, options);
  const inspectOptions = await createInspectOptions(io, options);
  const first = await inspectEndpoints(io, options, inspectOptions);
  // On a host with several clusters, later inspections and printed commands stay with the one that was chosen.
  const chosenOptions = keepInstance(options, first.evidence);
  // Offers to log in to the other members' hosts, too. The result is undefined if no login was added.
  const withAllLogins = await completeLogins(io, chosenOptions, first);
  const inspection = withAllLogins ? await inspectEndpoints(io, withAllLogins, inspectOptions) : first;
  const code = await printReport(io, {
    evidence: inspection.evidence,
    diagnosis: dropProfileCommands(inspection.diagnosis),
    next: suggestNext(inspection, withAllLogins ?? chosenOptions),
    checkCommand: suggestCheck(inspection, withAllLogins ?? chosenOptions),
    fixCommand: suggestFix(inspection, withAllLogins ?? chosenOptions),
    bundle: options.bundle,
  });
  if (options.script !== undefined) await saveAndReport(io, inspection, options.script);
  return code;
}
