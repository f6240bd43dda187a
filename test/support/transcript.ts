/** Makes the output of commands comparable between runs. */
import { userInfo } from 'node:os';
import type { Result } from '../setup/process.ts';

/** @returns the command line, its output and its exit code as one text */
export function formatTranscript(args: readonly string[], { code, stdout, stderr }: Result, home: string): string {
  const parts = Object.entries({ stdout, stderr: sortByHost(stderr) }).flatMap(([name, text]) =>
    text === '' ? [] : [`--- ${name}`, text],
  );
  const whole = [`$ ${args.join(' ')}`, ...parts, `--- exit ${code}`].join('\n');
  const named = nameValues(whole.replaceAll(home, '~'))
    .replaceAll(/(127(?:\.\d+){3}(?::| port ))\d{4,5}\b/g, '$1PORT')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
    .replaceAll(/\b\d\d:\d\d(?= UTC)/g, 'TIME')
    .replaceAll(/(?<="token":"[\w-]+-)[\da-f]{8}/g, 'RANDOM')
    .replaceAll(/(?<="(?:at|elapsedMs|latencyMs)": ?)[\d.]+/g, '0');
  // Tables are as wide as their widest value.
  const latencies = / *\b\d+\.\d ms\b */g;
  return latencies.test(named) ? named.replaceAll(latencies, ' LATENCY ').replaceAll(/ {2,}/g, '  ') : named;
}

/** Who runs the tests logs in to hosts as that user. */
const USER_NAME = `(?:root|${userInfo().username})`;
const USER = new RegExp(`\\b${USER_NAME}(?=@)|(?<=\\) denied the login for )${USER_NAME}(?=\\.)`, 'g');

/** @returns the text with names for what differs from run to run */
export const nameValues = (text: string): string =>
  text
    .replaceAll(USER, 'USER')
    .replaceAll(/\d+\.\d s\b/g, 'SECONDS')
    .replaceAll(/SHA256:[\w+/]{43}/g, 'SHA256:FINGERPRINT')
    .replaceAll(/\d{8}T\d{6}Z/g, 'TIME')
    .replaceAll(/\d{4}-\d\d-\d\d/g, 'DATE');

/** What is before a host's name, and the rest. */
export const HOST_MESSAGES = /^(✓ (?:connected )?|Reading |)(.*)/;

/** Hosts answer in any order: messages of the same kind, each with its indented lines, are put into that of their names. */
export function sortByHost(text: string, kinds = HOST_MESSAGES): string {
  const kindOf = (message: string) => {
    const [, kind, rest = ''] = kinds.exec(message) ?? [];
    const [, colon] = /^(?:pi\d|127(?:\.\d+){3})(: |)/.exec(rest) ?? [];
    return colon === undefined ? undefined : `${kind}|${colon}`;
  };
  const messages = text.split(/\n(?! )/);
  const nameOf = (message: string) => /pi\d|127(?:\.\d+){3}/.exec(message)?.[0] ?? '';
  for (let from = 0, to = 0; from < messages.length; from = to) {
    const kind = kindOf(messages[from] ?? '');
    while (to < messages.length && kindOf(messages[to] ?? '') === kind) to += 1;
    const alike = messages.slice(from, to);
    if (kind !== undefined)
      messages.splice(
        from,
        alike.length,
        ...alike.sort((a, b) => nameOf(a).localeCompare(nameOf(b)) || a.localeCompare(b)),
      );
  }
  return messages.join('\n');
}
