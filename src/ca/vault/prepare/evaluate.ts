/** Compares a step with the current state of Vault. Pure. */

import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { isObject } from '../../../base/objects.ts';
import { formatDay } from '../../../base/time.ts';
import type { CertificateInfo } from '../../../pki/types.ts';
import { type Fields, getList, getNumber, getText } from '../response.ts';
import { formatFields } from './parts.ts';
import type { ApiRequest, Difference, PrepareStep, StepData, StepState } from './types.ts';

const NO_CHANGE = { differences: [], commands: [], requests: [] };
const MISSING: StepState = { state: 'missing', ...NO_CHANGE };
const done = (seen?: string): StepState => ({ state: 'done', seen, ...NO_CHANGE });
const stop = (seen: string): StepState => ({ state: 'stop', seen, ...NO_CHANGE });

/**
 * @param ca the certificate of the mount's CA
 * @param now epoch milliseconds
 */
export function evaluateStep(
  step: PrepareStep,
  found: StepData,
  ca: CertificateInfo | undefined,
  now: number,
): StepState {
  switch (step.kind) {
    case 'mount':
      return evaluateMount(step, found.mounts ?? {});
    case 'auth': {
      const entry = found.auths?.[`${step.mount}/`];
      if (!isObject(entry)) return MISSING;
      if (entry.type === step.type) return done();
      return stop(t`auth/${step.mount} is a different auth method: ${cleanLine(String(entry.type))}.`);
    }
    case 'root':
    case 'intermediate':
      return evaluateIssuer(step, found, ca, now);
    case 'policy': {
      if (found.object === undefined) return MISSING;
      const has = getText(found.object, 'policy') ?? getText(found.object, 'rules') ?? '';
      if (has.trim() === step.wanted.policy.trim()) return done();
      return different([{ field: 'policy', has, wanted: step.wanted.policy }], step.commands, step.make);
    }
    case 'role': {
      if (found.object === undefined) return MISSING;
      const differences = findDifferences(found.object, step.wanted);
      if (differences.length === 0) return done();
      const changed = getWanted(differences);
      // A write resets fields that it does not name, so the existing ones are sent along.
      const body = { ...found.object, ...changed };
      return different(
        differences,
        [`vault patch ${step.path} ${formatFields(changed)}`],
        [{ method: 'POST', path: step.path, body }],
      );
    }
    case 'identity':
      return evaluateLogin(step, found);
  }
}

const different = (differences: Difference[], commands: string[], requests: ApiRequest[]): StepState => ({
  state: 'different',
  differences,
  commands,
  requests,
});

function evaluateMount(step: Extract<PrepareStep, { kind: 'mount' }>, mounts: Fields): StepState {
  const entry = mounts[`${step.mount}/`];
  if (!isObject(entry)) {
    // Vault refuses a path below or above an existing mount.
    const near = Object.keys(mounts).find(
      (path) => `${step.mount}/`.startsWith(path) || path.startsWith(`${step.mount}/`),
    );
    return near === undefined ? MISSING : stop(t`Path ${step.mount} conflicts with mount ${cleanLine(near)}.`);
  }
  if (entry.type !== 'pki')
    return stop(t`${step.mount} is a different type of mount: ${cleanLine(String(entry.type))}.`);
  const has = isObject(entry.config) ? (getNumber(entry.config, 'max_lease_ttl') ?? 0) : 0;
  // 0 is the server's own maximum: 32 days unless configured, which is too short for a CA.
  if (has >= step.maxLeaseSeconds) return done();
  const lease = `${step.maxLeaseSeconds / 3600}h`;
  return different(
    [{ field: 'max_lease_ttl', has: has === 0 ? t`the server default` : formatHours(has), wanted: lease }],
    [`vault secrets tune -max-lease-ttl=${lease} ${step.mount}`],
    [{ method: 'POST', path: `sys/mounts/${step.mount}/tune`, body: { max_lease_ttl: lease } }],
  );
}

function evaluateIssuer(
  step: Extract<PrepareStep, { kind: 'root' | 'intermediate' }>,
  found: StepData,
  ca: CertificateInfo | undefined,
  now: number,
): StepState {
  if (ca === undefined)
    return found.issuers === undefined || getList(found.issuers, 'keys').length === 0
      ? MISSING
      : stop(t`${step.mount} has issuers but no default issuer: vault write ${step.mount}/config/issuers default=…`);
  const name = cleanLine(ca.commonName ?? ca.subject);
  if (!ca.isCa) return stop(t`The issuer of ${step.mount} is not a CA: ${name}.`);
  if (now >= ca.notAfter) return stop(t`The CA in ${step.mount} has expired: ${name}.`);
  const until = t`valid until ${formatDay(ca.notAfter)}`;
  if (step.kind === 'root')
    return ca.pathLength === 0
      ? stop(t`The CA in ${step.mount} cannot sign another CA (path length 0): ${name}.`)
      : done(`"${name}", ${until}`);
  const above = ca.selfSigned ? t`a root CA` : t`signed by "${cleanLine(ca.issuer.replace(/^CN=/, ''))}"`;
  return done(`"${name}", ${above}, ${until}`);
}

function evaluateLogin(step: Extract<PrepareStep, { kind: 'identity' }>, found: StepData): StepState {
  if (found.object === undefined) return MISSING;
  const differences = findDifferences(found.object, step.wanted);
  const commands: string[] = [];
  const requests: ApiRequest[] = [];
  const write = (path: string, body: Fields) => {
    commands.push(`vault write ${path} ${formatFields(body)}`);
    requests.push({ method: 'POST', path, body });
  };
  if (differences.length > 0) write(step.path, getWanted(differences));
  if (step.type === 'approle') {
    const has = getText(found.roleId ?? {}, 'role_id');
    if (has !== step.identity.name) {
      // Left by an interrupted run: its random role id is not in use yet.
      if (!hasSecret(found) && differences.length === 0) return MISSING;
      differences.push({ field: 'role_id', has, wanted: step.identity.name });
      write(`${step.path}/role-id`, { role_id: step.identity.name });
    }
  }
  if (differences.length > 0) return different(differences, commands, requests);
  return step.type === 'approle' && !hasSecret(found) ? MISSING : done();
}

const getWanted = (differences: readonly Difference[]): Fields =>
  Object.fromEntries(differences.map(({ field, wanted }) => [field, wanted]));

/** An AppRole without a secret id is not in use yet. */
const hasSecret = (found: StepData): boolean =>
  found.secretIds !== undefined && getList(found.secretIds, 'keys').length > 0;

/** Compares lists as sets and durations in seconds; a role may allow more key types and a longer validity than planned. */
function findDifferences(has: Fields, wanted: Fields): Difference[] {
  return Object.entries(wanted).flatMap(([field, value]): Difference[] => {
    if (isEqual(field, has, value)) return [];
    const present = Array.isArray(value) ? getList(has, field) : has[field];
    return [
      {
        field,
        has: DURATIONS.has(field) && typeof present === 'number' ? formatHours(present) : present,
        wanted: value,
      },
    ];
  });
}

const DURATIONS = new Set(['max_ttl', 'token_ttl', 'token_max_ttl']);

function isEqual(field: string, has: Fields, wanted: unknown): boolean {
  const present = has[field];
  if (Array.isArray(wanted)) {
    const set = (values: readonly unknown[]) =>
      [...new Set(values.map((each) => String(each).toLowerCase()))].sort().join('\n');
    return set(getList(has, field)) === set(wanted);
  }
  if (field === 'key_bits' && has.key_type === 'any') return true;
  if (field === 'key_type' && present === 'any') return true;
  if (field === 'max_ttl') return present === 0 || parseSeconds(present) >= parseSeconds(wanted);
  if (DURATIONS.has(field)) return parseSeconds(present) === parseSeconds(wanted);
  // An older server that lacks a setting behaves as if it were off.
  return present === wanted || (present === undefined && wanted === false);
}

/** Vault returns numbers and accepts "20m" and "43800h". */
function parseSeconds(value: unknown): number {
  if (typeof value === 'number') return value;
  const [, count, unit = 's'] = /^(\d+)([smh]?)$/.exec(String(value)) ?? [];
  return count === undefined ? Number.NaN : Number(count) * ({ s: 1, m: 60, h: 3600 }[unit] ?? 1);
}

const formatHours = (seconds: number): string => (seconds % 3600 === 0 ? `${seconds / 3600}h` : `${seconds}s`);
