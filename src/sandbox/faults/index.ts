/** Collects the faults that `try --fault` can inject, and maps each to the cause that the doctor should find. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { ACCESS_FAULTS } from './access-faults.ts';
import { CERTIFICATE_FAULTS } from './certificate-faults.ts';
import { CLUSTER_FAULTS } from './cluster-faults.ts';
import { DIALLING_FAULTS } from './dialling-faults.ts';
import type { Fault } from './fault.ts';
import { FILE_FAULTS } from './file-faults.ts';
import { SETTING_FAULTS } from './setting-faults.ts';

export const FAULTS: readonly Fault[] = Object.entries({
  ...CERTIFICATE_FAULTS,
  ...FILE_FAULTS,
  ...DIALLING_FAULTS,
  ...SETTING_FAULTS,
  ...CLUSTER_FAULTS,
  ...ACCESS_FAULTS,
}).map(([id, fault]) => ({ id, ...fault }));

/**
 * A fault's id is usually that of its cause in the doctor's catalog. These are the exceptions, where one cause covers
 * several faults.
 */
const CAUSE_BY_FAULT: Readonly<Record<string, string>> = {
  'listen-url-with-name': 'url-invalid',
  'ipv6-without-brackets': 'url-invalid',
  'election-timeout': 'flag-value',
  'allowed-name-settings': 'flag-value',
  'cipher-suites-setting': 'flag-value',
  'advertise-client-urls-missing': 'flag-value',
  'auto-tls-drops-auth': 'self-signed-server',
  'name-not-in-initial-cluster': 'initial-cluster-mismatch',
  'initial-cluster-duplicate': 'initial-cluster-mismatch',
  'san-trailing-dot': 'certificate-without-san',
  'path-length': 'ca-not-a-ca',
  'name-constraint': 'ca-not-a-ca',
  'certificate-order': 'key-mismatch',
  'key-not-pem': 'certificate-not-pem',
  'key-kind-unsupported': 'key-not-parsable',
  'ca-as-certificate': 'wrong-file-content',
  'file-is-directory': 'file-missing',
  'https-without-files': 'key-pair-incomplete',
  'no-common-cipher': 'no-common-version',
  'wrong-port': 'listens-elsewhere',
  'port-privileged': 'address-not-local',
  'auth-no-user': 'auth-permission-denied',
  'proxy-backend-dead': 'silent-port',
  'certificate-malformed': 'certificate-not-pem',
  'peer-without-server-auth': 'peer-without-client-auth',
  'wal-damaged': 'database-damaged',
  'member-data-lost': 'already-bootstrapped',
};

/** The id of the cause that the fault is an example of. */
export function getCauseId({ id }: Pick<Fault, 'id'>): string {
  // A variant follows a colon, as in "member-down:two".
  const idWithoutVariant = id.replace(/:.*/, '');
  return CAUSE_BY_FAULT[idWithoutVariant] ?? idWithoutVariant;
}

/** @throws WizardError `usage` for an unknown id, with similar ones */
export function findFault(id: string): Fault {
  const fault = FAULTS.find((each) => each.id === id);
  if (fault !== undefined) return fault;
  const similarFaults = FAULTS.filter((each) => each.id.includes(id) || id.includes(getCauseId(each)));
  throw new WizardError('usage', t`Unknown fault "${id}".`, {
    next: [
      ...similarFaults.slice(0, 5).map((each) => `etcd-wizard try --fault ${each.id}`),
      'etcd-wizard try --fault list',
    ],
  });
}
