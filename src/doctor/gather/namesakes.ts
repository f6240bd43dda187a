/** Looks for the members' missing files in a folder that the user has named. */

import type { Transport } from '../../hosts/transport.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { listLostFiles } from '../repair/plan/misplaced.ts';
import { inspectFiles } from './host.ts';
import { listNamesakes, listNearbyFiles } from './host-files.ts';

/**
 * Adds the "namesakes" in the folder to the evidence: files that have the name of a missing one.
 * @param transports by member name
 * @param folder may be relative to the login's home folder
 */
export async function searchFolder(
  evidence: Evidence,
  transports: ReadonlyMap<string, Transport>,
  folder: string,
  signal: AbortSignal,
): Promise<Evidence> {
  const search = async (member: MemberEvidence): Promise<MemberEvidence> => {
    const { name, resources } = member;
    const transport = transports.get(name);
    // Commands over SSH start in the home folder.
    const searchPath = folder.replace(/^~(?=\/|$)/, '.');
    const questions = listLostFiles(member).map((path) => ['namesake', path, searchPath] as const);
    if (transport === undefined || resources === undefined || questions.length === 0) return member;
    const report = await inspectFiles(transport, questions, signal);
    const nearby = [...resources.nearby, ...listNearbyFiles(report)];
    const namesakes = [...listNamesakes(report), ...(resources.namesakes ?? [])];
    return { ...member, resources: { ...resources, nearby, namesakes } };
  };
  return { ...evidence, members: await Promise.all(evidence.members.map(search)) };
}
