/**
 * Rare faults, each beside what resembles it and must keep its rule silent. A row begins with all findings that are more than
 * possible, or with - for none. What they say is compared with the files in pairs/. After a change:
 * npx vitest run --project quick test/doctor/rules -u, and read what differs.
 */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { getStepText } from '../../../src/doctor/causes/types.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { fillCommands } from '../../../src/doctor/fix/commands.ts';
import type { Finding } from '../../../src/doctor/types.ts';
import { broken } from './break.ts';
import { CERTIFICATES, FILES, type Pair } from './pairs-files.ts';
import { ANSWERS, HOSTS, MEMBERSHIP, NAMES, ONLY_DOWN, SETTINGS, UNITS } from './pairs-members.ts';

/** Fingerprints, key ids and serial numbers of keys that each run makes anew. */
const RANDOM = /\b(?:(?:[\dA-F]{2}:){15,}[\dA-F]{2}|[\dA-F]{30,40})\b/g;

/** Without consequences. */
async function listCauses([, , change, shape]: Pair): Promise<Finding[]> {
  const evidence = await broken(change, { name: 'self-made', ...shape });
  const { findings } = fillCommands(diagnose(evidence, CATALOGUE), evidence);
  return findings.filter(({ certainty, under }) => certainty !== 'possible' && under === undefined);
}

/** Without the commands that its cause always has, and the closed ports of a member that has stopped. */
function writeFinding({ id, certainty, hosts, evidence, fix }: Finding): string[] {
  const usual = CATALOGUE.causes.find((each) => each.id === id)?.commands?.map(getStepText) ?? [];
  return [
    `${certainty} ${id}: ${hosts.map((host) => host || 'the client').join(', ')}`,
    ...evidence
      .filter((each) => !each.endsWith(': connection refused.'))
      .map((each) => `  < ${each.replace(RANDOM, '…')}`),
    ...fix.commands.filter((each) => !usual.includes(each)).map((each) => `  $ ${each}`),
  ];
}

it.each(Object.entries({ CERTIFICATES, FILES, SETTINGS, ANSWERS, NAMES, UNITS, HOSTS, MEMBERSHIP }))(
  '%s',
  async (name, pairs) => {
    const answers: string[] = [];
    for (const pair of pairs) {
      const [ids, title] = pair;
      const causes = await listCauses(pair);
      expect.soft(causes.map(({ id }) => id).join(', ') || '-', title).toBe(ids);
      if (ids !== '-' && ids !== ONLY_DOWN) answers.push(`=== ${title}`, ...causes.flatMap(writeFinding), '');
    }
    await expect(answers.join('\n')).toMatchFileSnapshot(`pairs/${name.toLowerCase()}.txt`);
  },
);
