/**
 * Validates the path of a CA's certificate, key or chain as soon as the user enters it in the wizard. It applies the
 * same rules as the plan, so that a wrong file is noticed early. Never prompts.
 */

import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import type { Certificate } from '../../pki/certificate.ts';
import { findLowestCa } from '../../pki/chain-order.ts';
import type { PreflightFinding } from '../../plan/finding.ts';
import { createNoCertificateError } from './content-errors.ts';
import { evaluateCa } from './evaluate.ts';
import { type CaFile, CaFileError } from './files.ts';
import { type LoadOptions, loadExistingCa, readContent } from './load.ts';
import { createUnlock } from './unlock.ts';

/** `field` names the file that was just entered. The paths include the answers to earlier questions. */
export interface CaAnswer {
  field: CaFile['field'];
  certFile: string;
  keyFile?: string;
  chainFile?: string;
}

interface CheckOptions extends Pick<LoadOptions, 'environment' | 'signal' | 'now'> {
  passphrase?: string;
}

/** Ids of findings that do not reject the answer: the user may still create the file, or unlock it later. */
const TOLERATED_FINDINGS = ['ca-file-missing', 'ca-file-unreadable', 'ca-file-failed', 'ca-passphrase'];

/** @returns a message that says why the file cannot work and what to enter instead; undefined if it may work */
export async function checkCaAnswer(
  { field, ...files }: CaAnswer,
  { passphrase, ...rest }: CheckOptions,
): Promise<string | undefined> {
  const options: LoadOptions = {
    ...rest,
    existing: { ...files, intermediate: false },
    transports: new Map(),
    // Never prompts: offers the known passphrase once.
    ask: async ({ retry }) => (retry ? undefined : passphrase),
  };
  try {
    if (field === 'certFile') return await checkCertificateFile(options);
    const { ca, findings } = await loadExistingCa(options);
    // The key has selected the CA, which can now be evaluated. For a chain file, loading reports the faults.
    const fault = field === 'keyFile' ? findFault(ca, options) : findings.find(isStop);
    return fault && `${fault.what} ${ADVICE[field]}`;
  } catch (thrown) {
    // The file needs a passphrase, so it is checked later.
    if (thrown instanceof WizardError && thrown.code === 'no-terminal') return undefined;
    if (!(thrown instanceof CaFileError)) throw thrown;
    return TOLERATED_FINDINGS.includes(thrown.finding.id) ? undefined : `${thrown.finding.what} ${ADVICE[field]}`;
  }
}

const ADVICE: Record<CaFile['field'], string> = {
  certFile: t`Enter another CA certificate, or go back and choose self-signed.`,
  keyFile: t`Enter the CA’s key, or go back if you do not have it.`,
  chainFile: t`Enter another file, or leave this blank.`,
};

async function checkCertificateFile(options: LoadOptions): Promise<string | undefined> {
  const file: CaFile = { field: 'certFile', path: options.existing.certFile };
  const content = await readContent(file, options, createUnlock(options.ask));
  const hasKey = content.keys.length > 0;
  // The wizard has its own message for a key.
  if (content.certificates.length === 0 && hasKey) return undefined;
  if (content.certificates.length === 0) throw createNoCertificateError(file, content);
  // If the file has several CAs, the key that is entered next selects one, so any usable CA will do. A PKCS#12 file
  // with a key is not followed by that question, and its own key selects the CA.
  const isSelfContained = hasKey && /\.(p12|pfx)$/i.test(file.path);
  const candidates = isSelfContained ? [(await loadExistingCa(options)).ca] : content.certificates;
  if (candidates.some((each) => findFault(each, options) === undefined)) return undefined;
  const ca = findLowestCa(candidates);
  const fault = ca && findFault(ca, options);
  if (ca === undefined || fault === undefined) return undefined;
  if (ca.info.isCa || ca.info.selfSigned) return `${fault.what} ${ADVICE.certFile}`;
  return `${fault.what} ${t`Enter the certificate of its issuer, "${cleanLine(ca.info.issuer)}".`}`;
}

/** Whether the finding would block the run. */
const isStop = ({ severity }: PreflightFinding): boolean => severity === 'stop';

/** Finds a fault that rules out the CA, regardless of how it will be used and which names it will sign. */
const findFault = (ca: Certificate, { existing: { certFile }, now }: LoadOptions): PreflightFinding | undefined =>
  evaluateCa({ ca, chain: [], intermediate: false, due: [], certFile, hosts: [], now }).find(isStop);
