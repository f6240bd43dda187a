/** `certs requests` and `certs import`: open CSRs for an external CA and returned certificates. Contacts no host. */

import { cleanLine } from '../../base/clean.ts';
import { EXIT, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote, quotePath } from '../../base/quote.ts';
import { readRegularFile } from '../../base/regular-file.ts';
import { readSignedCertificates, type SignedCertificates } from '../../engine/signed-certificates.ts';
import { formatJsonLine } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { formatTable } from '../../frontends/text.ts';
import { formatMissing } from '../../plan/plan-requests.ts';
import { canNeedRequests } from '../../plan/requests.ts';
import { listResumeCommands } from '../../plan/unfinished.ts';
import { openProfile } from '../../profile/store.ts';
import { ClusterState } from '../../state/cluster.ts';
import { MAX_RESPONSE_BYTES, parseCaResponse } from '../../state/requests/ca-response.ts';
import { getRequestFile, getUsages } from '../../state/requests/readme.ts';

/** @returns 0 */
export async function showRequests(io: CommandIo, name: string): Promise<number> {
  const state = await openClusterState(io, name);
  const answered = await readSignedCertificates(state, Date.now());
  if (io.flags.json) {
    io.out(formatJsonLine(toJson(state, answered)));
    return EXIT.ok;
  }
  const records = Object.entries(answered.requests);
  if (records.length === 0) {
    io.out(t`No open certificate signing requests.`);
    return EXIT.ok;
  }
  const rows = records.map(([id, { spec, certificatePem }]) => [
    getRequestFile(spec),
    id,
    certificatePem === undefined ? 'missing' : 'here',
    [...spec.ipAddresses, ...spec.dnsNames].join(' ') || `CN=${spec.commonName}`,
    getUsages(spec).join(' '),
  ]);
  for (const row of formatTable([['request', 'for', 'certificate', 'names', 'usages'], ...rows]))
    io.out(cleanLine(row));
  reportProgress(io, name, state, answered);
  return EXIT.ok;
}

/**
 * Copies files into the request folder and reports which certificates can be used. Refuses files with a private key.
 * @returns 0 if every file holds a usable certificate
 * @throws WizardError `bad-input` naming the other files
 */
export async function importCertificates(io: CommandIo, name: string, paths: readonly string[]): Promise<number> {
  const state = await openClusterState(io, name);
  const { requests = {} } = await state.read();
  if (Object.keys(requests).length === 0) {
    throw new WizardError('bad-input', t`${cleanLine(name)} has no open certificate signing requests.`, {
      why: t`Certificates can be imported only for CSRs that the wizard has written for an external CA.`,
      next: await adviseWithoutRequests(io, name),
    });
  }
  const files = await Promise.all(paths.map(async (path) => ({ path, bytes: await readCertificateFile(path) })));
  // Checked first, so that no private key is copied.
  const withKey = files.map(({ path, bytes }) => parseCaResponse(path, bytes)).filter(({ privateKey }) => privateKey);
  const sealed = withKey.find(({ problem }) => problem !== undefined);
  if (sealed !== undefined)
    throw new WizardError('bad-input', t`${cleanLine(sealed.name)} cannot be used.`, {
      why: sealed.problem?.replace(/\bFILE\b/g, () => quotePath(cleanLine(sealed.name))),
    });
  if (withKey.length > 0) {
    throw new WizardError(
      'bad-input',
      t`Found a private key in ${withKey.map((each) => cleanLine(each.name)).join(', ')}.`,
      {
        why: t`The keys for these CSRs never left their hosts, so this key belongs to something else. Nothing was imported.`,
        next: [t`Pass a file that contains only the certificates, without the key.`],
      },
    );
  }
  const names = new Map<string, string>();
  for (const { path, bytes } of files) names.set(await state.requests.add(path, bytes), path);
  const answered = await readSignedCertificates(state, Date.now());
  const refused = answered.refused.filter(({ file }) => names.has(file));
  // Every later run would report an unusable file again.
  for (const { file } of refused) if (!answered.used.includes(file)) await state.requests.remove(file);
  if (io.flags.json) io.out(formatJsonLine(toJson(state, answered)));
  else
    reportProgress(io, name, state, { ...answered, refused: answered.refused.filter(({ file }) => !names.has(file)) });
  if (refused.length === 0) return EXIT.ok;
  throw new WizardError(
    'bad-input',
    refused.length === 1 ? t`One certificate cannot be used.` : t`${refused.length} certificates cannot be used.`,
    {
      why: refused.map(({ file, text }) => `${cleanLine(names.get(file) ?? file)}: ${text}`).join('\n'),
      next: [
        t`List open CSRs and returned certificates:`,
        `etcd-wizard certs requests ${quote(name)}`,
        t`Requirements for each certificate are in:`,
        `${state.requests.folder}/README.txt`,
      ],
    },
  );
}

async function adviseWithoutRequests(io: CommandIo, name: string): Promise<string[]> {
  const { profile } = await openProfile(io, name);
  const renewal = `etcd-wizard certs renew ${quote(name)} --all`;
  if (!canNeedRequests(profile)) return [t`This cluster’s CA signs without CSRs. To get new certificates:`, renewal];
  return [
    t`To write CSRs for missing certificates:`,
    `etcd-wizard replay ${quote(name)}`,
    t`Or for all of them:`,
    renewal,
  ];
}

async function openClusterState(io: CommandIo, name: string): Promise<ClusterState> {
  const { profile } = await openProfile(io, name);
  return new ClusterState(io.paths.state, profile.name);
}

const listMissing = ({ requests }: Pick<SignedCertificates, 'requests'>): string[] =>
  Object.entries(requests).flatMap(([id, { certificatePem }]) => (certificatePem === undefined ? [id] : []));

const toJson = (state: ClusterState, answered: SignedCertificates) => ({
  folder: state.requests.folder,
  requests: Object.entries(answered.requests).map(([id, { spec, certificatePem }]) => ({
    id,
    file: getRequestFile(spec),
    commonName: spec.commonName,
    dnsNames: spec.dnsNames,
    ipAddresses: spec.ipAddresses,
    usages: getUsages(spec),
    validityDays: spec.validityDays,
    state: certificatePem === undefined ? 'missing' : 'here',
  })),
  refused: answered.refused,
  notes: answered.notes,
  missing: listMissing(answered),
});

function reportProgress(io: CommandIo, name: string, state: ClusterState, answered: SignedCertificates): void {
  for (const { file, text } of answered.refused) io.err(cleanLine(`${file}: ${text}`));
  for (const { leaf, text } of answered.notes) io.err(cleanLine(`${leaf}: ${text}.`));
  const missing = listMissing(answered);
  const total = Object.keys(answered.requests).length;
  const { folder } = state.requests;
  const commands = listResumeCommands(Object.values(answered.requests), quote(name)).map((command) => `  ${command}`);
  const words =
    missing.length === 0
      ? [t`All ${total} certificates have arrived. Next:`, ...commands]
      : [
          `${formatMissing({ missing, total })}: ${missing.join(', ')}.`,
          t`CSRs and signing instructions (README.txt): ${folder}`,
          t`Save the signed certificates in that folder under any name, or import them:`,
          `  etcd-wizard certs import ${quote(name)} FILE...`,
          t`Then:`,
          ...commands,
        ];
  for (const line of words) io.out(cleanLine(line));
}

async function readCertificateFile(path: string): Promise<Buffer> {
  try {
    return (await readRegularFile(path, MAX_RESPONSE_BYTES)).bytes;
  } catch (cause) {
    throw new WizardError('bad-input', t`Cannot read ${cleanLine(path)}.`, { why: (cause as Error).message, cause });
  }
}
