/** What the scripts of a restore share. */

import { posix } from 'node:path';
import { t } from '../../../base/language.ts';
import { quote } from '../../../base/quote.ts';
import { getTransport } from '../../../engine/apply/context.ts';
import type { ApplyContext } from '../../../engine/options.ts';
import { getLayout } from '../../../runtimes/index.ts';
import { getEtcdImage } from '../../../runtimes/static-pod/manifest.ts';

/** @returns the member's data directory, and a line of shell variables that tell find-tools.sh where its etcd is */
export function locateTools(context: ApplyContext, host: string): { dataDir: string; variables: string } {
  const { init } = getTransport(context, host);
  const { dataDir, kind } = getLayout(context.profile, { name: host, init });
  const { image = getEtcdImage(context.plan.resolved.versions[host] ?? ''), program } = context.profile.etcd;
  const variables =
    kind === 'static-pod'
      ? `only_pod=yes profile_image=${quote(image)}`
      : `programs=${quote(program ? posix.dirname(program) : '')}`;
  return { dataDir, variables };
}

/** Turns the script's line `@! REASON` into a sentence. */
export function explainFailure(output: string): string | undefined {
  const reason = /^@! (.*)$/m.exec(output)?.[1];
  const isFull = /no space left/i.test(output);
  // Capitalizes the reason, unless it begins with "etcd".
  const sentence = reason?.replace(/^(?!etcd\b)./, (first) => first.toUpperCase());
  return sentence && `${sentence}${isFull ? t`: its disk is full` : ''}.`;
}
