/** `drill`: tests failover, restore and renewal on a running cluster, and reports the results. */

import { sortBy } from 'es-toolkit/array/sortBy';
import { formatCount } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { createQueue } from '../../base/parallel.ts';
import { quote } from '../../base/quote.ts';
import type { Operation } from '../../engine/options.ts';
import { formatMoment } from '../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { OperationRequest } from '../../runner/run.ts';
import { saveLastDrill } from './last-drill.ts';
import { DRILL } from './plan.ts';
import { type DrillReport, pauseMember, tryRenewal, tryRestore } from './steps.ts';

export const buildRequest = async (
  _io: CommandIo,
  profile: LoadedProfile,
  reference: string,
  _options: object,
): Promise<OperationRequest> => ({
  profile,
  profileName: reference,
  operation: createDrill(`etcd-wizard drill ${quote(reference)}`),
});

function createDrill(command: string): Operation {
  const report: DrillReport = { restores: [], outages: [] };
  const oneAtATime = createQueue();
  return {
    command,
    // The drill does not apply the profile, so it leaves any differences to a later run.
    allowed: { postpones: true },
    journal: { kind: 'drill' },
    plan: DRILL,
    steps: {
      'drill-renewal': (context, action) => tryRenewal(context, action, report),
      'drill-restore': (context, action) => tryRestore(context, action, report, oneAtATime),
      'drill-pause': (context, action) => pauseMember(context, action, report),
    },
    headline() {
      const writes = report.outages.reduce((sum, { count }) => sum + count, 0);
      return t`Drill passed: ${formatCount(writes, 'key')} written during the test, none lost.`;
    },
    async conclude({ state, now }) {
      await saveLastDrill(state, now());
      return formatReport(report);
    },
  };
}

/** With one decimal, because users notice pauses of half a second. */
const formatSeconds = (ms: number): string => t`${(ms / 1000).toFixed(1)} s`;

const COMPARISONS = {
  equal: t`Verified: its data matches the cluster’s at that revision.`,
  different: t`Warning: its data differs from the cluster’s at that revision. This is expected only if the cluster has been restored since.`,
  unknown: t`Not compared with the cluster, which has no checksum for that revision. This is normal after a compaction.`,
};

export function formatReport({ renewal, restores, outages }: DrillReport): string[] {
  // The restores end in any order. The outages are in that of the plan.
  const inPlanOrder = sortBy(restores, [({ host }) => outages.findIndex((outage) => outage.host === host)]);
  return [
    t`Drill results:`,
    renewal === 'by-hand'
      ? `  ${t`Certificates: not tested, because an external CA signs them.`}`
      : `  ${t`All certificates can be renewed.`}`,
    ...inPlanOrder.flatMap(({ host, revision, elapsedMs, at: savedAt, comparison }) => [
      `  ${
        savedAt === undefined
          ? t`${host} can restore the data: revision ${revision}, in ${formatSeconds(elapsedMs)}.`
          : t`${host} can restore its snapshot from ${formatMoment(new Date(savedAt))}: revision ${revision}, in ${formatSeconds(elapsedMs)}.`
      }`,
      `    ${COMPARISONS[comparison]}`,
    ]),
    ...outages.map(
      ({ host, pauseMs }) => `  ${t`With ${host} down, client writes paused for ${formatSeconds(pauseMs)}.`}`,
    ),
  ];
}
