import { t } from '../../../base/language.ts';
import type { Cause } from '../types.ts';

export const causeNotShown: Cause = {
  id: 'cause-not-shown',
  family: 'start',
  title: t`Something is wrong, and the text does not show why`,
  explanation: t`None of the lines names a cause that is known here. That does not mean that all is well: most often the decisive line is further up in the log, or in the log of another member or program.`,
  instructions: t`Add the log of etcd from its last start on, and the whole output of the command that fails.`,
  commands: [({ log }) => log(1000)],
};
