/**
 * Builds the app's report on a pasted text: its diagnosis, the cluster that it is about, and the client settings in it.
 */

import { parseInterruptibly } from '../../../base/interruption.ts';
import { t } from '../../../base/language.ts';
import { findEtcdctlCommand, findScriptCommand } from '../../../doctor/client/pasted-command.ts';
import { CLIENTS, readClientConfigs } from '../../../doctor/client/read/index.ts';
import { explainText } from '../../../doctor/explain-text.ts';
import type { ClusterTarget, DoctorReport } from '../../../doctor/guide/services.ts';
import { explainKeyPrefixLimit } from '../../../doctor/report/limited-cluster.ts';
import { showsFault, suggestNextSteps } from '../../../doctor/report/next-step.ts';
import { suggestEndpoints } from '../../../doctor/report/suggest-commands.ts';
import { chooseCluster, listNamedClusters } from '../../../doctor/route/choose-cluster.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { listSavedClusters } from '../inspect/saved-clusters.ts';
import { buildAnswer } from './doctor-report.ts';

/**
 * @param defaultTarget the saved cluster on whose dashboard the text was pasted, or the endpoints to offer if the text
 * names none
 */
export async function buildPasteReport(
  io: CommandIo,
  text: string,
  defaultTarget: ClusterTarget,
): Promise<DoctorReport> {
  const explained = await parseInterruptibly(text.length, () => ({ ...explainText(text, { now: Date.now() }), text }));
  const { evidence, diagnosis } = explained;
  const saved = await listSavedClusters(io);
  const openedCluster = 'profile' in defaultTarget ? defaultTarget.profile : undefined;
  const cluster = chooseCluster(explained, saved, openedCluster);
  // A saved cluster is named in commands only if the text names it, or it was pasted on a cluster's dashboard.
  const [namedCluster] = listNamedClusters(explained, saved);
  const profile = openedCluster !== undefined && cluster.kind === 'saved' ? cluster.name : namedCluster;
  // Adds an explanation if the error may come from a client's access being limited to a key prefix.
  const answer = explainKeyPrefixLimit(explained, saved, cluster);
  const report = buildAnswer(io, t`Pasted text`, answer, { next: suggestNextSteps(explained, saved), profile });
  const targetInText = suggestEndpoints(evidence);
  const namesNoMembers = targetInText.endpoints === '';
  const targetWithoutProfile = namesNoMembers ? defaultTarget : targetInText;
  const suggestedTarget = profile === undefined ? targetWithoutProfile : { profile };
  const { program } = evidence;
  const usualConfigGlobs = CLIENTS.find((each) => each.program.id === program?.id)?.paths;
  const settings = await parseInterruptibly(text.length, () => findSettings(text) ?? findScriptCommand(text));
  const offersCheck = openedCluster !== undefined || settings !== undefined || showsFault(diagnosis);
  return {
    ...report,
    ...(offersCheck && { suggestedTarget }),
    cluster,
    showsFault: showsFault(diagnosis),
    citedLine: evidence.lines.find(({ raw }) => diagnosis.findings[0]?.evidence[0] === raw)?.raw,
    program: program && { ...program, path: usualConfigGlobs?.find((path) => !path.includes('*')) },
    settings,
  };
}

/**
 * Returns the text if it has a client's settings. An etcdctl command is cut out of it, so that it can be printed again
 * with corrections, unless other lines set its variables.
 */
function findSettings(text: string): string | undefined {
  if (readClientConfigs(text, { knownClientsOnly: true }).length === 0) return undefined;
  const command = findEtcdctlCommand(text);
  // The text stays whole if there are ETCDCTL_ variables outside the command.
  return command !== undefined && !/ETCDCTL_\w+=/.test(text.replace(command, '')) ? command : text;
}
