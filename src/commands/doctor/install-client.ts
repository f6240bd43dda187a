/** Installs the CA, certificate and key of a saved cluster for a client. The repair then edits its settings. */

import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { DoctorJob, JobQuestion } from '../../../components/features/doctor/services.ts';
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { moveToLocalMember } from '../../doctor/client/check-port.ts';
import type { ClientTest } from '../../doctor/client/evidence.ts';
import { buildIdentityQuestion, describeRights, type IdentityQuestion } from '../../doctor/client/identity.ts';
import { adviseRestart, formatRestart } from '../../doctor/client/restart.ts';
import type { ClientChange } from '../../doctor/client/types.ts';
import { describeMounts, listWarnings } from '../../doctor/client/warnings.ts';
import { reportFileChange } from '../../doctor/report/render-fix.ts';
import { head, type ReportSection, text } from '../../doctor/report/sections.ts';
import { writeBundle } from '../../features/certs/run.ts';
import { findBundle } from '../../features/handoff/check.ts';
import { installFiles } from '../../features/handoff/consumers.ts';
import { issueClient } from '../../features/handoff/issue-client.ts';
import { getInstallPlace, getOtherPlace, type InstallPlace } from '../../features/handoff/render/places.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { ConnectHost } from '../../hosts/connect.ts';
import { verifyLikeGo } from '../../pki/verify.ts';
import { listFolders } from '../../plan/client-places.ts';
import { type ClientFiles, OWN_CLIENT } from '../../profile/handoffs.ts';
import { openProfile } from '../../profile/store.ts';
import { canAsk } from '../../runner/confirm.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import { ClusterState } from '../../state/cluster.ts';
import { askOnTerminal } from './ask-choice.ts';
import { chooseClient } from './choose-client.ts';
import type { FixableTest } from './client-command.ts';
import { reportUnwritten } from './left-edits.ts';

/** A client keeps a certificate that works: the cluster's own may have more rights. */
function hasValidCertificate({ files: { certificate, key = certificate }, cluster, now }: FixableTest): boolean {
  const [leaf] = certificate?.certificates ?? [];
  if (!certificate?.text || !leaf || !cluster.caPem || certificate.denied || key?.denied) return false;
  const verdict = verifyLikeGo({ leaf: certificate.text, roots: cluster.caPem, purpose: 'client', now });
  return verdict.ok && key?.key?.publicKey === leaf.publicKey;
}

/** The Common Name for a program's own certificate. @returns undefined for a command of the user, on this computer */
function nameOwnClient({ config: { program }, host }: ClientTest): string | undefined {
  if (program.handoff !== undefined) return OWN_CLIENT[program.handoff];
  if (program.isTool && host === undefined) return undefined;
  if (program.id !== 'other' && !program.isTool) return program.id;
  return `client-${(host ?? 'local').replace(/[^\w.-]/g, '-')}`.slice(0, 64);
}

/** @param client undefined if it gets only the CA */
function choosePlace(test: ClientTest, cluster: string, client: string | undefined): InstallPlace {
  const { config, service, files, place } = test;
  const { id, limits, handoff } = config.program;
  if (handoff !== undefined) {
    const own = getInstallPlace(handoff, cluster);
    // Another instance of the program may use the files there, and must stay who it is.
    const isFree = client === undefined || client === OWN_CLIENT[handoff] || files.certificate?.path === own.files.cert;
    if (isFree && (service?.user === undefined || service.group === own.group)) return own;
  }
  const access = service === undefined ? { owner: place.owner } : { group: service.group };
  const isCombined = limits.readsKeyFromCertificate === true && config.edit({ key: '/key.pem' }).length === 0;
  // The settings may name the folder of `handoff program`, or the one that all clients of a kind shared up to 1.4.0.
  const known = [client ?? id, id].map((name) => getOtherPlace(`${cluster}-${name}`, access, isCombined));
  const used = known.find((each) => files.key?.path === each.files.key && files.key.owner === each.owner);
  if (used !== undefined) return used;
  return getOtherPlace(`${cluster}-${basename(place.folder)}`, access, isCombined);
}

/** Of the client's recorded folders, the one that its settings use, else the latest. */
async function findFolder(state: ClusterState, client: string, { files }: ClientTest): Promise<string | undefined> {
  const folders = listFolders(await state.readClientPlaces())
    .filter((each) => each.client === client)
    .map(({ folder }) => folder);
  const used = [files.certificate, files.ca].flatMap((file) => (file ? dirname(file.path) : []));
  return used.find((folder) => folders.includes(folder)) ?? folders[0];
}

export interface InstallRequest {
  test: FixableTest;
  /** Absent for this computer. */
  host: ConnectHost | undefined;
  access: AccessOptions;
  job: Pick<DoctorJob, 'interaction' | 'signal' | 'confirm' | 'choose'>;
  /** Asked before the plan, if the client has not proved who it is. `--yes` does not answer it. */
  confirmIdentity(question: IdentityQuestion): Promise<boolean>;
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
  const kind = test.config.program.handoff;
  const isCaOnly = host !== undefined && hasValidCertificate(test);
  const loaded = await openProfile(io, name);
  const state = new ClusterState(io.paths.state, loaded.profile.name);
  const ask = job.choose ?? (canAsk(io) ? (question: JobQuestion) => askOnTerminal(io, question) : undefined);
  const chosen = isCaOnly ? undefined : await chooseClient(test, nameOwnClient(test), loaded, { state, ask });
  if (!isCaOnly && chosen === undefined) return undefined;
  const question = chosen && buildIdentityQuestion(test, [chosen.identity]);
  if (question && !(await request.confirmIdentity(question))) return undefined;
  if (chosen?.isNew && !(await issueClient(io, loaded, { commonName: chosen.name }, request))) return undefined;
  const { profile } = chosen?.isNew ? await openProfile(io, name) : loaded;
  const choice = { format: '', check: false, ...(chosen && { client: chosen.name }) };
  const bundle = await findBundle(io, profile, quote(name), kind ?? 'etcdctl', choice);
  const { client } = bundle;
  const rights = chosen
    ? [t`With these files, it can connect to ${profile.name} as client "${client}".`, describeRights(chosen.identity)]
    : [];
  if (host === undefined) {
    const newFolder = join(io.environment.HOME ?? homedir(), `etcd-${profile.name}-${client}`);
    const out = (await findFolder(state, client, test)) ?? newFolder;
    const files = { ca: join(out, 'ca.pem'), cert: join(out, `${client}.pem`), key: join(out, `${client}-key.pem`) };
    const plan = [`${t`this computer`}:`, ...Object.values(files).map((path) => `  ${path}`), ...rights];
    if (!(await job.confirm(plan, t`Write these files?`))) return undefined;
    await writeBundle(io, name, { client, out, force: true });
    return describeChange(test, files, false);
  }
  const place = choosePlace(test, profile.name, chosen?.name);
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
    ...(test.probes[0] && moveToLocalMember(test.probes[0])),
  };
  const isDone = Object.keys(change).length === 0;
  const edits = isDone ? [] : config.edit(change);
  const { reload } = config.program;
  const place = cleanLine([host, file].filter((each) => each !== undefined).join(':'));
  const restart = reload === 'restart' ? formatRestart(test) : undefined;
  const step = file === undefined ? t`Now update the client’s settings:` : t`Now update ${place}:`;
  const sections = [
    head('ok', t`The files are installed.`),
    text(isDone ? t`The client’s settings already point to them.` : step),
    ...(isDone || edits.length > 0 ? [] : reportUnwritten(test, change)),
    ...[...listWarnings([config], edits), ...describeMounts([config], change)].map((warning) => text(warning)),
    ...reportFileChange({ words: [], commands: [], edits, ...(restart && { restart }) }),
    ...(reload === 'restart' && restart === undefined ? [text(adviseRestart(test))] : []),
  ];
  return { change, sections };
}
