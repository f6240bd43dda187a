/** Renders the table of known faults for the documentation. */

import { isAffected, listFaultyReleases } from './known-faults.ts';
import { KNOWN_FAULTS, type KnownFault } from './known-faults-table.ts';
import { LATEST_RELEASES } from './release-table.ts';

const SEVERITIES: Record<KnownFault['severity'], string> = {
  data: 'Data loss, corruption or inconsistency',
  start: 'Crashes or failures to start',
  security: 'Security',
  other: 'Minor bugs, which are not reported',
};

const listFixes = ({ affected }: KnownFault): string[] =>
  Object.entries(affected).flatMap(([minor, [, fixedIn]]) => (fixedIn === undefined ? [] : `${minor}.${fixedIn}`));

/** @returns a Markdown table with a heading row for each severity */
export function renderReleasesTable(): string {
  const rows = Object.entries(SEVERITIES).flatMap(([severity, heading]) => [
    `| **${heading}** | | | |`,
    ...KNOWN_FAULTS.filter((fault) => fault.severity === severity).map((fault) => {
      // A link whose text is the URL's last segment: the issue number or advisory ID.
      const source = `[${/[^/]+$/.exec(fault.source)?.[0]}](${fault.source})`;
      const unfixed = LATEST_RELEASES.every((each) => isAffected(fault, each))
        ? 'no release yet'
        : 'a later minor version';
      return `| ${listFaultyReleases(fault).join(', ')} | ${fault.harm} | ${listFixes(fault).join(', ') || unfixed} | ${source} |`;
    }),
  ]);
  return ['| versions | impact | fixed in | source |', '|---|---|---|---|', ...rows].join('\n');
}
