/** Plans the edits and the restart of a client that has yet to get its files from a saved cluster. */

import { FILE_ROLES } from '../../doctor/client/evidence.ts';
import { type ClientFix, type ClientFixes, changesFiles } from '../../doctor/client/fixes.ts';
import type { Repair } from '../../doctor/repair/plan/repair.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Plan } from '../../plan/types.ts';
import { type ClientTarget, withClientHost } from './client.ts';
import type { InspectOptions } from './inspect.ts';
import type { EndpointOptions } from './options.ts';
import { repairEndpoints } from './repair.ts';
import { type ClientRepairJob, describeStart, requireRestart, TestedClient } from './repair-client.ts';

interface RepairPreview {
  /** Absent if the doctor can make no edit. */
  plan?: Plan;
  stepCount: number;
  /** The user's answer, if the question came up. */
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
    const start = describeStart(target, { ...given, ssh: [] }, fixes);
    const result = await repairEndpoints(io, start, options, { ...job, acceptPlan }, client);
    return { ...preview, restart: result.given.restart };
  });
}

class PreviewedClient extends TestedClient {
  stepCount = 0;

  override async findFixes(): Promise<ClientFixes | undefined> {
    const all = await super.findFixes();
    if (all === undefined) return undefined;
    if (Object.keys(this.installed ?? {}).length === 0) return requireRestart(all.test);
    if (!all.fixes[0]?.isInstalled) return undefined;
    // Any further fault in its files is in one that the installation replaces.
    const end = all.fixes.findIndex((fix) => !fix.isInstalled && concernsFiles(fix));
    return end === -1 ? all : { ...all, fixes: all.fixes.slice(0, end) };
  }

  override onPlan({ steps }: Repair): void {
    this.stepCount = steps.filter(({ tasks }) => tasks.length > 0).length;
  }
}

const concernsFiles = (fix: ClientFix): boolean =>
  changesFiles(fix) || FILE_ROLES.some((role) => fix.change[role] !== undefined);
