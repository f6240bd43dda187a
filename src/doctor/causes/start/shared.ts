/** Patterns that causes of the "start" family share with other causes and symptoms. */

import { anyCaseOf } from '../../any-of.ts';

/** systemd's messages for a member that waits for a quorum. */
export const START_TIMEOUT = anyCaseOf([
  'start operation timed out',
  /Job for etcd\S{0,20} failed because a timeout/,
  /Failed to start etcd\S{0,20}: Connection timed out/,
  /Start(?:ing)? .{0,60}etcd.{0,60}timed out/,
  /code=killed.{0,40}timeout/,
  /Failed with result 'timeout'/,
]);

/**
 * etcd's note about ETCD_UNSUPPORTED_ARCH. Up to 3.4 it quotes the architecture, and is logged only if etcd does start.
 */
export const ARCH_IS_SET =
  /running etcd on unsupported architecture (?<quoted>"\w+" )?since ETCD_UNSUPPORTED_ARCH is set/;

/**
 * systemd may not create the unit's mounts. A path that is merely missing ends with "No such file or directory"
 * instead.
 */
export const MOUNTS_DENIED =
  /(?:set up mount namespacing|at step NAMESPACE spawning).{0,300}(?:Permission denied|Operation not permitted)/;

/**
 * etcd 3.4 crashes while it logs that HTTP/2 rejects its cipher suites: by default it has no zap logger
 * (embed/serve.go).
 */
export const isCipherCrash = (lines: readonly { raw: string }[]): boolean =>
  [/zap\.\(\*Logger\)\.check\(0x0\b/, /zap\.\(\*Logger\)\.Error\(/, /embed\.\(\*serveCtx\)\.serve\(/].every((frame) =>
    lines.some(({ raw }) => frame.test(raw)),
  );
