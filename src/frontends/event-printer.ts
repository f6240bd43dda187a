/** Prints the events of a run without Ink, as plain text or as JSON. */

import type { Emit } from '../plan/events.ts';
import { formatPlan } from '../plan/render.ts';
import type { Plan } from '../plan/types.ts';
import { formatJsonLine, toEventJson } from './headless.ts';
import type { CommandIo } from './io.ts';
import { formatEvent } from './text.ts';

/**
 * --json prints every event to standard output. Otherwise the plan and the outcome go there, and everything else to
 * standard error.
 */
export function createEventPrinter(io: Pick<CommandIo, 'out' | 'err' | 'flags'>): Emit {
  if (io.flags.json) return (event) => io.out(formatJsonLine(toEventJson(event)));
  const titles = new Map<string, string>();
  let lastWaitText = '';
  const printPlan = (plan: Plan) => {
    for (const { id, title } of plan.actions) titles.set(id, title);
    for (const line of formatPlan(plan, { withStops: false })) io.out(line);
  };
  return (event) => {
    if (event.type === 'plan') return printPlan(event.plan);
    const lines = formatEvent(event, titles, io.flags.verbose);
    // A wait is reported every second, so a repeat of the last reason is skipped.
    if (event.type === 'waiting') {
      if (lines.join() === lastWaitText) return;
      lastWaitText = lines.join();
    }
    const wrapping = event.type === 'log' ? 'as-is' : undefined;
    for (const line of lines) {
      if (event.type === 'finished') io.out(line);
      else io.err(line, wrapping);
    }
  };
}
