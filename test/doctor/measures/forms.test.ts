/**
 * One story has one answer, in whatever form it is pasted. A form that tells less, such as a log without the port, may make it less
 * certain, but no other.
 */
import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { sha256 } from '../../../src/base/sha256.ts';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { FORMATS, type LogEvent, QUOTES, toZap, WRAPPINGS } from './forms.ts';
import { createRandom } from './random.ts';
import { createTally } from './tally.ts';

/** ETCD_WIZARD_TEST_FORMS=all counts the answers to every story in every form. Otherwise the first story of each cause is tried in one form. */
const takesAll = process.env.ETCD_WIZARD_TEST_FORMS === 'all';
const FORMS_EACH = 1;
/** Only counted: not every line that a mail program has broken is put together again. */
const BROKEN_LINES = 'a mail';

const rejected = (error: string, port?: 'client' | 'peer'): LogEvent => ({
  level: 'warn',
  caller: 'embed/config_logging.go:170',
  msg: `rejected connection${port === undefined ? '' : ` on ${port} endpoint`}`,
  fields: { 'remote-addr': '10.0.0.9:41122', 'server-name': '', error },
  old: `embed: rejected connection from "10.0.0.9:41122" (error ${JSON.stringify(error)}, ServerName "")`,
});

/** By the column "logged by" of log-lines.txt. */
const EVENTS: Readonly<Record<string, (error: string) => LogEvent>> = {
  start: (error) => ({
    level: 'fatal',
    caller: 'etcdmain/etcd.go:204',
    msg: 'discovery failed',
    fields: { error },
    old: `etcdmain: ${error}`,
  }),
  prober: (error) => ({
    level: 'warn',
    caller: 'rafthttp/probing_status.go:68',
    msg: 'prober detected unhealthy status',
    fields: { 'round-tripper-name': 'ROUND_TRIPPER_RAFT_MESSAGE', 'remote-peer-id': '1a', rtt: '0s', error },
    old: `rafthttp: health check for peer 1a could not connect: ${error} (prober "ROUND_TRIPPER_RAFT_MESSAGE")`,
  }),
  server: (error) => rejected(error),
  'client port': (error) => rejected(error, 'client'),
  'peer port': (error) => rejected(error, 'peer'),
};

/** Around it, as in any log. */
const READY: LogEvent = {
  level: 'info',
  caller: 'embed/serve.go:103',
  msg: 'ready to serve client requests',
  old: 'embed: ready to serve client requests',
};

const ALL_ROWS = readFileSync(new URL('../log-lines.txt', import.meta.url), 'utf8')
  .split('\n')
  .flatMap((row) => {
    const [, cause = '', by = '', text = ''] = /^([^#|]+) \| (.+?) \| (.+)$/.exec(row) ?? [];
    return text === '' || text.includes(' ⏎ ') ? [] : [{ cause, by, text }];
  });
const ROWS = ALL_ROWS.filter(
  (row) => takesAll || row === ALL_ROWS.find(({ cause, by }) => cause === row.cause && by === row.by),
);

interface Form {
  name: string;
  apply(text: string): string;
}

/** What counts is the first finding, and whether the text decides it. */
function read(text: string) {
  const { findings } = explainText(text).diagnosis;
  const [first] = findings;
  return { first: first?.id ?? 'none', ids: findings.map(({ id }) => id), isSure: first?.certainty !== 'possible' };
}

/** @returns the forms in which the story has another answer */
function findOtherAnswers(story: string, plain: string, forms: readonly Form[]): string[] {
  const expected = read(plain).first;
  return forms.flatMap(({ name, apply }) => {
    const { first, ids, isSure } = read(apply(plain));
    const isWeaker = !isSure && (ids.includes(expected) || expected === 'none');
    tally.count(name, first === expected || isWeaker, `${story}: ${first}, not ${expected}`);
    return first === expected || isWeaker ? [] : [`${name}: ${first}, not ${expected}`];
  });
}

const tally = createTally();
afterAll(() => (takesAll ? tally.print('one story in all forms') : undefined));
/** By the story, so that a further one leaves the others as they are. */
const choose = (story: string, forms: readonly Form[]): readonly Form[] =>
  createRandom(Number.parseInt(sha256(story).slice(0, 8), 16))
    .shuffle(forms.filter(({ name }) => !name.endsWith(BROKEN_LINES)))
    .slice(0, FORMS_EACH);

function expectOneAnswer(story: string, plain: string, forms: readonly Form[]): void {
  if (takesAll) findOtherAnswers(story, plain, forms);
  else expect(findOtherAnswers(story, plain, choose(story, forms))).toEqual([]);
}

/** Which port it was decides, and etcd 3.4 does not tell. */
const NEEDS_PORT = ['tls: first record does not look like', 'x509: certificate specifies an incompatible key usage'];

describe('one story has one answer', () => {
  it.each(ROWS.filter(({ by }) => by in EVENTS))('in all logs of etcd: $by: $text', ({ by, text }) => {
    const event = EVENTS[by]?.(text);
    if (event === undefined) return;
    const isUndecided = by === 'peer port' && NEEDS_PORT.some((each) => text.includes(each));
    const forms = Object.entries(FORMATS).flatMap(([format, render]) =>
      Object.entries(WRAPPINGS).flatMap(([around, wrap]) =>
        isUndecided && format === 'etcd 3.4'
          ? []
          : { name: `${format}, ${around}`, apply: () => wrap([READY, event].map(render).join('\n')) },
      ),
    );
    expectOneAnswer(`${by}: ${text}`, toZap(event), forms);
  });

  it.each(ROWS.filter(({ by }) => by === '-'))('wherever it was copied from: $text', ({ text }) => {
    const forms = QUOTES.map((name) => ({ name, apply: WRAPPINGS[name] ?? String }));
    expectOneAnswer(text, text, forms);
  });
});
