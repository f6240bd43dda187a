/** Runs the doctor's client check on each host, with the settings and files that were installed. */

import { uniq } from 'es-toolkit/array/uniq';
import { WizardError } from '../../../base/errors.ts';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { describeDenialGap } from '../../../doctor/client/check-denial.ts';
import { diagnoseClient } from '../../../doctor/client/diagnose-client.ts';
import { testClient } from '../../../doctor/gather/client-check/index.ts';
import { Prober } from '../../../doctor/gather/client-check/prober.ts';
import { readClient } from '../../../doctor/gather/client-check/read-client.ts';
import { openRemoteHost } from '../../../doctor/gather/client-check/remote-host.ts';
import { listMembers } from '../../../etcd/members.ts';
import type { ClientAccess } from '../../../frontends/io.ts';
import { dialFrom } from '../../../health/link.ts';
import { gatherFacts } from '../../../hosts/facts.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { adviseOnFirewall } from '../../../plan/firewall.ts';
import { CLIENT_TITLES } from '../../../profile/consumers.ts';
import type { Profile } from '../../../profile/schema.ts';
import { isMemberServing } from '../../../runner/saved-target.ts';
import { checkMetrics } from '../check.ts';
import { renderEtcdctlCommand } from '../render/etcdctl.ts';
import { getInstallPlace } from '../render/places.ts';
import { renderPrometheus } from '../render/prometheus.ts';
import type { Inspection } from './inspect.ts';
import { PROGRAMS } from './programs.ts';

type Members = ReadonlyMap<string, Transport>;

/** @returns a line for the summary @throws WizardError `proof` for the first host that cannot connect */
export async function verifyClients(
  run: ClientAccess,
  inspections: readonly Inspection[],
  members: Members,
): Promise<string> {
  if (inspections.length === 0) throw new WizardError('connect', t`None of the client’s hosts could be reached.`);
  const gaps: string[] = [];
  // One at a time: these hosts are often the members, too, and must answer the others' probes.
  for (const each of inspections) gaps.push(...(await verifyClient(run, each, members)));
  const [firstGap] = gaps;
  const hosts = formatList(inspections.map(({ host }) => host));
  if (firstGap !== undefined) return `▲ ${t`The client check on ${hosts} is incomplete.`} ${firstGap}`;
  return t`Checked on ${hosts}: its settings connect to every member.`;
}

/** @returns what could not be checked */
async function verifyClient(
  { io, profile, state }: ClientAccess,
  inspection: Inspection,
  members: Members,
): Promise<string[]> {
  const { signal } = io;
  const { copy, transport } = inspection;
  const createError = (why: string[], next: string[] = []) =>
    new WizardError('proof', t`${CLIENT_TITLES[copy.kind]} has its files, but cannot connect.`, {
      host: transport.host,
      why: why.join(' '),
      next,
    });
  // Without a client certificate, Prometheus reads the members' open metrics port.
  if (copy.kind === 'prometheus' && copy.client === undefined) {
    const { problems } = await checkMetrics(profile, (url) => dialFrom(transport, url));
    if (problems.length === 0) return [];
    const reasons = problems.map(({ name, error }) => `${name}: ${error}`);
    throw createError(reasons, await listFirewallSteps(profile, members, signal));
  }
  const { path: file, content } = getSettings(inspection);
  const { host } = await openRemoteHost(transport, signal);
  const [config] = (await readClient(host, content, { fileName: file, environment: {} })).configs;
  if (config === undefined) throw new WizardError('bug', t`No etcd endpoint was found in ${file ?? copy.kind}.`);
  const caPem = (await state.cas.read('client'))?.certificatePem;
  const cluster = { name: profile.name, members: listMembers(profile), caPem };
  // The account to test as. It is not read from the program's service, which may not exist yet.
  const user = copy.kind === 'etcdctl' ? inspection.user : (getInstallPlace(copy.kind, profile.name).account ?? 'root');
  const prober = new Prober(host, signal, (url) => isMemberServing(io, profile, url));
  const test = await testClient({ host, config, file, cluster, user, signal, prober });
  const { findings, gaps, client } = diagnoseClient([test], []);
  const [firstFinding] = findings;
  // The run's verification of access has tried the login.
  if (firstFinding === undefined) return gaps.filter((gap) => !config.hasLogin || gap !== describeDenialGap(test));
  // A missing etcd user or role is only reported: the files are right, and only etcd's administrator can add it.
  if (
    test.probes.length > 0 &&
    test.probes.every(({ userAccess }) => userAccess === 'no-user' || userAccess === 'no-role')
  )
    return [`${firstFinding.title}.`];
  const isBlocked = client?.checks.some(({ id, state }) => id === 'tcp' && state === 'failed');
  const firewallSteps = isBlocked ? await listFirewallSteps(profile, members, signal) : [];
  throw createError(
    [`${firstFinding.title}.`, ...firstFinding.evidence],
    firewallSteps.length > 0 ? firewallSteps : [...firstFinding.fix.words, ...firstFinding.fix.commands],
  );
}

/** The commands that open the members' firewalls. Their rules name single addresses, so a new client needs one more. */
async function listFirewallSteps(profile: Profile, members: Members, signal: AbortSignal): Promise<string[]> {
  const facts = await Promise.all([...members.values()].map((member) => gatherFacts(member, {}, { signal })));
  const advice = facts.flatMap((each) => adviseOnFirewall(profile, each) ?? []);
  if (advice.length === 0) return [];
  const notes = uniq(advice.flatMap((each) => each.notes));
  return [t`Open etcd’s ports to the other members and to clients:`, ...advice.map(({ command }) => command), ...notes];
}

/**
 * The settings to test. Those of etcdctl and Prometheus are rendered for the test: etcdctl's login script has conditions, and
 * Prometheus' job is not in a file yet.
 */
function getSettings({ copy: { kind }, input }: Inspection): { path?: string; content: string } {
  if (kind === 'prometheus') return renderPrometheus({ ...input, format: 'scrape' });
  return (
    PROGRAMS[kind].listSettings(input)[0] ?? { content: `${renderEtcdctlCommand(input, input.files)} member list` }
  );
}
