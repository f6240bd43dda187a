/** The doctor's plain-text menu, with the choices and services of its screens. */

import { followPaste, startGuide } from '../../../components/features/doctor/guide.ts';
import { renderChange } from '../../../components/features/doctor/lines.ts';
import { addLogins, DoctorMemory, notePaste } from '../../../components/features/doctor/memory.ts';
import { keepUnchecked } from '../../../components/features/doctor/recheck.ts';
import {
  type DiagnoseTarget,
  type DoctorReport,
  ENDPOINT_FIELDS,
  GUIDED_FIELDS,
  type SymptomChoice,
} from '../../../components/features/doctor/services.ts';
import type { GuideContext } from '../../../components/features/doctor/steps.ts';
import { toTexts } from '../../../components/lines.ts';
import { t } from '../../base/language.ts';
import type { EndpointsTarget } from '../../doctor/report/suggest-commands.ts';
import { createEventPrinter } from '../../frontends/event-printer.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { isInputEnded } from '../../frontends/plain/lines.ts';
import { type Menu, type PlainMenuEntry, runMenu } from '../../frontends/plain/menu.ts';
import { createPrompter, type Prompter } from '../../frontends/plain/prompter.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { expandHome } from '../../state/paths.ts';
import { createAppServices } from '../app/services.ts';
import {
  advance,
  buildEvidenceEntry,
  buildGuideEntry,
  buildGuideMenu,
  createJob,
  createRepairHooks,
  printAdoption,
  printContext,
  printReport,
} from './guide-menu.ts';

/** Menus rebuild their entries after every choice, so the memory belongs to the command. */
const memories = new WeakMap<CommandIo, DoctorMemory>();

/** @returns undefined for piped answers, which expect every question */
function getMemory({ io }: MenuTools): DoctorMemory | undefined {
  if (io.interactive && !memories.has(io)) memories.set(io, new DoctorMemory());
  return memories.get(io);
}

/** `doctor` without a target. @returns false if the input ended before a choice */
export async function openDoctorMenu(io: CommandIo): Promise<boolean> {
  const tools = { io, services: createAppServices(io), prompter: createPrompter(io) };
  try {
    return await runMenu(tools.prompter, { title: t`Troubleshoot`, entries: () => listDoctorEntries(tools) });
  } finally {
    tools.prompter.close();
  }
}

/** Log lines, symptoms, endpoints and saved clusters. */
export async function listDoctorEntries(tools: MenuTools): Promise<PlainMenuEntry[]> {
  const { services } = tools;
  const { doctor } = services;
  const saved = (await services.listProfiles()).filter(({ problem }) => problem === undefined);
  return [
    { label: t`Paste an error`, detail: t`a line, or a whole log`, ...buildPasteEntry(tools) },
    {
      label: t`Choose a symptom`,
      detail: t`no log needed; lists possible causes`,
      menu: buildSymptomMenu(tools),
    },
    {
      label: t`Diagnose endpoints`,
      detail: t`any cluster, without a profile; changes nothing`,
      ...buildEndpointsEntry(tools, doctor.readEndpoints()),
    },
    ...saved.map(({ name }) => ({
      ...buildDiagnosisEntry(tools, name),
      label: name,
      detail: t`saved cluster: connects, reads files and logs`,
    })),
    // Last, so that the other entries keep their numbers.
    buildTestEntry(tools, {}),
  ];
}

function buildSymptomMenu(tools: MenuTools): Menu {
  const { io, services } = tools;
  const toEntry = ({ id, ...shown }: SymptomChoice): PlainMenuEntry => {
    let report: DoctorReport | undefined;
    const run = async () => {
      report = await services.doctor.explainSymptom(id);
      printReport(tools, report);
    };
    const entries = () => (report && io.interactive ? listNextEntries(tools, report) : []);
    return { name: id, ...shown, run, menu: { title: t`Next step`, entries } };
  };
  const list = async (kind: 'everyday' | 'messages') => (await services.doctor.listSymptoms())[kind].map(toEntry);
  const messages = { isListedOnce: true, entries: () => list('messages') };
  // Piped answers choose by the numbers and names of the full list.
  if (!io.interactive) return { title: t`What do you see?`, ...messages };
  const more = { label: t`A specific error message…`, menu: { title: t`Which message do you see?`, ...messages } };
  return { title: t`What do you see?`, entries: async () => [...(await list('everyday')), more] };
}

/** What follows a report for which no host was contacted. */
function listNextEntries(tools: MenuTools, report: DoctorReport, pasted?: DoctorReport): PlainMenuEntry[] {
  const { inspectable, findings } = report;
  const entries: PlainMenuEntry[] = [];
  const profile = inspectable && 'profile' in inspectable ? inspectable.profile : undefined;
  const { interactive } = tools.io;
  if (inspectable !== undefined && (interactive || findings.every(({ certainty }) => certainty === 'possible'))) {
    // Piped answers expect no further menu.
    let work: Pick<PlainMenuEntry, 'run' | 'menu'> = { run: () => inspect(tools, inspectable) };
    if ('endpoints' in inspectable) work = buildEndpointsEntry(tools, inspectable, pasted);
    else if (interactive) work = buildDiagnosisEntry(tools, inspectable.profile, undefined, pasted);
    entries.push({ label: t`Run checks`, detail: t`identifies the cause; changes nothing`, ...work });
  }
  if (entries.length > 0 || tools.io.interactive) entries.push(buildTestEntry(tools, { pasted, profile }));
  return entries;
}

const buildTestEntry = (tools: MenuTools, context: GuideContext): PlainMenuEntry => ({
  label: t`Test a client`,
  detail: t`with its own settings, on its host`,
  ...buildGuideEntry(tools, () => startGuide(tools.services.doctor, { ...context, memory: getMemory(tools) })),
});

/** Answers a pasted text, or continues with the guide. */
function buildPasteEntry(tools: MenuTools): Pick<PlainMenuEntry, 'run' | 'menu'> {
  const { doctor } = tools.services;
  let next: Menu | undefined;
  const follow = async (pasted: DoctorReport): Promise<Menu> => {
    // Piped answers were written for the menu below, and expect that no host is contacted.
    const step = tools.io.interactive ? followPaste(doctor, pasted, getMemory(tools)) : undefined;
    const stop = step && (await advance(tools, step));
    if (stop?.kind === 'exit' && stop.profile) return buildDiagnosisEntry(tools, stop.profile, stop.report).menu;
    if (stop !== undefined) return buildGuideMenu(tools, { stop });
    printReport(tools, pasted);
    const entries = listNextEntries(tools, pasted, pasted);
    return { title: t`Next step`, entries: () => entries };
  };
  return {
    async run() {
      const text = await readPastedText(tools.prompter);
      next = text.trim() === '' ? undefined : await follow(notePaste(await doctor.explain(text), text));
    },
    menu: {
      get title() {
        return next?.title ?? '';
      },
      entries: () => next?.entries() ?? [],
    },
  };
}

function buildEndpointsEntry(
  tools: MenuTools,
  known: EndpointsTarget,
  pasted?: DoctorReport,
): Pick<PlainMenuEntry, 'run' | 'menu'> {
  const memory = getMemory(tools);
  if (memory === undefined) return { run: async () => inspect(tools, await askEndpoints(tools, known)) };
  let entries: PlainMenuEntry[] = [];
  const check = async (target: EndpointsTarget, before?: DoctorReport) =>
    show(target, await diagnose(tools, { ...target, isGuided: true }), before);
  const show = (target: EndpointsTarget, found: DoctorReport, before?: DoctorReport): void => {
    const report = { ...found, pasted };
    const { otherLogins, repair, undo, adoption } = report;
    memory.rememberCluster(target, pasted, report);
    printContext(tools, report, before);
    printReport(tools, report);
    if (adoption !== undefined) printAdoption(tools, adoption);
    const logIn = otherLogins && {
      label: t`Check all members`,
      detail: t`logs in to ${otherLogins.label}`,
      run: () => check(addLogins(target, otherLogins.logins)),
    };
    const perform = (work: NonNullable<DoctorReport['repair']>, earlier?: DoctorReport) => async () => {
      const end = await work({ ...(await createJob(tools)), ...createRepairHooks(tools) });
      if (end.outcome === 'declined') tools.prompter.print(t`Nothing was changed.`);
      else show(target, end.report, earlier);
    };
    const fix = repair && {
      label: t`Fix`,
      detail: t`shows the plan first, then reruns the failed checks`,
      run: perform(repair, keepUnchecked(before, report)),
    };
    const takeBack = undo && {
      label: t`Undo the repair`,
      detail: t`puts back the previous files; shows the plan first`,
      run: perform(undo.run),
    };
    entries = [
      buildEvidenceEntry(tools, report),
      ...[logIn, fix].filter((each) => each !== undefined),
      { label: t`Check again`, name: 'again', run: () => check(target, keepUnchecked(before, report)) },
      buildTestEntry(tools, { pasted }),
      ...(takeBack ? [takeBack] : []),
    ];
  };
  return {
    run: async () => check(await askEndpoints(tools, memory.fillForm(known))),
    menu: { title: t`Next step`, entries: () => entries },
  };
}

async function askEndpoints({ io, prompter }: MenuTools, known: EndpointsTarget): Promise<EndpointsTarget> {
  const target = { ...known };
  for (const { id, title, placeholder } of io.interactive ? GUIDED_FIELDS : ENDPOINT_FIELDS) {
    const typed = await prompter.text(`${title} [${target[id] || t`none; e.g. ${placeholder}`}]: `);
    if (typed !== '') target[id] = expandHome(typed, io.environment.HOME || undefined);
    const isEnough = io.interactive && id === 'ssh' && target.ssh !== '';
    if (isEnough && !(await prompter.confirm(t`Also enter endpoints and certificate files?`, false))) break;
  }
  return target;
}

const inspect = async (tools: MenuTools, target: DiagnoseTarget): Promise<void> =>
  printReport(tools, await diagnose(tools, target));

async function diagnose(tools: MenuTools, target: DiagnoseTarget, before?: DoctorReport) {
  const { interaction, emit, signal } = await createJob(tools);
  return tools.services.doctor.diagnose(target, interaction, emit, signal, before);
}

/** Inspects a saved or the embedded cluster, then offers all evidence and the fix. @param report of an inspection that was just made */
export function buildDiagnosisEntry(
  tools: MenuTools,
  cluster: string | { embedded: string },
  report?: DoctorReport,
  pasted = report?.pasted,
): Required<Pick<PlainMenuEntry, 'run' | 'menu'>> {
  const { io, services } = tools;
  const isSaved = typeof cluster === 'string';
  const name = isSaved ? cluster : cluster.embedded;
  let compared: DoctorReport | undefined;
  /** @param before the report that a fix was for @param previous the report that is checked again */
  const inspect = async (before?: DoctorReport, previous?: DoctorReport) => {
    report = await diagnose(tools, isSaved ? { profile: name } : cluster, before);
    compared = before ?? (previous && keepUnchecked(compared, previous));
    printContext(tools, { ...report, pasted }, previous && compared);
    if (before !== undefined)
      for (const line of toTexts(renderChange(before, report, tools.prompter.cells))) io.out(line);
    // Piped answers expect the usual menu.
    const offersRecovery = report.recovery !== undefined && io.interactive;
    recoveryMenu = offersRecovery ? await import('../../features/members/recovery-menu.ts') : undefined;
    if (!offersRecovery) printReport(tools, report);
  };
  let recoveryMenu: typeof import('../../features/members/recovery-menu.ts') | undefined;
  const close = () => {
    report = undefined;
  };
  const fix = async (before: DoctorReport) => {
    const { interaction } = await createJob(tools);
    const renew = before.fix?.renew;
    const run = { interaction, emit: createEventPrinter(io), signal: io.signal };
    const operation = { kind: 'replay', renew, fixes: before } as const;
    const { outcome } = await (isSaved ? services.operate(name, operation, run) : services.fixEmbedded(operation, run));
    if (outcome !== 'declined') await inspect(before);
  };
  return {
    run: () => inspect(),
    menu: {
      title: t`Next step`,
      entries: () => {
        const test = buildTestEntry(tools, isSaved ? { profile: name, pasted } : {});
        // Piped answers expect no menu after a healthy cluster.
        if (report === undefined || report.findings.length === 0) return io.interactive ? [test] : [];
        const shown = report;
        if (shown.recovery !== undefined && recoveryMenu !== undefined)
          return [
            ...recoveryMenu.listRecoveryEntries(tools, name, shown.recovery, {
              retry: () => inspect(undefined, shown),
              close,
            }),
            buildEvidenceEntry(tools, shown),
          ];
        return [
          buildEvidenceEntry(tools, shown),
          ...(shown.fix === undefined
            ? []
            : [
                {
                  label: t`Fix`,
                  detail: t`shows the plan first, then reruns the failed checks`,
                  run: () => fix(shown),
                },
              ]),
          { label: t`Check again`, name: 'again', run: () => inspect(undefined, shown) },
          test,
        ];
      },
    },
  };
}

/** Reads until an empty line or the end of input. */
async function readPastedText(prompter: Prompter): Promise<string> {
  prompter.print(t`Paste the line or log, followed by an empty line:`);
  const lines: string[] = [];
  for (;;) {
    try {
      const line = await prompter.text('');
      if (line === '' && lines.length > 0) break;
      if (line !== '') lines.push(line);
    } catch (thrown) {
      if (!isInputEnded(thrown) || lines.length === 0) throw thrown;
      break;
    }
  }
  return lines.join('\n');
}
