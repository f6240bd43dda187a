/**
 * Compares the doctor's test of a client with the error that the user has pasted. The doctor only imitates the client,
 * so if its test fails at another stage, its advice may not apply.
 *
 * Guard: such a difference leads to a question, not to a plan. A client's first test after a paste passes
 * `compareWithPaste`.
 */

import { CATALOGUE } from '../catalogue.ts';
import type { CauseId } from '../causes/ids.ts';
import type { Family } from '../causes/types.ts';
import { matchPatterns } from '../engine/patterns.ts';
import { explainText } from '../explain-text.ts';
import type { Diagnosis } from '../types.ts';
import { type ClientShell, type ClientTest, FILE_ROLES } from './evidence.ts';
import { isRelative } from './failure.ts';
import { isConnected, listFailures, listOutcomes } from './run-checks.ts';

/**
 * How far a client gets. Only stages are compared, because one error message can have several causes within a stage.
 */
type Stage = 'open-files' | 'parse-files' | 'network' | 'tls' | 'login';

const BY_CAUSE: Partial<Record<string, Stage>> = {
  'file-missing': 'open-files',
  'file-unreadable': 'open-files',
  'path-closed': 'open-files',
  'client-without-certificate': 'tls',
  'certificate-revoked': 'tls',
  'auth-permission-denied': 'login',
} satisfies Partial<Record<CauseId, Stage>>;

const BY_FAMILY: Partial<Record<Family, Stage>> = {
  file: 'parse-files',
  network: 'network',
  protocol: 'tls',
  trust: 'tls',
  name: 'tls',
  dates: 'tls',
  usage: 'tls',
};

const listStages = (faults: readonly { id: string }[]): Stage[] =>
  CATALOGUE.causes
    .filter((cause) => faults.some(({ id }) => id === cause.id))
    .flatMap(({ id, family }) => BY_CAUSE[id] ?? BY_FAMILY[family] ?? []);

/**
 * @returns `absent` if the test connects, `different` if it fails at another stage; undefined if both agree, or cannot
 * be compared
 */
export function compareWithPaste(pasted: string, tests: readonly ClientTest[]): Diagnosis['pastedError'] {
  const { evidence, diagnosis } = explainText(pasted);
  // Findings alone prove no error: pasted settings get them too.
  const errors = matchPatterns([...CATALOGUE.causes, ...CATALOGUE.symptoms], evidence.lines);
  if (errors.length === 0 || diagnosis.findings.length === 0) return undefined;
  // The program's error cannot say that the server is not etcd, so the tests are evaluated without that knowledge.
  const outcomes = tests.flatMap((test) =>
    listOutcomes({ ...test, probes: test.probes.map((probe) => ({ ...probe, otherServer: undefined })) }),
  );
  const failures = outcomes.flatMap(({ failure }) => failure ?? []);
  if (failures.length === 0) return outcomes.some(isConnected) ? 'absent' : undefined;

  const [pastedStages, testedStages] = [listStages(diagnosis.findings), listStages(failures)];
  if (
    pastedStages.length === 0 ||
    testedStages.length === 0 ||
    testedStages.some((stage) => pastedStages.includes(stage))
  )
    return undefined;
  // A paste with causes in both stages is a timeout, which many programs report for every fault.
  const isVague = pastedStages.includes('network') && pastedStages.includes('tls');
  return isVague && findAssumedContext(tests) === undefined ? undefined : 'different';
}

const IN_HOME = /~|\$\{?HOME\b/;

/**
 * If a test could not open a file, the reason may be an account or a working folder that it had to assume.
 * @returns those assumptions
 */
export function findAssumedContext(tests: readonly ClientTest[]): ClientShell | undefined {
  for (const test of tests) {
    const { account, config, folder, workingFolder } = test;
    const failures = listFailures(test).map(({ id }) => id);
    if (!failures.some((id) => BY_CAUSE[id] === 'open-files')) continue;
    const files = FILE_ROLES.flatMap((role) => config[role] ?? []);
    const needsFolder = workingFolder === undefined && files.some(isRelative);
    const dependsOnAccount =
      needsFolder || failures.includes('file-unreadable') || files.some(({ text }) => IN_HOME.test(text));
    const needsAccount = account.isAssumed && dependsOnAccount;
    if (needsFolder || needsAccount)
      return { user: needsAccount ? account.name : undefined, folder: needsFolder ? folder : undefined };
  }
  return undefined;
}
