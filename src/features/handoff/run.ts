/**
 * `handoff KIND`: prints a client program's settings on standard output, and notes on standard error. With `--install`,
 * `--hosts` or `--disconnect`, it delegates to the module that changes the hosts.
 */

import { clean, cleanLine } from '../../base/clean.ts';
import { EXIT, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { nameProgram } from '../../base/program-name.ts';
import { quote } from '../../base/quote.ts';
import { listMembers } from '../../etcd/members.ts';
import { hasPlainMetrics } from '../../etcd/metrics.ts';
import { compareVersions } from '../../etcd/versions.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createPrompter } from '../../frontends/plain/prompter.ts';
import { listConsumerHosts } from '../../profile/consumers.ts';
import type { FORMATS, HandoffInput, HandoffKind, Rendered } from '../../profile/handoffs.ts';
import type { Profile } from '../../profile/schema.ts';
import { openProfile } from '../../profile/store.ts';
import { canAsk } from '../../runner/confirm.ts';
import { loadSecretFiles } from '../../runner/converge.ts';
import { ClusterState } from '../../state/cluster.ts';
import {
  type Bundle,
  type CheckResult,
  checkFromController,
  checkMetrics,
  findBundle,
  formatMetricsCheck,
  type HandoffOptions,
} from './check.ts';
import { askEndpoint } from './connect/ask-endpoint.ts';
import { listEndpoints, recordInstall } from './connect/copies.ts';
import { runDisconnect } from './connect/disconnect.ts';
import { hasKubernetesData } from './connect/kubernetes.ts';
import { connectOperation, openMetricsOperation } from './connect/operation.ts';
import { hasLogin } from './connect/password.ts';
import type { ConnectOptions } from './connect/run.ts';
import { listKeysAsClient } from './connect/secrets.ts';
import type { InstallResult } from './consumers.ts';
import { installFiles, locateConsumer } from './consumers.ts';
import { installEtcdctl } from './etcdctl.ts';
import { installHosts } from './hosts.ts';
import { renderMemberFile } from './kubeadmcfg.ts';
import { chooseInstallPassword } from './login.ts';
import { formatMetricsFields, needsMetricsPort, withOpenMetrics } from './metrics-port.ts';
import { renderDns } from './render/dns.ts';
import { renderEtcdctl } from './render/etcdctl.ts';
import { renderK3s } from './render/k3s.ts';
import { renderKubeadm } from './render/kubeadm.ts';
import { assertPatroniCanConnect, renderPatroni } from './render/patroni.ts';
import { getInstallPlace } from './render/places.ts';
import { renderPrometheus } from './render/prometheus.ts';
import { shareInstall } from './share-install.ts';

const RENDER = {
  etcdctl: renderEtcdctl,
  kubeadm: renderKubeadm,
  k3s: renderK3s,
  patroni: renderPatroni,
  prometheus: renderPrometheus,
};

/** @returns 0, or 1 if installed files do not work */
export async function runHandoff(
  given: CommandIo,
  kind: HandoffKind,
  name: string,
  options: HandoffOptions,
): Promise<number> {
  assertOptionsFit(kind, options);
  // dns has neither --disconnect nor --hosts. Excluding it here only narrows the type of `kind`.
  if (options.disconnect !== undefined && kind !== 'dns') {
    // `--disconnect` without a value is `true`, and means all of the program's hosts.
    const hosts = options.disconnect === true ? undefined : options.disconnect;
    return runDisconnect(given, name, { ...options, program: kind, hosts });
  }
  if (options.hosts !== undefined && kind !== 'dns')
    return connect(given, name, { ...options, program: kind, hosts: options.hosts });
  const io = await loadSecretFiles(given, options);
  if (kind === 'prometheus' && (await canOpenMetricsPort(io, name, options))) {
    // Standard output is for the job alone.
    const { outcome } = await openMetricsOperation.perform({ ...io, out: io.err }, name, {
      ...options,
      showsJob: false,
    });
    if (outcome === 'declined') return EXIT.ok;
  }
  const { profile } = await openProfile(io, name);
  const profileArg = quote(name);
  const { member, format, install } = options;
  if (options.installHosts) return installHosts(io, profile, options);
  if (member !== undefined) {
    return printHandoff(io, kind, options, await renderMemberFile(io, profile, profileArg, { member, format }));
  }
  if (kind === 'etcdctl' && install) {
    const bundle = await findBundle(io, profile, profileArg, kind, options);
    return installEtcdctl(io, profile, profileArg, bundle, options);
  }
  const handoff = await renderHandoff(io, profile, kind, profileArg, options);
  // etcdctl's installation was handled above, and dns has no files to install. Naming both narrows the type of `kind`.
  if (!install || kind === 'etcdctl' || kind === 'dns') return printHandoff(io, kind, options, handoff);
  const { bundle, file: settingsFile, password } = handoff;
  const consumer = locateConsumer(profile, profileArg, kind);
  const { failedMembers: _silentMembers, ...installed } = await installFiles(
    io,
    { profile, kind, bundle, settings: settingsFile, password, ...consumer },
    options,
  );
  const save = async (state: ClusterState) => {
    const earlierInstalls = await state.installedClients.read();
    for (const { name: host } of consumer.hosts) {
      // The endpoints that are recorded for the host stay the same if this format writes no file that names them.
      const earlierEndpoints = earlierInstalls.find((each) => each.kind === kind && each.host === host)?.endpoints;
      const endpoints = settingsFile && format !== 'alerts' ? listEndpoints(profile) : earlierEndpoints;
      await recordInstall(state, { kind, host, endpoints }, bundle?.credentials?.certPem);
    }
  };
  const isShared = installed.changed === 'declined' || (await shareInstall(io, profile, profileArg, options, save));
  printHandoff(io, kind, options, { ...handoff, installed });
  return installed.ok && isShared ? EXIT.ok : EXIT.failed;
}

/** A cluster that is not set up from this computer, or that the user does not want contacted, only gets its job printed. */
async function canOpenMetricsPort(io: CommandIo, name: string, options: HandoffOptions): Promise<boolean> {
  if (!options.check && !options.install) return false;
  const { profile } = await openProfile(io, name);
  // That mistake is reported before anything changes.
  if (options.install && listConsumerHosts(profile, 'prometheus').length === 0) return false;
  if (options.format === 'alerts' || !(await needsMetricsPort(io, profile, options))) return false;
  return (await new ClusterState(io.paths.state, profile.name).read()).bootstrappedAt !== undefined;
}

function assertOptionsFit(kind: HandoffKind, options: HandoffOptions): void {
  const { install, user, bundle, client, member, installHosts, remove } = options;
  const refuse = (what: string, next: string): never => {
    throw new WizardError('usage', what, { next: [next] });
  };
  if (options.hosts !== undefined && (user ?? bundle ?? member) !== undefined)
    refuse(t`--hosts cannot be combined with --user, --bundle or --member.`, t`Pass only one of them.`);
  if (
    options.disconnect !== undefined &&
    (options.hosts ?? install ?? user ?? bundle ?? member ?? client) !== undefined
  )
    refuse(t`--disconnect cannot be combined with options that install or print files.`, '--disconnect pi1,pi2');
  if (options.controlPlaneEndpoint !== undefined && options.hosts === undefined)
    refuse(t`--control-plane-endpoint requires --hosts.`, '--hosts pi1,pi2,pi3');
  if (options.podNetworkCidr !== undefined && options.hosts === undefined)
    refuse(t`--pod-network-cidr requires --hosts.`, '--hosts pi1,pi2,pi3');
  if (options.dryRun && (options.hosts ?? options.disconnect) === undefined)
    refuse(t`--dry-run requires --hosts.`, '--hosts pi1,pi2,pi3 --dry-run');
  if (user !== undefined && !install) refuse(t`--user requires --install.`, t`Pass both: --install --user pi`);
  if (member !== undefined && install)
    refuse(t`--member prints a file, while --install copies other files.`, t`Pass only one of them.`);
  if (kind === 'etcdctl' && install && client !== undefined && user === undefined)
    refuse(t`--client with --install requires --user.`, t`Specify who can read it: --install --user pi --client root`);
  if (remove && !installHosts) refuse(t`--remove requires --install-hosts.`, t`Pass both: --install-hosts --remove`);
  if (bundle === '') refuse(t`--bundle requires a folder.`, t`Specify the folder created by "certs export --out".`);
  if (client === '') refuse(t`--client requires a name.`, t`Specify a client from the profile.`);
}

interface Handoff extends Rendered {
  /** The client's CA, certificate and key on this computer. */
  bundle?: Bundle;
  /** Which members answered a test from this computer. */
  checked?: CheckResult;
  /** `checked` as lines for the user, which are printed before the instructions. */
  checkNotes?: string[];
  installed?: InstallResult;
  /** The client's password for etcd, which only `file` contains. */
  password?: string | undefined;
  /** How to open the metrics port by hand. The app has a key for that instead. */
  metricsSteps?: string[];
}

function printHandoff(io: CommandIo, kind: HandoffKind, { format }: HandoffOptions, handoff: Handoff): number {
  const { content, warning, bundle, checked, checkNotes = [], installed, metricsSteps = [] } = handoff;
  const notes = [...metricsSteps, ...handoff.notes];
  if (io.flags.json) {
    // The files are named only if they exist.
    const { client, files } = bundle?.credentials ? bundle : {};
    const all = warning ? [warning.text, ...notes] : notes;
    io.out(formatJsonLine({ kind, format, content, client, files, checked, installed, notes: all }));
    return EXIT.ok;
  }
  if (warning) io.err(`▲ ${cleanLine(warning.text)}`);
  if (content !== '') io.out(clean(content), 'as-is');
  // If these variables do not go to a terminal, a shell is probably evaluating them already, so the advice to do so is left out.
  const isEvaluated = kind === 'etcdctl' && format === 'env' && !io.stdout.isTTY;
  const instructions = isEvaluated ? [t`Once your shell has loaded this, try:`, '  etcdctl member list'] : notes;
  for (const line of [...(installed ? [] : checkNotes), ...instructions]) io.err(cleanLine(line));
  return EXIT.ok;
}

export async function renderForApp(
  io: CommandIo,
  kind: HandoffKind,
  name: string,
  options: HandoffOptions,
): Promise<Rendered> {
  const { profile } = await openProfile(io, name);
  const { content, notes, warning, checkNotes = [] } = await renderHandoff(io, profile, kind, quote(name), options);
  return { content, warning, notes: [...checkNotes, ...notes].map((line) => nameProgram(line)) };
}

async function renderHandoff(
  io: CommandIo,
  profile: Profile,
  kind: HandoffKind,
  profileArg: string,
  options: HandoffOptions,
): Promise<Handoff> {
  const { check, format, install, ptr } = options;
  if (kind === 'dns') return renderDns({ profile, profileArg, format: format as (typeof FORMATS.dns)[number], ptr });
  if (kind === 'patroni') assertPatroniCanConnect(profile, profileArg);
  if (kind === 'prometheus' && (await needsMetricsPort(io, profile, options))) {
    const job = await renderHandoff(io, withOpenMetrics(profile, profile), kind, profileArg, {
      ...options,
      check: false,
    });
    if (format === 'alerts') return job;
    const text = t`This job works once the members’ metrics port is open.`;
    const steps = [
      t`To open it, set this in the profile and replay:`,
      ...formatMetricsFields(profile).map((line) => `  ${line}`),
    ];
    return { ...job, warning: { text, needsMetricsPort: true }, metricsSteps: steps };
  }
  const bundle = await findBundle(io, profile, profileArg, kind, options);
  const { client, files, credentials } = bundle;
  const needsNoCertificate = kind === 'prometheus' && hasPlainMetrics(profile);
  const runCheck = () =>
    needsNoCertificate ? checkMetrics(profile) : credentials && checkFromController(io, profile, credentials);
  const checked = check ? await runCheck() : undefined;
  const state = new ClusterState(io.paths.state, profile.name);
  const { resolved: fromEarlierRuns } = await state.read();
  const logsIn = hasLogin(profile, kind, client);
  const findPassword = () =>
    install ? chooseInstallPassword(io, profile, client, options) : state.clients.findPassword(client);
  const password = logsIn ? await findPassword() : undefined;
  const oldestRecordedVersion = Object.values(fromEarlierRuns?.versions ?? {}).sort(compareVersions)[0];
  const listKeys = async (prefix: string) => credentials && listKeysAsClient(io, profile, credentials, prefix);
  const rendered = (RENDER[kind] as (input: HandoffInput) => Rendered)({
    profile,
    profileArg,
    format: format as HandoffInput['format'],
    endpoints: listMembers(profile).map(({ clientUrl }) => clientUrl),
    client,
    files,
    version: checked?.version ?? oldestRecordedVersion,
    packageOnlyHosts: fromEarlierRuns?.packageOnlyHosts,
    ...(logsIn && { password: { text: password, path: state.clients.getPasswordPath(client) } }),
    isInstalled: install,
    hasKubernetesData: kind === 'kubeadm' && checked?.answered ? await hasKubernetesData({ listKeys }) : undefined,
  });
  if (needsNoCertificate) {
    const notes = [...rendered.notes, ...(await listNeedlessCertificateSteps(profile, profileArg, state))];
    return { ...rendered, notes, checked, checkNotes: checked && formatMetricsCheck(t`here`, checked) };
  }
  return { ...rendered, bundle, password, checked, checkNotes: check ? formatCheck(bundle, profileArg, checked) : [] };
}

async function listNeedlessCertificateSteps(
  { name, certificates }: Profile,
  profileArg: string,
  state: ClusterState,
): Promise<string[]> {
  if (certificates.clients.some(({ commonName }) => commonName === 'prometheus'))
    return [
      t`Once Prometheus uses this job, revoke its certificate, which still grants access to the data:`,
      `  etcd-wizard certs revoke ${profileArg} prometheus --remove`,
    ];
  const copies = await state.installedClients.read();
  if (!copies.some(({ kind, certificate }) => kind === 'prometheus' && certificate)) return [];
  return [
    t`Client files previously copied to Prometheus are no longer needed but still grant access to all data. Once Prometheus uses this job, remove them from its host:`,
    ...getInstallPlace('prometheus', name).folders.map(({ path }) => `  sudo rm -r ${path}`),
  ];
}

function formatCheck({ client, why, next }: Bundle, profileArg: string, checked?: CheckResult): string[] {
  if (checked === undefined) return [t`Not checked: ${why}`, ...next.map((line) => `  ${line}`)];
  const { answered, total, problems, viaSsh, unknownNames = [] } = checked;
  return [
    t`Checked from this computer: ${answered} of ${total} ${total === 1 ? t`endpoint responds` : t`endpoints respond`} using these files (client ${client}).`,
    ...problems.map(({ name, error }) => `  ${name}: ${error}`),
    ...(viaSsh.length > 0
      ? [t`  ${viaSsh.join(', ')}: reached through SSH; this computer has no direct connection.`]
      : []),
    ...(unknownNames.length > 0
      ? [
          t`  This computer cannot resolve ${formatList(unknownNames)}, so local clients cannot use these endpoints yet. Add the names:`,
          `  etcd-wizard handoff dns ${profileArg} | sudo tee -a /etc/hosts`,
        ]
      : []),
  ];
}

/** Runs `--hosts`. For kubeadm, it first asks for the control plane's address, if it can and none was given. */
async function connect(io: CommandIo, name: string, options: HandoffOptions & ConnectOptions): Promise<number> {
  const { program, hosts, dryRun } = options;
  if (program !== 'kubeadm' || options.controlPlaneEndpoint !== undefined || dryRun || !canAsk(io))
    return connectOperation.run(io, name, options);
  const { profile } = await openProfile(io, name);
  const prompter = createPrompter(io);
  const controlPlaneEndpoint = await askEndpoint(prompter, profile, hosts).finally(() => prompter.close());
  return connectOperation.run(io, name, { ...options, controlPlaneEndpoint });
}
