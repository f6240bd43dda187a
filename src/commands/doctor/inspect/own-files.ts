/** The CA, certificate and key with which the doctor connects to a cluster without a profile. */
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { cleanLine } from '../../../base/clean.ts';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { Evidence } from '../../../doctor/evidence.ts';
import type { RepairEvidence } from '../../../doctor/repair/plan/failing.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import { expandHome } from '../../../state/paths.ts';
import type { EndpointOptions } from '../options.ts';

const NO_FILES = { cacert: '', cert: '', key: '' };

/**
 * Takes the paths from the options, or else from ETCDCTL_*. A field that was left blank means "none", whatever the
 * shell has.
 */
export function getFiles({ environment }: CommandIo, given: EndpointOptions) {
  // etcdctl does not expand "~" in its flags or variables, so there it is the fault to report.
  const expand = (path?: string) => (path && given.isGuided ? expandHome(path, environment.HOME || undefined) : path);
  return {
    cacert: expand(given.cacert) ?? environment.ETCDCTL_CACERT,
    cert: expand(given.cert) ?? environment.ETCDCTL_CERT,
    key: expand(given.key) ?? environment.ETCDCTL_KEY,
  };
}

/** A pipe is no fault of the client, but the doctor reads each file more than once. @throws WizardError `bad-input` */
async function refusePipe(path: string): Promise<void> {
  if (!(await stat(path).catch(() => undefined))?.isFIFO()) return;
  throw new WizardError('bad-input', t`${cleanLine(path)} cannot be used.`, {
    next: [t`Specify a regular file. Devices and pipes are not supported.`],
  });
}

/**
 * Gathers evidence with the user's certificate files. Files from flags are under test, so a missing one is a finding.
 * Files that were typed in the doctor's guide are optional: if they are missing or not enough, the doctor
 * gathers without them.
 * @param gather its `withoutClient` names the checks that are skipped for lack of files
 */
export async function gatherWithFiles(
  io: CommandIo,
  given: EndpointOptions,
  gather: (files: ReturnType<typeof getFiles>, withoutClient?: string) => Promise<Evidence>,
): Promise<Evidence> {
  const files = getFiles(io, given);
  const paths = Object.values(files).flatMap((path) => path || []);
  await Promise.all(paths.map(refusePipe));
  if (!given.isGuided) {
    // SSH hosts alone describe no client.
    const hasClient = given.ssh.length === 0 || paths.length > 0 || given.endpoints || io.environment.ETCDCTL_ENDPOINTS;
    return gather(files, hasClient ? undefined : t`health and client access (add --cacert, --cert and --key)`);
  }
  const missingPath = paths.find((path) => !existsSync(path));
  if (missingPath !== undefined)
    return gather(NO_FILES, t`health and client access (${missingPath} is not on this computer)`);
  const hasBothOrNeitherOfPair = Boolean(files.cert) === Boolean(files.key);
  if (paths.length > 0 && hasBothOrNeitherOfPair) {
    // Only the members can show whether the blank fields are needed.
    const evidence = await gather(files);
    const failedDials = evidence.dials.filter(
      ({ from, port, stage }) => from === 'controller' && port === 'client' && stage !== 'ok',
    );
    const needsCa = !files.cacert && failedDials.some(({ stage }) => stage === 'tls');
    const needsCertificate = !files.cert && failedDials.some(({ asksCertificate }) => asksCertificate);
    const hasEndpoint = evidence.members.some(({ clientUrl }) => clientUrl !== undefined);
    if (hasEndpoint && !needsCa && !needsCertificate) return evidence;
  }
  return gather(NO_FILES, t`health and client access (needs a CA file, certificate and key)`);
}

/**
 * Adds the consents `--replace` and `--all-members` to the evidence. Paths on this computer are compared after
 * resolving them.
 */
export function withReplaceable(gathered: RepairEvidence, { replace = [], allMembers }: EndpointOptions): Evidence {
  const evidence: RepairEvidence = allMembers ? { ...gathered, hasAllMembers: true } : gathered;
  if (replace.length === 0) return evidence;
  const test = evidence.failing?.test;
  // A failing client without `host` runs on this computer, so its paths are local too.
  const programPaths =
    test?.host === undefined ? [test?.file, test?.files.ca?.path, test?.files.certificate?.path] : [];
  const localPaths = [evidence.client?.ca?.path, evidence.client?.certificate?.path, ...programPaths].flatMap(
    (path) => path ?? [],
  );
  const agreedPaths = localPaths.filter((path) => replace.some((each) => resolve(each) === resolve(path)));
  return { ...evidence, replaceable: [...replace, ...agreedPaths] };
}
