/**
 * `doctor`: diagnoses a profile's cluster, endpoints or log lines. Each of them loads only what it needs, and the report
 * once there is something to report.
 */

import { EXIT, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { canUseInk } from '../../frontends/run.ts';
import { canAsk } from '../../runner/confirm.ts';
import type { ClientTarget } from './client.ts';
import { canGoOn, type DoctorOptions, keepInstance } from './options.ts';

const ENDPOINTS_EXAMPLE =
  'etcd-wizard doctor --endpoints https://10.0.11.1:2379 --cacert ca.pem --cert root.pem --key root-key.pem';

/** @returns 0 nothing found, 5 findings, 6 no etcd, or not fully checked with --strict */
export async function runDoctor(io: CommandIo, profile: string | undefined, options: DoctorOptions): Promise<number> {
  const hasLogin = options.ssh.length > 0 || Boolean(options.member?.length);
  if (options.instance !== undefined && (!hasLogin || options.watch))
    throw new WizardError('usage', t`--instance works only with --ssh, and without --watch.`);
  if (options.undo !== undefined) {
    assertUndoOptionsFit(profile, options);
    return (await import('./fix-endpoints.ts')).undoOnCommandLine(io, options);
  }
  if (options.fix && options.bundle !== undefined)
    throw new WizardError('usage', t`Use either --fix or --bundle, not both.`, {
      why: t`A bundle records the problems, so create it before fixing them.`,
      next: ['etcd-wizard doctor homelab --bundle homelab.tgz', 'etcd-wizard doctor homelab --fix'],
    });
  if (options.strict && (options.client === undefined || options.fix))
    throw new WizardError('usage', t`--strict works only with --client, and without --fix.`);
  assertRepairOptionsFit(profile, options);
  if (options.client === undefined) assertOptionsFit(profile, options);
  else assertClientOptionsFit(options);
  const { endpoints, cacert, cert, key, ssh, explain, explainFile, bundle } = options;
  if (options.watch) return watch(io, profile, options);
  const output = bundle ?? options.script;
  if (output !== undefined) await (await import('./bundle.ts')).assertPathFree(output);
  if (options.client !== undefined) return diagnoseClient(io, profile, options.client, options);
  if (explain !== undefined || explainFile !== undefined) return explainLog(io, options);
  if (profile !== undefined) return diagnoseProfile(io, profile, options);
  const named = [endpoints, cacert, cert, key, io.environment.ETCDCTL_ENDPOINTS].some((each) => each !== undefined);
  if (named || ssh.length > 0) return diagnoseEndpoints(io, options);
  if (await canUseInk(io)) return (await import('../app/open.ts')).openAppAt(io, { start: 'doctor' });
  if (!io.flags.json && (io.interactive || io.flags.plain)) {
    const { openDoctorMenu } = await import('./menu.ts');
    if ((await openDoctorMenu(io)) || io.interactive) return EXIT.ok;
  }
  throw new WizardError('usage', t`Nothing to diagnose.`, {
    why: t`The doctor needs a profile, endpoints or log lines.`,
    next: [
      'etcd-wizard doctor homelab',
      `${ENDPOINTS_EXAMPLE} --ssh pi@10.0.11.1`,
      'journalctl -u etcd | etcd-wizard doctor --explain -',
    ],
  });
}

/** @throws WizardError `usage` */
function assertOptionsFit(profile: string | undefined, options: DoctorOptions): void {
  const { endpoints, ssh, explain, explainFile, fix, bundle } = options;
  const refuse = (what: string, why: string | undefined, ...next: string[]): never => {
    throw new WizardError('usage', what, { why, next });
  };
  if (explain !== undefined && explainFile !== undefined)
    refuse(
      t`Use either --explain or --explain-file, not both.`,
      undefined,
      'etcd-wizard doctor --explain-file etcd.log',
    );
  const other = Object.entries({ explain, 'explain-file': explainFile, fix, bundle }).find(([, value]) => value);
  if (options.watch && other !== undefined)
    refuse(t`Use either --watch or ${`--${other[0]}`}, not both.`, undefined, 'etcd-wizard doctor homelab --watch');
  if (options.watch && profile === undefined && endpoints === undefined && ssh.length === 0)
    refuse(
      t`--watch needs a profile or the members’ hosts.`,
      undefined,
      'etcd-wizard doctor homelab --watch',
      'etcd-wizard doctor --watch --ssh pi@10.0.11.1 --ssh pi@10.0.21.1',
    );
  if (fix && profile === undefined && ssh.length === 0 && endpoints === undefined)
    refuse(
      t`--fix needs a profile or the members’ hosts.`,
      undefined,
      'etcd-wizard doctor homelab --fix',
      'etcd-wizard doctor --ssh pi@10.0.11.1 --fix',
    );
  const hasEndpoints = endpoints !== undefined || ssh.length > 0;
  if ((explain !== undefined || explainFile !== undefined) && (profile !== undefined || hasEndpoints))
    refuse(
      t`--explain reads only the log lines you provide.`,
      t`Without it, the doctor connects to ${profile === undefined ? t`the endpoints` : t`the profile’s hosts`} and reads their logs.`,
      profile === undefined ? ENDPOINTS_EXAMPLE : `etcd-wizard doctor ${quote(profile)}`,
    );
  if (profile !== undefined && hasEndpoints)
    refuse(
      t`Use either a profile or --endpoints and --ssh, not both.`,
      t`A profile already contains its endpoints.`,
      `etcd-wizard doctor ${quote(profile)}`,
    );
}

/** @throws WizardError `usage` */
function assertUndoOptionsFit(profile: string | undefined, options: DoctorOptions): void {
  const { endpoints, cacert, cert, key, client, explain, explainFile, watch, fix, newCa, script, bundle, strict } =
    options;
  const values = [
    profile,
    endpoints,
    cacert,
    cert,
    key,
    client,
    explain,
    explainFile,
    watch,
    fix,
    newCa,
    options.allMembers,
    script,
    bundle,
    strict,
  ];
  if (values.some(Boolean) || [options.ssh, options.caKey, options.replace].some((list) => list?.length))
    throw new WizardError('usage', t`--undo needs no other options: it uses the logins and files of the repair.`, {
      next: ['etcd-wizard doctor --undo'],
    });
}

/** @throws WizardError `usage` */
function assertRepairOptionsFit(profile: string | undefined, options: DoctorOptions): void {
  const { caKey = [], replace = [], member = [], restart, newCa, script, ssh, fix, client, watch, bundle } = options;
  const isOfClient = client !== undefined && fix === true;
  if (!isOfClient && (member.length > 0 || restart))
    throw new WizardError('usage', t`--${restart ? 'restart' : 'member'} works only with --client and --fix.`);
  // A client's own check refuses --script.
  if (client !== undefined && (fix || script !== undefined)) return;
  const flags = {
    'ca-key': caKey[0],
    'new-ca': newCa,
    'all-members': options.allMembers || undefined,
    replace: replace[0],
    script,
  };
  const [flag] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (flag === undefined) return;
  if (client !== undefined) throw new WizardError('usage', t`With --client, --${flag} needs --fix.`);
  const next = ['etcd-wizard doctor --ssh pi@10.0.11.1 --ca-key pi@10.0.11.1:/root/ca-key.pem --fix'];
  if (profile !== undefined || ssh.length === 0 || watch)
    throw new WizardError('usage', t`--${flag} is for repairing a cluster without a profile, and needs --ssh.`, {
      next,
    });
  if (script !== undefined && (fix || bundle !== undefined))
    throw new WizardError('usage', t`Use either --script or ${fix ? '--fix' : '--bundle'}, not both.`);
  if (newCa !== undefined && !fix) throw new WizardError('usage', t`--new-ca works only with --fix.`);
}

/** @throws WizardError `usage` */
function assertClientOptionsFit(options: DoctorOptions): void {
  const { endpoints, cacert, cert, key, explain, explainFile, watch, script, ssh } = options;
  const others = { endpoints, cacert, cert, key, explain, 'explain-file': explainFile, watch, script };
  const [flag] = Object.entries(others).find(([, value]) => value !== undefined) ?? [];
  if (flag === undefined && (ssh.length <= 1 || options.fix)) return;
  throw new WizardError(
    'usage',
    flag === undefined ? t`--client accepts only one --ssh host.` : t`Use either --client or --${flag}, not both.`,
    {
      why: t`A client is tested on its own host, with exactly the values in its configuration.`,
      next: ['etcd-wizard doctor --client /etc/patroni/config.yml --ssh pi@db1'],
    },
  );
}

async function diagnoseClient(io: CommandIo, profile: string | undefined, file: string, options: DoctorOptions) {
  const { inspectClient, MemberSettingsError, readPipedConfig } = await import('./client.ts');
  const { createInspectOptions } = await import('./inspect-options.ts');
  const source = file === '-' ? { text: await readPipedConfig(io) } : { file };
  const target: ClientTarget = { ...source, ssh: options.ssh[0], profile };
  if (file === '-' && target.ssh === undefined && io.stdin.isTTY && canAsk(io)) {
    target.ssh = await (await import('./questions.ts')).askClientHost(io);
  }
  if (options.fix) return (await import('./follow-client.ts')).troubleshootClient(io, target, options);
  const inspection = await inspectClient(io, target, await createInspectOptions(io, options)).catch((thrown) => {
    if (thrown instanceof MemberSettingsError) return thrown;
    throw thrown;
  });
  if (inspection instanceof MemberSettingsError) {
    const { locateMembers } = await import('./locate-members.ts');
    io.err(t`These are etcd’s own settings, so the doctor checks the members.`);
    if (profile !== undefined) return diagnoseProfile(io, profile, options);
    return diagnoseEndpoints(io, await locateMembers(io, target.ssh, { ...options, pasted: inspection.settings }));
  }
  const { evidence, diagnosis, next } = inspection;
  const hasFindings = diagnosis.findings.length > 0;
  const fixCommand = hasFindings
    ? (await import('./client-command.ts')).suggestClientFix(inspection, target)
    : undefined;
  const report = { evidence, diagnosis, next, fixCommand, bundle: options.bundle };
  const code = await (await import('./report.ts')).printReport(io, report);
  const { decideVerdict } = await import('../../doctor/verdict.ts');
  return code === EXIT.ok && options.strict && decideVerdict(inspection).result === 'unchecked' ? EXIT.unknown : code;
}

/** Prints what log lines mean, and the command that finds the fault. On a terminal, it offers to run that at once. */
async function explainLog(io: CommandIo, options: DoctorOptions): Promise<number> {
  const { explain = '', explainFile, bundle } = options;
  const { explainInput, listSavedClusters } = await import('./explain.ts');
  const { nameCluster, printReport } = await import('./report.ts');
  const steps = await import('../../doctor/report/next-step.ts');
  const { blameLimits } = await import('../../doctor/report/limited-cluster.ts');
  const read = await explainInput(io, explain, explainFile);
  const saved = await listSavedClusters(io);
  const explained = blameLimits(read, saved);
  const { evidence, diagnosis, text } = explained;
  const next = steps.suggestNextSteps(explained, saved);
  const repairCommand = steps.suggestRepair(explained, saved);
  const checkCommand = steps.suggestCheck(explained, saved);
  const report = { evidence, diagnosis: nameCluster(diagnosis, next), next, repairCommand, checkCommand, bundle };
  const code = await printReport(io, report);
  if (repairCommand === undefined || bundle !== undefined || !canGoOn(io)) return code;
  const { offerCheck } = await import('./troubleshoot.ts');
  const { chooseCluster } = await import('../../doctor/route/choose-cluster.ts');
  return (await offerCheck(io, chooseCluster(explained, saved), text, options)) ?? code;
}

async function watch(io: CommandIo, name: string | undefined, options: DoctorOptions): Promise<number> {
  const { openProfile } = await import('../../profile/store.ts');
  const target = name === undefined ? options : { name, profile: (await openProfile(io, name)).profile };
  const { createInspectOptions } = await import('./inspect-options.ts');
  return (await import('./watch.ts')).runWatch(io, target, await createInspectOptions(io, options));
}

async function diagnoseProfile(io: CommandIo, name: string, options: DoctorOptions): Promise<number> {
  if (options.fix) return (await import('./troubleshoot.ts')).troubleshootCluster(io, name, options);
  const { openProfile } = await import('../../profile/store.ts');
  const loaded = await openProfile(io, name);
  const { inspectProfile } = await import('./inspect.ts');
  const { createInspectOptions } = await import('./inspect-options.ts');
  const { evidence, diagnosis } = await inspectProfile(io, loaded, await createInspectOptions(io, options));
  const { fillProfileName, printReport } = await import('./report.ts');
  const named = fillProfileName(diagnosis, name);
  const report = { evidence, diagnosis: named, next: [], bundle: options.bundle, profile: loaded.file, name };
  return printReport(io, { ...report, checkCommand: `etcd-wizard doctor ${quote(name)} --fix` });
}

async function diagnoseEndpoints(io: CommandIo, options: DoctorOptions): Promise<number> {
  if (options.fix) return (await import('./troubleshoot.ts')).troubleshootHosts(io, options);
  const { inspectEndpoints } = await import('./inspect.ts');
  const { createInspectOptions } = await import('./inspect-options.ts');
  const inspectOptions = await createInspectOptions(io, options);
  const first = await inspectEndpoints(io, options, inspectOptions);
  const chosen = keepInstance(options, first.evidence);
  const completed = await (await import('./other-members.ts')).completeLogins(io, chosen, first);
  const inspection = completed ? await inspectEndpoints(io, completed, inspectOptions) : first;
  const { suggestCheck, suggestFix, suggestNext } = await import('./next.ts');
  const { dropProfileCommands, printReport } = await import('./report.ts');
  const code = await printReport(io, {
    evidence: inspection.evidence,
    diagnosis: dropProfileCommands(inspection.diagnosis),
    next: suggestNext(inspection, completed ?? chosen),
    checkCommand: suggestCheck(inspection, completed ?? chosen),
    fixCommand: suggestFix(inspection, completed ?? chosen),
    bundle: options.bundle,
  });
  if (options.script !== undefined) await (await import('./script.ts')).saveAndReport(io, inspection, options.script);
  return code;
}
