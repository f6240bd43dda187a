import { t } from '../../base/language.ts';
import { warn } from '../finding.ts';
import type { Check } from './check.ts';

/** Only a run whose plan a person reads gets this far. */
export const checkWithheldHosts: Check = ({ input: { state, allowed }, hosts, profileArg }) =>
  hosts
    .filter(({ name }) => state.withheld?.includes(name) && name !== allowed.joining)
    .map(({ name }) =>
      warn('host-readmitted', [name], {
        what: t`${name} was missing after a theft. This run lets it back in.`,
        why: t`Whoever has that host can then read and write all data.`,
        remedy: [t`If it was stolen, remove it:`, `etcd-wizard member remove ${profileArg} ${name}`],
        isLoss: true,
      }),
    );
