/** `doctor --client`: tests a client with its own settings. */

import { EXIT } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { decideVerdict } from '../../../doctor/verdict.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { canAsk } from '../../../runner/confirm.ts';
import { type ClientTarget, inspectClient, MemberSettingsError } from '../client/client.ts';
import { suggestClientFix } from '../client/client-command.ts';
import { readPipedConfig } from '../client/config-text.ts';
import { askClientHost } from '../dialog/questions.ts';
import { createInspectOptions } from '../inspect/inspect-options.ts';
import { locateMembers } from '../inspect/locate-members.ts';
import type { DoctorOptions } from '../options.ts';
import { printReport } from '../output/report.ts';
import { diagnoseEndpoints, diagnoseProfile } from './cluster.ts';

export async function diagnoseClient(io: CommandIo, profile: string | undefined, file: string, options: DoctorOptions) {
  const source = file === '-' ? { text: await readPipedConfig(io) } : { file };
  const target: ClientTarget = { ...source, ssh: options.ssh[0], profile };
  if (file === '-' && target.ssh === undefined && io.stdin.isTTY && canAsk(io)) {
    target.ssh = await askClientHost(io);
  }
  if (options.fix) return (await import('../dialog/command-line.ts')).troubleshootClient(io, target, options);
  const inspection = await inspectClient(io, target, await createInspectOptions(io, options)).catch((thrown) => {
    if (thrown instanceof MemberSettingsError) return thrown;
    throw thrown;
  });
  // The user gave etcd's own settings instead of a client's.
  if (inspection instanceof MemberSettingsError) {
    io.err(t`These are etcd’s own settings, so the doctor checks the members.`);
    if (profile !== undefined) return diagnoseProfile(io, profile, options);
    return diagnoseEndpoints(io, await locateMembers(io, target.ssh, { ...options, pasted: inspection.settings }));
  }
  const { evidence, diagnosis, next } = inspection;
  const hasFindings = diagnosis.findings.length > 0;
  const fixCommand = hasFindings ? suggestClientFix(inspection, target) : undefined;
  const report = { evidence, diagnosis, next, fixCommand, bundle: options.bundle };
  const code = await printReport(io, report);
  return code === EXIT.ok && options.strict && decideVerdict(inspection).result === 'unchecked' ? EXIT.unknown : code;
}
