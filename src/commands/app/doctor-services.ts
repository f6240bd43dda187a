/** The app's doctor, using the same code as the `doctor` command. Large modules are loaded on first use. */

import type { DoctorReport, DoctorServices } from '../../../components/doctor-services.ts';
import { t } from '../../base/language.ts';
import type { RememberedSecrets } from '../../ca/remembered-secrets.ts';
import type { Remediation } from '../../doctor/fix/remediation.ts';
import type { EndpointsTarget } from '../../doctor/suggest-commands.ts';
import type { Finding } from '../../doctor/types.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Inspection } from '../doctor/diagnosis.ts';
import { splitSshHosts } from '../doctor/options.ts';
import type { AppCluster } from '../try/start.ts';

/** For one inspection from the app. */
const TIMEOUT_SECONDS = 60;

/** Actions that fix the report's findings outside the cluster's own files. */
export async function getRemediation({ inspection }: DoctorReport): Promise<Remediation | undefined> {
  if (inspection === undefined) return undefined;
  const { buildRemediation } = await import('../../doctor/fix/remediation.ts');
  return buildRemediation(inspection.evidence, inspection.diagnosis);
}

/** @param tried returns the running embedded cluster, if any */
export function createDoctorServices(
  io: CommandIo,
  remembered: RememberedSecrets,
  tried: () => AppCluster | undefined,
): DoctorServices {
  const readEndpoints = (): EndpointsTarget => ({
    endpoints: io.environment.ETCDCTL_ENDPOINTS ?? '',
    cacert: io.environment.ETCDCTL_CACERT ?? '',
    cert: io.environment.ETCDCTL_CERT ?? '',
    key: io.environment.ETCDCTL_KEY ?? '',
    ssh: '',
  });
  return {
    async explain(text) {
      const [{ explainText }, { listSavedClusters }, { findSavedClusters, suggestEndpoints }, { suggestNextSteps }] =
        await Promise.all([
          import('../../doctor/explain-text.ts'),
          import('../doctor/explain.ts'),
          import('../../doctor/suggest-commands.ts'),
          import('../../doctor/next-step.ts'),
        ]);
      const { evidence, diagnosis } = explainText(text, { now: Date.now() });
      const open = diagnosis.findings.length > 0 || diagnosis.unknown.lines.length > 0;
      const saved = await listSavedClusters(io);
      const next = suggestNextSteps({ evidence, diagnosis }, saved);
      const { nameCluster } = await import('../doctor/report.ts');
      const report = await buildReport(io, t`Pasted text`, { evidence, diagnosis: nameCluster(diagnosis, next) }, next);
      const [profile] = findSavedClusters(evidence, saved);
      const endpoints = suggestEndpoints(evidence);
      const inspectable =
        profile !== undefined ? { profile } : endpoints.endpoints === '' ? readEndpoints() : endpoints;
      return open ? { ...report, inspectable } : report;
    },
    async listSymptoms() {
      const { CATALOGUE } = await import('../../doctor/catalogue.ts');
      return CATALOGUE.symptoms.map(({ id, meaning: words, example: line }) => ({ id, words, line }));
    },
    async explainSymptom(id) {
      const [{ CATALOGUE }, { EMPTY_EVIDENCE, diagnoseSymptom }, { suggestNextSteps }] = await Promise.all([
        import('../../doctor/catalogue.ts'),
        import('../../doctor/diagnose-symptom.ts'),
        import('../../doctor/next-step.ts'),
      ]);
      const evidence = EMPTY_EVIDENCE;
      const diagnosis = diagnoseSymptom(id, CATALOGUE);
      const report = await buildReport(
        io,
        t`Possible causes`,
        { evidence, diagnosis },
        suggestNextSteps({ evidence, diagnosis }, []),
      );
      return { ...report, inspectable: readEndpoints() };
    },
    readEndpoints,
    async diagnose(target, interaction, emit, signal, before) {
      const { inspectEndpoints, inspectProfile } = await import('../doctor/inspect.ts');
      const options = {
        access: {},
        interaction: remembered.wrap(interaction),
        emit,
        signal,
        timeout: TIMEOUT_SECONDS,
        before: before?.inspection,
      };
      if ('embedded' in target) {
        const running = tried();
        if (running === undefined) throw new Error(t`nothing of try runs any more`);
        const looked = await running.inspect(io, options);
        const { dropProfileCommands } = await import('../doctor/report.ts');
        return buildFixableReport(io, looked, { name: target.embedded, isSaved: false }, dropProfileCommands);
      }
      if ('profile' in target) {
        const [{ openProfile }, { fillProfileName }] = await Promise.all([
          import('../../profile/store.ts'),
          import('../doctor/report.ts'),
        ]);
        const looked = await inspectProfile(io, await openProfile(io, target.profile), options);
        return buildFixableReport(io, looked, { name: target.profile, isSaved: true }, (diagnosis) =>
          fillProfileName(diagnosis, target.profile),
        );
      }
      const given = { ...target, ssh: splitSshHosts(target.ssh) };
      const { dropProfileCommands } = await import('../doctor/report.ts');
      const { suggestNext } = await import('../doctor/next.ts');
      const looked = await inspectEndpoints(io, given, options);
      const report = await buildReport(
        io,
        formatTargetTitle(target),
        { ...looked, diagnosis: dropProfileCommands(looked.diagnosis) },
        suggestNext(looked, given),
      );
      return { ...report, inspection: looked };
    },
  };
}

/** @param named fills this cluster's names into commands */
async function buildFixableReport(
  io: CommandIo,
  looked: Inspection,
  cluster: { name: string; isSaved: boolean },
  named: (of: Inspection['diagnosis']) => Inspection['diagnosis'],
): Promise<DoctorReport> {
  const shown = { ...looked, diagnosis: named(looked.diagnosis) };
  const report = await buildReport(io, cluster.name, shown, []);
  const { listPages } = await import('../../doctor/fix/by-setting.ts');
  const opens = cluster.isSaved ? listPages(pickSure(looked.diagnosis.findings)) : [];
  return { ...report, fix: await chooseAppFix(shown, cluster), opens, inspection: looked };
}

/** The run that fixes the findings automatically, if there is one. */
async function chooseAppFix(
  { evidence, diagnosis }: Inspection,
  { name: profile, isSaved }: { name: string; isSaved: boolean },
): Promise<DoctorReport['fix']> {
  const { chooseFix, hasMemberList, requireHosts } = await import('../../doctor/fix/choose.ts');
  const findings = requireHosts(diagnosis, evidence);
  const run = chooseFix({ findings }, new Set(), hasMemberList(evidence), isSaved)?.run;
  return run && { profile, ...(run !== 'replay' && { renew: run === 'renew-due' ? 'due' : 'all' }) };
}

/** Possible causes count if there is nothing better. */
function pickSure(findings: readonly Finding[]): readonly Finding[] {
  const sure = findings.filter(({ certainty }) => certainty !== 'possible');
  return sure.length > 0 ? sure : findings;
}

async function buildReport(
  { environment }: CommandIo,
  title: string,
  { evidence, diagnosis }: Inspection,
  next: readonly string[],
): Promise<DoctorReport> {
  const [{ CATALOGUE }, { buildReportSections }, { buildMatrices }, { groupCommands }] = await Promise.all([
    import('../../doctor/catalogue.ts'),
    import('../../doctor/render.ts'),
    import('../../doctor/matrix.ts'),
    import('../../doctor/command-groups.ts'),
  ]);
  const input = { evidence, diagnosis, catalogue: CATALOGUE, next, environment };
  return {
    title,
    findings: diagnosis.findings,
    summary: buildReportSections({ ...input, full: false }),
    details: buildReportSections({ ...input, full: true }),
    commands: groupCommands(pickSure(diagnosis.findings), next, environment),
    matrices: buildMatrices(evidence, diagnosis.findings, CATALOGUE),
  };
}

const formatTargetTitle = (target: EndpointsTarget): string =>
  target.endpoints
    .split(',')
    .map((each) => each.trim().replace(/^https?:\/\//, ''))
    .filter((each) => each !== '')
    .join(', ');
