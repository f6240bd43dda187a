/** Runs the ordered checks on what was measured with a client's settings. For each endpoint, the first failure is the answer. */

import { cleanLine } from '../../base/clean.ts';
import { capitalize } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { unique, uniqueBy } from '../../base/unique.ts';
import type { Cause } from '../causes/types.ts';
import type { ClientSummary, Diagnosis, Edit, Finding } from '../types.ts';
import { checkAccepted, checkDates, checkLimits, checkRequest } from './check-access.ts';
import { checkKey, checkReadable, checkRoles } from './check-files.ts';
import { checkClientPort, checkProtocol, checkTcp } from './check-port.ts';
import { checkChain, checkName } from './check-server.ts';
import { checkSettings } from './check-settings.ts';
import { type ClientTest, FILE_ROLES, type Probe } from './evidence.ts';
import { type ClientCheck, type Failure, fixServer, formatProbeAddress, ROLE_NAMES } from './failure.ts';
import type { ClientChange } from './types.ts';

const CHECKS: readonly { id: string; title: string; run: ClientCheck }[] = [
  { id: 'settings', title: t`settings are valid`, run: checkSettings },
  { id: 'files', title: t`files are readable`, run: checkReadable },
  { id: 'roles', title: t`file roles are correct`, run: checkRoles },
  { id: 'key', title: t`key matches certificate`, run: checkKey },
  { id: 'tcp', title: t`TCP connection`, run: checkTcp },
  { id: 'protocol', title: t`TLS or plain HTTP`, run: checkProtocol },
  { id: 'port', title: t`client port`, run: checkClientPort },
  { id: 'chain', title: t`certificate chain`, run: checkChain },
  { id: 'dates', title: t`certificate dates`, run: checkDates },
  { id: 'name', title: t`server name`, run: checkName },
  { id: 'client-certificate', title: t`client certificate is accepted`, run: checkAccepted },
  { id: 'request', title: t`real request`, run: checkRequest },
  { id: 'limits', title: t`client limitations`, run: checkLimits },
];

interface Outcome {
  test: ClientTest;
  /** Absent for settings that name no endpoint. */
  probe: Probe | undefined;
  /** Ids of checks. */
  passed: string[];
  irrelevant: string[];
  failure?: Failure & { check: string };
}

function runChecks(test: ClientTest, probe?: Probe): Outcome {
  const passed: string[] = [];
  const irrelevant: string[] = [];
  const { config } = test;
  // The name of an unknown program also appears mid-sentence.
  const program = config.program.id === 'other' ? { ...config.program, name: t`the client` } : config.program;
  const named = { ...test, config: { ...config, program } };
  for (const { id, run } of CHECKS) {
    const result = probe ? run(named, probe) : id === 'settings' ? checkSettings(named) : 'skipped';
    if (result === undefined) passed.push(id);
    else if (result === 'irrelevant') irrelevant.push(id);
    else if (result !== 'skipped') {
      const failure = probe?.isDiscovered && id !== 'settings' ? blameAdvertisedUrl(named, probe, result) : result;
      return { test: named, probe, passed, irrelevant, failure: { ...failure, check: id } };
    }
  }
  return { test, probe, passed, irrelevant };
}

/** No setting of the client has this URL, so no edit can fix it. */
function blameAdvertisedUrl(test: ClientTest, { endpoint }: Probe, { setting, ...failure }: Failure): Failure {
  if (setting !== endpoint.setting && setting !== test.config.scheme) return { ...failure, setting };
  const { name } = test.config.program;
  const fix = failure.isOnServer ? failure.fix : fixServer(test, t`Correct this member’s --advertise-client-urls.`);
  const fact = `${failure.fact} ${t`${name} got this URL from the member list.`}`;
  return { ...failure, fact, isOnServer: true, fix };
}

export const listFailures = (test: ClientTest): { probe: Probe; id: string; needsFiles: boolean }[] =>
  test.probes.flatMap((probe) => {
    const { failure } = runChecks(test, probe);
    return failure ? { probe, id: failure.id, needsFiles: failure.fix.needsFiles === true } : [];
  });

/** @param tests one for each etcd connection in the client's configuration */
export function diagnoseClient(tests: readonly [ClientTest, ...ClientTest[]], causes: readonly Cause[]): Diagnosis {
  const outcomes = tests.flatMap((test) =>
    test.probes.length > 0 ? test.probes.map((probe) => runChecks(test, probe)) : runChecks(test),
  );
  const failed = outcomes
    .flatMap(({ failure, ...rest }) => (failure ? [{ ...rest, failure }] : []))
    // A client tolerates a member that is down, but not a fault on the other members.
    .toSorted((a, b) => Number(a.failure.check === 'tcp') - Number(b.failure.check === 'tcp'));
  const groups = groupBy(failed, ({ failure }) => `${failure.check} ${failure.id}`);
  const isUntested = outcomes.some(({ failure, passed }) => !failure && !passed.includes('request'));
  const gaps = listGaps(tests, isUntested);
  const verdict = failed.length > 0 ? 'fails' : gaps.length > 0 ? 'unchecked' : 'works';
  return {
    findings: [...groups.values()].flatMap((group) => createFinding(group, causes)),
    harmless: [],
    unknown: { lines: [], gather: [] },
    gaps,
    client: { ...summarize(failed[0]?.test ?? tests[0], outcomes), verdict },
  };
}

function listGaps(tests: readonly ClientTest[], isUntested: boolean): string[] {
  const gaps = tests.flatMap(({ config }) => [
    ...(config.unchecked ?? []),
    ...(config.unread ?? []).map(({ setting: { name, line } }) => t`${name} (line ${line}) is not a file path.`),
    ...FILE_ROLES.flatMap((role) => {
      const file = config[role];
      return file?.isInContainer ? t`${file.value} is visible only inside the container.` : [];
    }),
  ]);
  if (gaps.length > 0 || !isUntested) return unique(gaps.map(cleanLine));
  return [t`No request was sent: that requires an unencrypted key and, on an SSH host, openssl.`];
}

function createFinding(group: readonly Required<Outcome>[], causes: readonly Cause[]): Finding[] {
  const [first] = group;
  if (first === undefined) return [];
  const { test, failure } = first;
  const { setting, fix, isOnServer } = failure;
  const { host, service, config } = test;
  const file = setting?.file ?? test.file;
  const edits = mergeEdits(group);
  const isChanged = !isOnServer && (fix.change ?? fix.edits ?? fix.commands) !== undefined;
  const needsRestart = isChanged && config.program.reload === 'restart';
  const words = [
    fix.words,
    ...(edits.length === 0 && fix.change ? [describeChange(fix.change)] : []),
    ...(needsRestart && !service ? [t`Then restart ${config.program.name}.`] : []),
  ].join(' ');
  const source = {
    ...(host && { host }),
    ...(file && { file: cleanLine(file) }),
    ...(setting && { text: cleanLine(setting.text) }),
    ...(setting?.line && { line: setting.line }),
  };
  return [
    {
      id: failure.id,
      title: toSentence(failure.title),
      certainty: failure.certainty ?? 'proved',
      hosts: isOnServer ? unique(group.map(({ probe }) => (probe ? formatProbeAddress(probe) : ''))) : [''],
      ...((setting || !isOnServer) && { source }),
      evidence: unique(group.map((each) => toSentence(each.failure.fact))),
      explanation: failure.explanation ?? causes.find(({ id }) => id === failure.id)?.explanation ?? '',
      fix: {
        words: [cleanLine(words)],
        commands: (fix.commands ?? []).map(cleanLine),
        ...(edits.length > 0 && { edits }),
        ...(needsRestart && service && { restart: service.restart }),
      },
    },
  ];
}

/** For source code and unknown formats, in which a new setting cannot be written out. */
function describeChange({ endpoint, scheme, serverName, ...files }: ClientChange): string {
  const values = [
    ...FILE_ROLES.flatMap((role) => (files[role] === undefined ? [] : `${ROLE_NAMES[role]} ${files[role]}`)),
    ...(serverName === undefined ? [] : [t`server name ${serverName}`]),
    ...(endpoint?.host === undefined ? [] : [t`host ${endpoint.host}`]),
    ...(endpoint?.port === undefined ? [] : [t`port ${endpoint.port}`]),
  ];
  return t`Set: ${values.length > 0 ? values.join(', ') : `${scheme}://`}.`;
}

const toSentence = (text: string): string => cleanLine(text.startsWith(t`the client`) ? capitalize(text) : text);

/** Endpoints with the same fault often need the same edit. */
function mergeEdits(group: readonly Required<Outcome>[]): Edit[] {
  const edits = group.flatMap(
    ({ test, failure: { fix } }) => fix.edits ?? (fix.change ? test.config.edit(fix.change) : []),
  );
  const changes = edits.filter(({ old, text }) => old !== text);
  return [
    ...new Map(changes.map((edit) => [`${edit.file} ${edit.line} ${edit.old ?? `+${edit.text}`}`, edit])).values(),
  ];
}

function summarize({ config, host, file }: ClientTest, outcomes: readonly Outcome[]): Omit<ClientSummary, 'verdict'> {
  const { program, endpoints, scheme, ca, certificate, key, serverName, assumptions } = config;
  const settings = [
    ...endpoints.map(({ setting }) => ['endpoints', setting] as const),
    ...Object.entries({ scheme, ca, certificate, key, serverName }),
  ].flatMap(([role, setting]) =>
    setting ? [{ role, name: cleanLine(setting.name), value: cleanLine(setting.value), line: setting.line }] : [],
  );
  const getState = (id: string) => {
    if (outcomes.some(({ failure }) => failure?.check === id)) return 'failed';
    return outcomes.some(({ passed }) => passed.includes(id)) ? 'passed' : 'skipped';
  };
  return {
    id: program.id,
    name: program.name,
    ...(host && { host }),
    ...(file && { file: cleanLine(file) }),
    endpoints: unique(outcomes.flatMap(({ probe }) => (probe ? cleanLine(probe.endpoint.url) : []))),
    settings: uniqueBy(settings, (each) => JSON.stringify(each)).toSorted((a, b) => a.line - b.line),
    assumptions: assumptions.map(cleanLine),
    checks: CHECKS.filter(({ id }) => outcomes.some(({ irrelevant }) => !irrelevant.includes(id))).map(
      ({ id, title }) => ({ id, title, state: getState(id) }),
    ),
  };
}
