/** Signs with keys in memory: the cluster's own CAs, their intermediates, and existing CAs. */

import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { OpenCa } from './ca.ts';
import { mapWithKeyThreads } from './keys.ts';
import { issueLeaf } from './leaf.ts';
import type { Anchor, CertificateAuthority } from './types.ts';

/**
 * @param cas the CA for the client port, and the one for the peer port
 * @param now returns epoch milliseconds
 */
export const createAuthority = (cas: Readonly<Record<Anchor, OpenCa>>, now: () => number): CertificateAuthority => ({
  issue: (specs, signal) =>
    mapWithKeyThreads(
      specs,
      async (spec) => {
        try {
          return await issueLeaf(cas[spec.anchor], spec, now());
        } catch (cause) {
          if (!(cause instanceof WizardError)) throw cause;
          const { code, message, why, next } = cause;
          const step = t`issuing ${spec.id}`;
          throw new WizardError(code, message, { step, host: spec.host, why, next, cause });
        }
      },
      signal,
    ),
});
