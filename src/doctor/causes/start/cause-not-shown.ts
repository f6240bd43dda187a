/** The fallback cause for a text that shows trouble, but no known reason. It has no rules of its own. */

import { t } from '../../../base/language.ts';
import type { Cause } from '../types.ts';

export const causeNotShown: Cause = {
  id: 'cause-not-shown',
  family: 'start',
  title: t`Something is wrong, but the text does not show why`,
  explanation: t`None of the lines matches a known cause. That does not mean everything is fine: the relevant line is usually earlier in the log, or in the log of another member or program.`,
  instructions: t`Add the etcd log since its last start, and the full output of the failing command.`,
  commands: [({ log }) => log(1000)],
};
