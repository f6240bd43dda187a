/**
 * Plans the edits and the restart of a client before a saved cluster has installed its files, so that one plan can show
 * everything. It starts the real repair, keeps the plan, and declines it.
 */

import { FILE_ROLES } from '../../doctor/client/evidence.ts';
import { type ClientFix, type ClientFixes, changesFiles } from '../../doctor/client/fixes.ts';
import type { Repair } from '../../doctor/repair/plan/repair.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Plan } from '../../plan/types.ts';
import { type ClientTarget, withClientHost } from './client.ts';
import type { InspectOptions } from './inspect.ts';
import type { EndpointOptions } from './options.ts';
import { repairEndpoints } from './repair.ts';
import { type ClientRepairJob, requireRestart, TestedClient, toRepairOptions } from './repair-client.ts';

interface RepairPreview {
  /** Absent if the doctor can make no edit. */
  plan?: Plan;
  stepCount: number;
  /** Whether the user agreed to restart the client, if that question came up. */
  restart: EndpointOptions['restart'];
}

/** Plans what follows the installation of `target.installed`, before those files exist. Changes nothing. */
export function previewClientRepair(
  io: CommandIo,
  target: ClientTarget,
  given: EndpointOptions,
  options: InspectOptions,
  { onDiagnosis: _, ...job }: ClientRepairJob,
): Promise<RepairPreview> {
  return withClientHost(io, target, options, async (transport) => {
    const client = new PreviewedClient(io, transport, target, options);
    const preview: RepairPreview = { stepCount: 0, restart: given.restart };
    const fixes = await client.findFixes();
    if (fixes === undefined) return preview;
    const acceptPlan = async (plan: Plan) => {
      Object.assign(preview, { plan, stepCount: client.stepCount });
      return false;
    };
    const repairOptions = toRepairOptions(target, { ...given, ssh: [] }, fixes);
    const result = await repairEndpoints(io, repairOptions, options, { ...job, acceptPlan }, client);
    return { ...preview, restart: result.given.restart };
  });
}

class PreviewedClient extends TestedClient {
  stepCount = 0;

  override async findFixes(): Promise<ClientFixes | undefined> {
    const allFixes = await super.findFixes();
    if (allFixes === undefined) return undefined;
    // The settings already point to the files that will be installed, so only a restart is needed.
    if (Object.keys(this.installed ?? {}).length === 0) return requireRestart(allFixes.test);
    // `isInstalled` marks the fix that points the settings to the installed files. It has to come first.
    if (!allFixes.fixes[0]?.isInstalled) return undefined;
    // The list ends before the next fault in the client's files, because the installation replaces those files.
    const end = allFixes.fixes.findIndex((fix) => !fix.isInstalled && concernsFiles(fix));
    return end === -1 ? allFixes : { ...allFixes, fixes: allFixes.fixes.slice(0, end) };
  }

  override onPlan({ steps }: Repair): void {
    this.stepCount = steps.filter(({ tasks }) => tasks.length > 0).length;
  }
}

const concernsFiles = (fix: ClientFix): boolean =>
  changesFiles(fix) || FILE_ROLES.some((role) => fix.change[role] !== undefined);
