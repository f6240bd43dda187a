/**
 * Gathers the facts of a host in one round trip. FACTS_SCRIPT reports them; facts-as-root.sh finds out how to become root and runs
 * FACTS_SCRIPT with these privileges. Questions come on standard input, `KIND<tab>VALUE` a line, ended by `end`. Plain POSIX sh (dash,
 * busybox ash) with few processes: a Pi starts about a hundred a second.
 *
 * The output has lines of tab-separated fields. Everything that the host or its users control (contents, command lines, process names,
 * link targets) is encoded or has a prefix on every line, so that it cannot imitate other records. Data lines follow their record.
 */

import { fillScript } from '../../base/fill-script.ts';
import { DISCOVERY_VALUES } from './discovery.ts';
import factsTemplate from './facts.sh';
import { LOCK_PATH } from './lock.ts';

/** The questions that the script knows: each variable `asked_KIND` in its text. */
const KINDS = [...new Set(factsTemplate.match(/(?<=\basked_)\w+/g))];

/** Exits with 42, which tells a completed run from a refusal by sudo or doas. */
export const FACTS_SCRIPT = fillScript(factsTemplate, {
  KIND_CASES: KINDS.map((kind) => `    ${kind}) asked_${kind}=$asked_${kind}$NL$value ;;`).join('\n'),
  LOCK_PATH,
  ...DISCOVERY_VALUES,
});
