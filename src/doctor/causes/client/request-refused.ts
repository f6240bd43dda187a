/** Last-resort cause: etcd answered with an error status, so the connection works and the request is at fault. */

import { t } from '../../../base/language.ts';
import { anyOf } from '../../any-of.ts';
import type { LogLine } from '../../evidence.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import type { Cause } from '../types.ts';

/** gRPC status codes that only a server returns. */
const CODES =
  'InvalidArgument|NotFound|AlreadyExists|PermissionDenied|FailedPrecondition|OutOfRange|Unauthenticated|DataLoss';
/** The same codes as other languages spell them: INVALID_ARGUMENT. */
const UPPERCASE_CODES = CODES.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();

const isAboutEtcd = memoizeByLog(
  (lines) =>
    lines.some(({ raw }) => /etcd/i.test(raw)) &&
    !lines.some(({ raw }) => /\b(?:kubelet|containerd|crio?|dockerd)\b/.test(raw)),
);

/** Whether a gRPC error is a client's error about etcd. Container runtimes and others speak gRPC, too. */
const isEtcdClientError = ({ raw, program }: LogLine, lines: readonly LogLine[]): boolean =>
  program !== 'etcd' &&
  !/\b(?:container|image|sandbox|pod|csi|volume|runtime)\b/i.test(raw) &&
  (/etcd|:2379\b/i.test(raw) || isAboutEtcd(lines));

export const requestRefused: Cause = {
  id: 'request-refused',
  family: 'client',
  title: t`etcd is responding but rejects the request`,
  explanation: t`The response has an etcd status code, so the address, network and certificates are fine. The request is incomplete, or the user lacks permission.`,
  patterns: [
    {
      match: anyOf(
        [
          `code = (?:${CODES}) desc`,
          `<(?:${CODES}) error: `,
          `(?:code|status): (?:${CODES}), message: `,
          `StatusCode\\.(?:${UPPERCASE_CODES})\\b`,
          `StatusRuntimeException: (?:${UPPERCASE_CODES})\\b`,
          `\\b\\d{1,2} (?:${UPPERCASE_CODES}): `,
          `GRPC(?:${CODES})Error\\b|\\bPreconditionFailedError\\b`,
          '"(?:grpc_)?code": ?(?:3|5|6|7|9|11|16)\\b.{0,40}"message"',
        ].map((source) => new RegExp(source)),
      ),
      blames: 'unknown',
      when: (line, _match, lines) => isEtcdClientError(line, lines),
    },
  ],
  isLastResort: true,
  instructions: [
    t`Compare the client and etcd versions, and turn on the client’s debug log to see which request is rejected.`,
    t`With authentication enabled, etcd also returns InvalidArgument (3) for a request without a login. PermissionDenied (7) and Unauthenticated (16) concern the user too.`,
  ],
  commands: ['etcdctl auth status', 'etcdctl version'],
};
