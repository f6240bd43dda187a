/** A request that etcd's users and roles deny is no success. It is a fault only if the client has no identity. */

import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import type { ClientTest, Probe } from './evidence.ts';
import type { ClientCheck, Failure } from './failure.ts';
import { isOwnPair } from './find-files.ts';
import { describeLoginSteps } from './login-steps.ts';

const WANTS_LOGIN = /user name is empty/;
const IS_DENIED = /permission denied|invalid auth token/;
/** Of gRPC and of HTTP. Other failures, such as a 503, may quote the same words. */
export const DENIED_STATUSES = [7, 16, 401, 403];

export function isDenied({ answer }: Pick<Probe, 'answer'>): boolean {
  if (answer?.kind !== 'error') return false;
  return WANTS_LOGIN.test(answer.text) || (DENIED_STATUSES.includes(answer.status) && IS_DENIED.test(answer.text));
}

/** etcd takes the Common Name for the user only over gRPC, and only from a client that does not log in. */
export function getCertificateUser(
  { config, files }: Pick<ClientTest, 'config' | 'files'>,
  port: Probe['port'],
): string | undefined {
  if (config.api !== 'grpc' || config.hasLogin || !port.asksCertificate) return undefined;
  return files.certificate?.certificates[0]?.commonName || undefined;
}

/** @param text etcd's error */
export function checkDenial(test: ClientTest, probe: Probe, text: string): ReturnType<ClientCheck> {
  const { hasLogin, usesNoKeys, program } = test.config;
  if (typeof probe.access === 'object') return undefined;
  if (hasLogin || usesNoKeys || program.isProxy) return 'skipped';
  if (WANTS_LOGIN.test(text)) return describeMissingLogin(test, text);
  const { certificate } = test.files;
  // Such a program may log in without the doctor seeing it, unless a repair has just chosen its identity.
  if (program.isGuessed && !(certificate && isOwnPair(test, certificate))) return 'skipped';
  const user = getCertificateUser(test, probe.port);
  if (user === undefined) return describeMissingLogin(test, text);
  return probe.access === undefined ? 'skipped' : describeMissingUser(user, probe.access === 'no-role');
}

const describeMissingLogin = ({ config: { program } }: ClientTest, text: string): Failure => ({
  id: 'auth-permission-denied',
  certainty: 'likely',
  title: t`etcd requires credentials, but ${program.name} has none`,
  fact: t`etcd responds: ${text}`,
  fix: describeLoginSteps(program),
});

function describeMissingUser(user: string, exists: boolean): Failure {
  const add = quoteAll(['etcdctl', 'user', 'add', user, '--no-password']);
  const grant = quoteAll(['etcdctl', 'user', 'grant-role', user, 'ROLE']);
  return {
    id: 'auth-permission-denied',
    certainty: 'likely',
    title: t`The user "${user}" has no permissions`,
    fact: exists
      ? t`etcd knows the certificate’s user, but it has no role that allows anything.`
      : t`etcd has no user with the certificate’s name.`,
    fix: {
      words: t`As etcd’s administrator, grant it the role that it needs:`,
      adminCommands: exists ? [grant] : [add, grant],
    },
  };
}

/** For a denial that is no fault. */
export const describeDenialGap = ({ config }: ClientTest): string =>
  config.hasLogin
    ? t`etcd requires a login, and the doctor never uses a client’s password.`
    : t`etcd denied the test read, but may allow the client’s own requests.`;
