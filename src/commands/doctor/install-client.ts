/** Installs the CA, certificate and key of a saved cluster for a client. The repair then edits its settings. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { DoctorJob } from '../../../components/features/doctor/services.ts';
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { ClientTest } from '../../doctor/client/evidence.ts';
import { formatRestart } from '../../doctor/client/restart.ts';
import { listFailures } from '../../doctor/client/run-checks.ts';
import type { ClientChange } from '../../doctor/client/types.ts';
import { reportFileChange } from '../../doctor/report/render-fix.ts';
import { head, type ReportSection, text } from '../../doctor/report/sections.ts';
import { writeBundle } from '../../features/certs/run.ts';
import { findBundle } from '../../features/handoff/check.ts';
import { installFiles } from '../../features/handoff/consumers.ts';
import { canIssue, issueClient } from '../../features/handoff/issue-client.ts';
import { getInstallPlace, getOtherPlace, type InstallPlace } from '../../features/handoff/render/places.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { ConnectHost } from '../../hosts/connect.ts';
import { verifyLikeGo } from '../../pki/verify.ts';
import { type ClientFiles, type ConsumerKind, OWN_CLIENT } from '../../profile/handoffs.ts';
import { openProfile } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { ClusterState } from '../../state/cluster.ts';
import { chooseClient } from './choose-client.ts';
import type { ClientInspection } from './client.ts';

/** The programs that have a hand-off of their own, by their id in the table of clients. */
const HANDOFFS: Readonly<Record<string, ConsumerKind>> = {
  patroni: 'patroni',
  prometheus: 'prometheus',
  k3s: 'k3s',
  'kube-apiserver': 'kubeadm',
  kubeadm: 'kubeadm',
};

/** Checks whose failure the right files cure. */
const FILE_CHECKS = ['files', 'roles', 'key', 'protocol', 'chain', 'dates', 'client-certificate'];

type FixableTest = ClientTest & { cluster: NonNullable<ClientTest['cluster']> };

/** @returns the connection whose first fault is in the client's own files, if a saved cluster has the right ones */
export function findFixable({ diagnosis: { findings, client }, tests }: ClientInspection): FixableTest | undefined {
  const isOfFiles = client?.checks.some(({ id, state }) => state === 'failed' && FILE_CHECKS.includes(id));
  const test = tests.find((each) => listFailures(each).some(({ id }) => id === findings[0]?.id));
  if (test?.cluster === undefined || !isOfFiles || !findings[0]?.hosts.includes('')) return undefined;
  const { config, host, account, cluster, probes } = test;
  const speaksTls = probes.some(({ port }) => port.plain !== 'http');
  // The paths inside a container are unknown, and nothing is installed as root on this computer.
  const isOutOfReach =
    [config.ca, config.certificate].some((file) => file?.isInContainer) || (host === undefined && account.ids);
  return speaksTls && !isOutOfReach ? { ...test, cluster } : undefined;
}

/** A client keeps a certificate that works: the cluster's own may have more rights. */
function hasValidCertificate({ files: { certificate, key = certificate }, cluster, now }: FixableTest): boolean {
  const [leaf] = certificate?.certificates ?? [];
  if (!certificate?.text || !leaf || !cluster.caPem || certificate.denied || key?.denied) return false;
  const verdict = verifyLikeGo({ leaf: certificate.text, roots: cluster.caPem, purpose: 'client', now });
  return verdict.ok && key?.key?.publicKey === leaf.publicKey;
}

/** The Common Name for a program's own certificate. A command that the user runs takes the user's. */
function nameOwnClient({ config: { program }, host = 'local' }: ClientTest): string | undefined {
  const kind = HANDOFFS[program.id];
  if (kind !== undefined) return OWN_CLIENT[kind];
  if (program.id === 'other') return `client-${host.replace(/[^\w.-]/g, '-')}`.slice(0, 64);
  return ['etcdctl', 'curl', 'wget'].includes(program.id) ? undefined : program.id;
}

function choosePlace({ config, service, files, account }: ClientTest, cluster: string, login?: string): InstallPlace {
  const { id, limits, reload } = config.program;
  const kind = HANDOFFS[id];
  const own = kind && getInstallPlace(kind, cluster);
  if (own && (service?.user === undefined || service.group === own.group)) return own;
  const isUnknown = service === undefined && (reload === 'rerun' || id === 'other');
  const owner = account.basis === 'guess' ? (files.key?.owner ?? login) : account.name;
  const reader = isUnknown ? { owner } : { group: service?.group };
  const isCombined = limits.readsKeyFromCertificate === true && config.edit({ key: '/key.pem' }).length === 0;
  return getOtherPlace(`${cluster}-${id}`, reader, isCombined);
}

export interface InstallRequest {
  test: FixableTest;
  /** Absent for this computer. */
  host: ConnectHost | undefined;
  access: AccessOptions;
  job: Pick<DoctorJob, 'interaction' | 'signal' | 'confirm'>;
}

export interface Installed {
  /** What has to change in the client's settings. */
  change: ClientChange;
  /** The same for a user. */
  sections: ReportSection[];
}

/** Shows the plan, and installs the files once it is confirmed. @returns undefined if the plan was declined */
export async function installClientFiles(io: CommandIo, request: InstallRequest): Promise<Installed | undefined> {
  const { test, host, access, job } = request;
  const { name } = test.cluster;
  const kind = HANDOFFS[test.config.program.id];
  const isCaOnly = host !== undefined && hasValidCertificate(test);
  const loaded = await openProfile(io, name);
  const state = new ClusterState(io.paths.state, loaded.profile.name);
  const own = isCaOnly ? undefined : await chooseClient(test, nameOwnClient(test), loaded.profile, state);
  const isKnown = loaded.profile.certificates.clients.some(({ commonName }) => commonName === own);
  const isNew = own !== undefined && !isKnown && canIssue(loaded);
  if (isNew && !(await issueClient(io, loaded, { commonName: own }, request))) return undefined;
  const { profile } = isNew ? await openProfile(io, name) : loaded;
  const choice = { format: '', check: false, ...((isNew || isKnown) && { client: own }) };
  const bundle = await findBundle(io, profile, quote(name), kind ?? 'etcdctl', choice);
  const { client } = bundle;
  const rights = isCaOnly ? [] : [t`With these files, it can connect to ${profile.name} as client "${client}".`];
  if (host === undefined) {
    const out = join(io.environment.HOME ?? homedir(), `etcd-${profile.name}-${client}`);
    const files = { ca: join(out, 'ca.pem'), cert: join(out, `${client}.pem`), key: join(out, `${client}-key.pem`) };
    const plan = [`${t`this computer`}:`, ...Object.values(files).map((path) => `  ${path}`), ...rights];
    if (!(await job.confirm(plan, t`Write these files?`))) return undefined;
    await writeBundle(io, name, { client, out, force: true });
    return describeChange(test, files, false);
  }
  const place = choosePlace(test, profile.name, host.ssh.user);
  const plan: string[] = [];
  const { changed } = await installFiles(
    { ...io, signal: job.signal, err: (line) => void plan.push(line) },
    { profile, kind: test.config.program.id, bundle, settings: undefined, hosts: [host], place, isCaOnly },
    access,
    { interaction: job.interaction, confirm: (question) => job.confirm([...plan, ...rights], question) },
  );
  return changed === 'declined' ? undefined : describeChange(test, place.files, isCaOnly);
}

function describeChange(test: ClientTest, { ca, cert, key }: ClientFiles, isCaOnly: boolean): Installed {
  const { config, host, file } = test;
  const wanted = { ca, ...(!isCaOnly && { certificate: cert, ...(key !== cert && { key }) }) };
  const change: ClientChange = {
    ...Object.fromEntries(
      Object.entries(wanted).filter(([role, path]) => config[role as keyof typeof wanted]?.path !== path),
    ),
    ...(config.endpoints.some(({ url }) => url.startsWith('http:')) && { scheme: 'https' }),
  };
  const isDone = Object.keys(change).length === 0;
  const edits = isDone ? [] : config.edit(change);
  const { name, reload } = config.program;
  const place = cleanLine([host, file].filter((each) => each !== undefined).join(':'));
  const restart = reload === 'restart' ? formatRestart(test) : undefined;
  const step = file === undefined ? t`Now update the client’s settings:` : t`Now update ${place}:`;
  const sections = [
    head('ok', t`The files are installed.`),
    text(isDone ? t`The client’s settings already point to them.` : step),
    ...(isDone || edits.length > 0 ? [] : Object.values(wanted).map((path) => text(path))),
    ...reportFileChange({ words: [], commands: [], edits, ...(restart && { restart }) }),
    ...(reload === 'restart' && restart === undefined ? [text(t`Then restart ${name}.`)] : []),
  ];
  return { change, sections };
}
