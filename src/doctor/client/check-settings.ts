/** The first check: whether the program accepts its settings as they are written. */
import { t } from '../../base/language.ts';
import type { ClientTest } from './evidence.ts';
import type { Failure } from './failure.ts';

export const checkSettings = ({ config }: ClientTest): Failure | undefined => {
  const [fault] = config.faults ?? [];
  if (fault === undefined) return undefined;
  const { id = 'request-wrong', title, fact, setting, edits, words = t`Correct the setting.` } = fault;
  return {
    id,
    title,
    fact,
    setting,
    explanation: t`The program rejects or misreads these settings before it connects to etcd.`,
    fix: { words, edits },
  };
};
