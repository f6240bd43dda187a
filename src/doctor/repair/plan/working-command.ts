/**
 * If only a client is at fault, this adds an etcdctl or curl command that works on a member's host, with the files
 * there. The user can take the right settings from it.
 */

import { cleanLine } from '../../../base/clean.ts';
import type { Evidence } from '../../evidence.ts';
import { CLIENT } from '../../queries.ts';
import type { Diagnosis, Finding } from '../../types.ts';
import { isInClientSettings, isRepairable } from './causes.ts';
import { NoStepsError } from './change.ts';
import { describePresent } from './present.ts';
import { describeCluster } from './repair.ts';
import { formatUserCommand } from './requests.ts';

const isOfClient = ({ hosts, isOnlyLogged }: Finding): boolean =>
  isOnlyLogged === true || (hosts.length === 1 && hosts[0] === CLIENT);

export function addWorkingCommand(diagnosis: Diagnosis, evidence: Evidence): Diagnosis {
  const { findings } = diagnosis;
  const workingCommand = findings.every(isOfClient) ? findCommand(evidence) : undefined;
  if (workingCommand === undefined) return diagnosis;
  const { command } = workingCommand;
  const addTo = (finding: Finding): Finding => {
    const { id, fix } = finding;
    const isOfTls = isRepairable(id) || isInClientSettings(id);
    if (!isOfTls || fix.steps !== undefined || fix.partOf !== undefined) return finding;
    return { ...finding, fix: { ...fix, commands: [command] } };
  };
  return { ...diagnosis, workingCommand, findings: findings.map(addTo) };
}

function findCommand(evidence: Evidence): Diagnosis['workingCommand'] {
  const cluster = describeCluster(evidence, []);
  for (const member of evidence.members) {
    if (member.resources === undefined || member.process === undefined) continue;
    // A sample also fails with the wrong client files, so only etcd's own complaint counts.
    if (member.sample?.complaint !== undefined) continue;
    try {
      const command = formatUserCommand(describePresent(member, cluster), cluster);
      if (command !== undefined) return { host: cleanLine(member.name), command };
    } catch (error) {
      if (!(error instanceof NoStepsError)) throw error;
    }
  }
  return undefined;
}
