/** The doctor's plain-text menu, with the choices and services of its screens. */

import { type DiagnoseTarget, type DoctorReport, ENDPOINT_FIELDS } from '../../../components/doctor-services.ts';
import { toTexts } from '../../../components/lines.ts';
import { renderChange } from '../../../components/screens/doctor-lines.ts';
import { t } from '../../base/language.ts';
import type { EndpointsTarget } from '../../doctor/suggest-commands.ts';
import { formatDiagnosis } from '../../frontends/doctor-text.ts';
import { createEventPrinter } from '../../frontends/event-printer.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { isInputEnded } from '../../frontends/plain/lines.ts';
import { type MenuEntry, runMenu } from '../../frontends/plain/menu.ts';
import { createPrompter, type Prompter } from '../../frontends/plain/prompter.ts';
import { createAppServices, type MenuTools } from '../app/services.ts';
import { createInspectOptions } from './inspect-options.ts';

const NO_OPTIONS = { ssh: [], timeout: 60 };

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
export async function listDoctorEntries(tools: MenuTools): Promise<MenuEntry[]> {
  const { services, prompter } = tools;
  const { doctor } = services;
  const saved = (await services.listProfiles()).filter(({ problem }) => problem === undefined);
  let pasted: DoctorReport | undefined;
  return [
    {
      label: t`Paste an error`,
      detail: t`a line, or a whole log; contacts no host`,
      run: async () => {
        const text = await readPastedText(prompter);
        pasted = text.trim() === '' ? undefined : await doctor.explain(text);
        if (pasted !== undefined) printReport(tools, pasted);
      },
      menu: {
        title: t`Next step`,
        entries: () => {
          const { inspectable, findings = [] } = pasted ?? {};
          pasted = undefined;
          if (inspectable === undefined || findings.some(({ certainty }) => certainty !== 'possible')) return [];
          const run = () => ('profile' in inspectable ? inspect(tools, inspectable) : askEndpoints(tools, inspectable));
          return [{ label: t`Check it`, detail: t`finds out which cause it is; changes nothing`, run }];
        },
      },
    },
    {
      label: t`Choose a symptom`,
      detail: t`without a log line: lists possible causes`,
      menu: {
        title: t`What do you see?`,
        isListedOnce: true,
        entries: async () =>
          (await doctor.listSymptoms()).map(({ id, line, words }) => ({
            name: id,
            label: line ?? words,
            ...(line !== undefined && { detail: words }),
            run: async () => printReport(tools, await doctor.explainSymptom(id)),
          })),
      },
    },
    {
      label: t`Diagnose endpoints`,
      detail: t`any cluster, without a profile; changes nothing`,
      run: () => askEndpoints(tools, doctor.readEndpoints()),
    },
    ...saved.map(({ name }) => ({
      ...buildDiagnosisEntry(tools, name),
      label: name,
      detail: t`saved cluster: dials it, reads files and logs`,
    })),
  ];
}

async function askEndpoints(tools: MenuTools, known: EndpointsTarget): Promise<void> {
  const target = { ...known };
  for (const { id, title, placeholder } of ENDPOINT_FIELDS)
    target[id] =
      (await tools.prompter.text(`${title} [${target[id] || t`none; such as ${placeholder}`}]: `)) || target[id];
  await inspect(tools, target);
}

const inspect = async (tools: MenuTools, target: DiagnoseTarget): Promise<void> =>
  printReport(tools, await diagnose(tools, target));

async function diagnose({ io, services }: MenuTools, target: DiagnoseTarget, before?: DoctorReport) {
  const { interaction, emit, signal } = await createInspectOptions(io, NO_OPTIONS);
  return services.doctor.diagnose(target, interaction, emit, signal, before);
}

function printReport({ io }: MenuTools, { summary, details, matrices }: DoctorReport, full = io.flags.verbose): void {
  const cells = io.stdout.isTTY ? Math.min(io.stdout.columns, 110) - 1 : undefined;
  for (const line of formatDiagnosis(full ? details : summary, full ? matrices : [], cells)) io.out(line, 'as-is');
}

/** Inspects a saved cluster, then offers all evidence and the fix. */
export function buildDiagnosisEntry(tools: MenuTools, name: string): Pick<MenuEntry, 'run' | 'menu'> {
  const { io, services } = tools;
  let report: DoctorReport | undefined;
  const inspect = async (before?: DoctorReport) => {
    report = await diagnose(tools, { profile: name }, before);
    if (before !== undefined)
      for (const line of toTexts(renderChange(before, report, tools.prompter.cells))) io.out(line);
    printReport(tools, report);
  };
  const fix = async (before: DoctorReport) => {
    const { interaction } = await createInspectOptions(io, NO_OPTIONS);
    const renew = before.fix?.renew;
    const run = { interaction, emit: createEventPrinter(io), signal: io.signal };
    const { outcome } = await services.operate(name, { kind: 'replay', renew, fixes: before }, run);
    if (outcome !== 'declined') await inspect(before);
  };
  return {
    run: () => inspect(),
    menu: {
      title: t`Next step`,
      entries: () => {
        if (report === undefined || report.findings.length === 0) return [];
        const shown = report;
        return [
          { label: t`All evidence`, detail: t`and all explanations`, run: async () => printReport(tools, shown, true) },
          ...(shown.fix === undefined
            ? []
            : [
                {
                  label: t`Fix`,
                  detail: t`shows the plan first, then repeats the failed checks`,
                  run: () => fix(shown),
                },
              ]),
          { label: t`Check again`, name: 'again', run: () => inspect() },
        ];
      },
    },
  };
}

/** Reads until an empty line or the end of input. */
async function readPastedText(prompter: Prompter): Promise<string> {
  prompter.print(t`Paste the line or the log, then an empty line:`);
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
