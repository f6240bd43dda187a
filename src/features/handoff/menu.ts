/** Hand-offs in the plain-text menu. */
import { FORMAT_DESCRIPTIONS, HANDOFF_TARGETS } from '../../../components/features/handoff/targets.ts';
import { t } from '../../base/language.ts';
import type { Menu, PlainMenuEntry } from '../../frontends/plain/menu.ts';
import { FORMATS, HANDOFFS, type HandoffKind } from '../../profile/handoffs.ts';
import type { MenuTools } from '../../runner/feature.ts';
import { saveWithPrompts } from '../../runner/menu-prompts.ts';

/** Answers that come through a pipe choose by number or name, so both stay, also those of the forms below. */
export const listHandoffEntries = (tools: MenuTools, name: string): PlainMenuEntry[] =>
  HANDOFFS.map((kind) => ({
    label: kind,
    detail: HANDOFF_TARGETS.find((target) => target.kind === kind)?.detail,
    menu: buildFormatsMenu(tools, name, kind),
  }));

/** Prints a form; the last one printed can be saved to a file. */
function buildFormatsMenu({ io, services, prompter }: MenuTools, name: string, kind: HandoffKind): Menu {
  let printed: string | undefined;
  const print = async (format: string) => {
    printed = format;
    await (await import('./run.ts')).runHandoff(io, kind, name, { format, check: true });
  };
  const save = async (format: string) => {
    const { content } = await services.renderHandoff(name, kind, format, false);
    await saveWithPrompts(prompter, t`File`, `./${name}-${kind}`, (file, replace) =>
      services.saveText(file, content, replace),
    );
  };
  return {
    title: t`Which format? (etcd-wizard handoff ${kind} ${name} --format …)`,
    entries: () => {
      const format = printed;
      const forms = FORMATS[kind].map(
        (each): PlainMenuEntry => ({
          label: each,
          detail: FORMAT_DESCRIPTIONS[`${kind} ${each}`],
          run: () => print(each),
        }),
      );
      if (format === undefined) return forms;
      return [...forms, { label: t`Save`, detail: t`write "${format}" to a file`, run: () => save(format) }];
    },
  };
}
