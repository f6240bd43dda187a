/** Extracts events from the user's sentences around a pasted log. */

import { cleanLine } from '../../base/clean.ts';
import { anyOf } from '../any-of.ts';
import { complains, EVENTS, HYPOTHETICAL_LEAD_IN, isQuestion } from './events.ts';
import type { UserEvent, UserStatement } from './types.ts';

const MAX_QUOTE_LENGTH = 160;
const MAX_SENTENCE_LENGTH = 1000;
const MAX_SENTENCES = 200;

/** A sentence ends at punctuation, or where the next row starts a new one. */
const SENTENCE_END = anyOf(
  [
    // After a full stop, unless it ends an abbreviation.
    /(?<=[.!?][)"'”*_]*)(?<!\b(?:e\.g|i\.e|etc|vs|z\.B|ca)\.)\s+(?=\S)/,
    // After a colon at the end of a row.
    /(?<=:)\n/,
    // After Chinese punctuation.
    /(?<=[。！？；])/,
    // Before a row that starts with a capital letter or a list marker.
    /\n(?=\s*(?:[-*>#\p{Lu}]|\d+[.)]))/u,
  ],
  'u',
);

/** @param isProse for each row, whether a user wrote it */
function listSentences(rows: readonly string[], isProse: readonly boolean[]): string[] {
  const paragraphs: string[] = [];
  rows.forEach((row, index) => {
    if (isProse[index] !== true) return;
    const continuesParagraph = index > 0 && isProse[index - 1] === true;
    if (continuesParagraph) paragraphs[paragraphs.length - 1] += `\n${row}`;
    else paragraphs.push(row);
  });
  return paragraphs
    .flatMap((text) => text.split(SENTENCE_END))
    .map((text) => cleanLine(text.replaceAll('\n', ' ')).replace(/^[\s>#*_-]+|[\s*_]+$/g, ''))
    .filter((text) => /\p{L}{2}/u.test(text) && text.length <= MAX_SENTENCE_LENGTH)
    .slice(0, MAX_SENTENCES);
}

const VERSION = String.raw`v?(\d+\.\d+(?:\.\d+)?(?:[-+][\w.+]+)?)`;
const FROM = new RegExp(String.raw`\bfrom (?:(?!to )[a-z]+ ){0,2}${VERSION}`, 'i');
const TO = new RegExp(String.raw`(?:\b(?:to|auf|vers|nach)|→|->|到|на) ?(?:[a-z]+ ){0,2}${VERSION}`, 'i');
const PROGRAM =
  /\b(etcd|kubernetes|k8s|kubeadm|k3s|rke2|patroni|vault|openshift|apisix|docker|containerd|ubuntu|debian|centos|talos|calico|cilium|rancher|microk8s|kubespray|kops|go)\b/i;

function readVersions(sentence: string): UserStatement['versions'] {
  const from = FROM.exec(sentence)?.[1];
  const to = TO.exec(sentence)?.[1];
  const program = PROGRAM.exec(sentence)?.[1]?.toLowerCase();
  if (from === undefined && to === undefined) return undefined;
  return {
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to }),
    ...(program !== undefined && { program }),
  };
}

/** Requires a digit, to tell a host name from a word: "on pi2", "the node kiln3.lan". */
const HOST =
  /\b(?:on|node|host|server|machine|master|member|vm|of|to|auf|sur|на)\s+[`"'*]?((?=[\w.-]*[a-z])(?=[\w.-]*\d)[a-z][\w-]*(?:\.[\w-]+)*|\d{1,3}(?:\.\d{1,3}){3})(?![\w:/])/i;
/** Numbers are also in names of programs, releases and distributions. */
const NOT_A_HOST =
  /^(?:etcd[23]?|v\d.*|k8s|k3s|rke2?|microk8s|k0s|ubuntu.*|centos\d?|rhel\d?|debian\d*|ipv[46]|x509|http2|tls1.*|x86.*|arm.*|amd64|api.?v\d)$/i;

function readHost(sentence: string): string | undefined {
  const name = HOST.exec(sentence)?.[1];
  return name === undefined || NOT_A_HOST.test(name) ? undefined : name;
}

function listEvents(sentence: string): UserEvent[] {
  const events = Object.entries(EVENTS).flatMap(([event, pattern]) => {
    const match = pattern.exec(sentence);
    return match === null || HYPOTHETICAL_LEAD_IN.test(sentence.slice(0, match.index)) ? [] : [event as UserEvent];
  });
  return [
    ...events,
    ...(isQuestion(sentence) ? ['asks' as const] : []),
    ...(complains(sentence) ? ['complains' as const] : []),
  ];
}

const shorten = (text: string): string =>
  text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH - 1).trimEnd()}…` : text;

/** In the order of the text; one sentence may tell of several events. */
export const readUserContext = (rows: readonly string[], isProse: readonly boolean[]): UserStatement[] =>
  listSentences(rows, isProse).flatMap((sentence) => {
    const versions = readVersions(sentence);
    const host = readHost(sentence);
    return listEvents(sentence).map((event) => ({
      event,
      quote: shorten(sentence),
      ...(versions && (event === 'upgraded' || event === 'downgraded') && { versions }),
      ...(host !== undefined && { host }),
    }));
  });
