/** Carries out the steps of `vault prepare` in Vault. A task is one step, with the kind of work that it still needs. */

import { t } from '../../../base/language.ts';
import { isObject } from '../../../base/objects.ts';
import { DAY_MS } from '../../../base/time.ts';
import { VaultError } from '../errors.ts';
import { getList, getText } from '../response.ts';
import type { VaultSession } from '../session.ts';
import type { InspectedStep } from './inspect.ts';
import { update } from './parts.ts';
import { requireRights } from './rights.ts';
import type { ApiRequest, PrepareStep, Right } from './types.ts';

/** The intermediate ends this long before its root: Vault refuses a certificate that would outlive its CA. */
const MARGIN_MS = 3_600_000;

export interface Task {
  inspected: InspectedStep;
  /**
   * `make` creates the object, and `change` corrects it. `renew` replaces a login's secrets, and `add-secret` gives an
   * AppRole one more.
   */
  work: 'make' | 'change' | 'renew' | 'add-secret';
  /** The password or secret ID to set, if the task is about a login. */
  secret?: string;
  /** The secret is renewed because a machine that leaves has it. */
  isExposed?: true;
}

/**
 * Checks the rights for all tasks before the first one starts.
 * @throws WizardError `privilege` with the missing policy lines
 */
export async function requireTaskRights(session: VaultSession, tasks: readonly Task[]): Promise<void> {
  const rights = tasks.flatMap(({ inspected: { step, state }, work }): Right[] => {
    if (work === 'add-secret' && step.kind === 'identity') return [update(`${step.path}/custom-secret-id`)];
    if (work === 'renew') return listRenewalRights(step);
    return work === 'change' ? state.requests.map(({ path }) => update(path)) : step.rights;
  });
  await requireRights(session, rights);
}

/**
 * Can be interrupted anywhere: the next run continues.
 * @throws VaultError, WizardError `interrupted`
 */
export async function performTask(
  session: VaultSession,
  { inspected, work, secret }: Task,
  allSteps: readonly InspectedStep[],
  now: number,
): Promise<void> {
  const { step, state } = inspected;
  const purpose = formatPurpose(step);
  const send = ({ path, body }: ApiRequest) => session.write(path, body, purpose);
  if (work === 'renew') return renewSecret(session, step, secret ?? '');
  if (work === 'add-secret' && step.kind === 'identity') {
    await registerSecretId(session, step.path, secret ?? '');
    return;
  }
  if (work === 'change') {
    for (const request of state.requests) await send(request);
    return;
  }
  if (step.kind === 'intermediate') return makeIntermediate(session, step, allSteps, now);
  // A userpass login gets its password with the first request, an AppRole its secret ID at the end.
  const [first, ...rest] = step.createRequests;
  if (first === undefined) return;
  const password = step.kind === 'identity' && step.type === 'userpass' ? { password: secret } : {};
  await send({ ...first, body: { ...first.body, ...password } });
  for (const request of rest) await send(request);
  if (step.kind === 'identity' && step.type === 'approle') await registerSecretId(session, step.path, secret ?? '');
}

/** The step as a verb phrase for errors: "Vault refused to …". */
const formatPurpose = ({ kind, title }: PrepareStep): string =>
  ['role', 'policy', 'identity'].includes(kind) ? t`create ${title}` : title;

/** Has Vault generate a key and a CSR, sign the CSR with the root CA, and import the certificate. */
async function makeIntermediate(
  session: VaultSession,
  step: Extract<PrepareStep, { kind: 'intermediate' }>,
  allSteps: readonly InspectedStep[],
  now: number,
): Promise<void> {
  const [generateRequest, signRequest, importRequest] = step.createRequests;
  if (generateRequest === undefined || signRequest === undefined || importRequest === undefined) return;
  const purpose = formatPurpose(step);
  // An interrupted run may have left the key behind. Its name cannot be used twice, so the existing key gets a new CSR.
  const keys = await session.request({ method: 'LIST', path: `${step.mount}/keys`, accept: [404, 405], purpose });
  const keyInfos = isObject(keys.data.key_info) ? Object.values(keys.data.key_info) : [];
  const hasKey = keyInfos.some((key) => isObject(key) && key.key_name === step.keyName);
  const { data: csrData } = hasKey
    ? await session.write(
        `${step.mount}/intermediate/generate/existing`,
        { common_name: generateRequest.body?.common_name, key_ref: step.keyName },
        purpose,
      )
    : await session.write(generateRequest.path, generateRequest.body, purpose);
  // Vault refuses to sign beyond the end of an older root.
  const root = allSteps.find((each) => each.step.kind === 'root' && each.step.mount === step.root)?.ca;
  const days = Math.min(step.days, root === undefined ? step.days : (root.notAfter - now - MARGIN_MS) / DAY_MS);
  const ttl = `${Math.floor(days * 24)}h`;
  const { data: signedData } = await session.write(
    signRequest.path,
    { ...signRequest.body, csr: csrData.csr, ttl },
    purpose,
  );
  const certificate = getText(signedData, 'certificate');
  if (certificate === undefined)
    throw new VaultError('wrong-certificate', t`Vault returned no certificate when asked to ${purpose}.`);
  const caChain = getList(signedData, 'ca_chain').filter((pem) => pem.trim() !== certificate.trim());
  const issuingCa = getText(signedData, 'issuing_ca');
  // If ca_chain has no CA above the certificate, issuing_ca is used.
  const chain = caChain.length > 0 || issuingCa === undefined ? caChain : [issuingCa];
  await session.write(
    importRequest.path,
    { certificate: [certificate, ...chain].map((pem) => pem.trim()).join('\n') },
    purpose,
  );
}

function listRenewalRights(step: PrepareStep): Right[] {
  if (step.kind !== 'identity') return [];
  if (step.type === 'userpass') return [update(`${step.path}/password`)];
  return [
    { path: `${step.path}/secret-id`, capabilities: ['list'] },
    update(`${step.path}/custom-secret-id`),
    update(`${step.path}/secret-id-accessor/destroy`),
  ];
}

/** Adds the new secret before it removes the old ones, so that one is always valid. */
async function renewSecret(session: VaultSession, step: PrepareStep, secret: string): Promise<void> {
  if (step.kind !== 'identity') return;
  const purpose = t`set a new secret for ${step.identity.name}`;
  if (step.type === 'userpass') {
    await session.write(`${step.path}/password`, { password: secret }, purpose);
    return;
  }
  const { data } = await session.request({ method: 'LIST', path: `${step.path}/secret-id`, accept: [404], purpose });
  await registerSecretId(session, step.path, secret);
  for (const accessor of getList(data, 'keys'))
    await session.write(`${step.path}/secret-id-accessor/destroy`, { secret_id_accessor: accessor }, purpose);
}

const registerSecretId = (session: VaultSession, rolePath: string, secret: string) =>
  session.write(`${rolePath}/custom-secret-id`, { secret_id: secret }, t`set a secret ID`);
