/** `certs requests` and `certs import`: open CSRs for an external CA and returned certificates. Contacts no host. */

import { cleanLine } from '../../base/clean.ts';
import { EXIT, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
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
import { parseCaResponse } from '../../state/requests/ca-response.ts';
import { getRequestFile, getUsages } from '../../state/requests/readme.ts';

/** Prints each CSR and whether its certificate has arrived. @returns the exit code, always 0 */
export async function showRequests(io: CommandIo, name: string): Promise<number> {
  const state = await openClusterState(io, name);
  const signed = await readSignedCertificates(state, Date.now());
  if (io.flags.json) {
    io.out(formatJsonLine(toJson(state, signed)));
    return EXIT.ok;
  }
  const records = Object.entries(signed.requests);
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
  reportProgress(io, name, state, signed);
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
  // The files are checked before they are copied, so that no private key ends up in the request folder.
  const filesWithKey = files
    .map(({ path, bytes }) => parseCaResponse(path, bytes))
    .filter(({ privateKey }) => privateKey);
  // The text of a parsing problem has FILE in place of the path.
  const unreadableFile = filesWithKey.find(({ problem }) => problem !== undefined);
  if (unreadableFile !== undefined)
    throw new WizardError('bad-input', t`${cleanLine(unreadableFile.name)} cannot be used.`, {
      why: unreadableFile.problem?.replace(/\bFILE\b/g, () => quotePath(cleanLine(unreadableFile.name))),
    });
  if (filesWithKey.length > 0) {
    throw new WizardError(
      'bad-input',
      t`Found a private key in ${filesWithKey.map((each) => cleanLine(each.name)).join(', ')}.`,
      {
        why: t`The keys for these CSRs never left their hosts, so this key belongs to something else. Nothing was imported.`,
        next: [t`Pass a file that contains only the certificates, without the key.`],
      },
    );
  }
  // Maps each copy's name in the request folder to the path that the user typed.
  const pathsByFile = new Map<string, string>();
  for (const { path, bytes } of files) pathsByFile.set(await state.requests.add(path, bytes), path);
  const signed = await readSignedCertificates(state, Date.now());
  const refusedImports = signed.refused.filter(({ file }) => pathsByFile.has(file));
  // An unusable file is deleted, or every later run would report it again. It stays if another certificate in it is used.
  for (const { file } of refusedImports) if (!signed.used.includes(file)) await state.requests.remove(file);
  // The progress leaves out the files that were refused just now, because the error below names them.
  if (io.flags.json) io.out(formatJsonLine(toJson(state, signed)));
  else
    reportProgress(io, name, state, {
      ...signed,
      refused: signed.refused.filter(({ file }) => !pathsByFile.has(file)),
    });
  if (refusedImports.length === 0) return EXIT.ok;
  throw new WizardError(
    'bad-input',
    refusedImports.length === 1
      ? t`One certificate cannot be used.`
      : t`${refusedImports.length} certificates cannot be used.`,
    {
      why: refusedImports.map(({ file, text }) => `${cleanLine(pathsByFile.get(file) ?? file)}: ${text}`).join('\n'),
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

const toJson = (state: ClusterState, signed: SignedCertificates) => ({
  folder: state.requests.folder,
  requests: Object.entries(signed.requests).map(([id, { spec, certificatePem }]) => ({
    id,
    file: getRequestFile(spec),
    commonName: spec.commonName,
    dnsNames: spec.dnsNames,
    ipAddresses: spec.ipAddresses,
    usages: getUsages(spec),
    validityDays: spec.validityDays,
    state: certificatePem === undefined ? 'missing' : 'here',
  })),
  refused: signed.refused,
  notes: signed.notes,
  missing: listMissing(signed),
});

function reportProgress(io: CommandIo, name: string, state: ClusterState, signed: SignedCertificates): void {
  for (const { file, text } of signed.refused) io.err(cleanLine(`${file}: ${text}`));
  for (const { leaf, text } of signed.notes) io.err(cleanLine(`${leaf}: ${text}.`));
  const missing = listMissing(signed);
  const total = Object.keys(signed.requests).length;
  const { folder } = state.requests;
  const commands = listResumeCommands(Object.values(signed.requests), quote(name)).map((command) => `  ${command}`);
  const lines =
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
  for (const line of lines) io.out(cleanLine(line));
}

async function readCertificateFile(path: string): Promise<Buffer> {
  try {
    return (await readRegularFile(path, MAX_BYTES.pem)).bytes;
  } catch (cause) {
    throw new WizardError('bad-input', t`Cannot read ${cleanLine(path)}.`, { why: (cause as Error).message, cause });
  }
}
