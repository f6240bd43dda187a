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

const HOST = /^(?:pi\d|127(?:\.\d+){3})/;

/** What precedes the host's name in the messages of each phase. The first match counts. */
const PHASES = [
  // Only the wider padding distinguishes a failed host from a failed step.
  /^(?:✓ connected|✓ checked|✗ failed {3}) +/,
  /^(?:✓ done|✗ failed|· skipped|… waiting) +/,
  /^Reading /,
  /^✓ /,
];
/** For messages that begin with the host's name. */
const NO_PREFIX = /^/;

/** @returns the phase and the host of a message; no phase if it is not about a host */
function classify(message: string): { phase?: RegExp; host: string } {
  const phase = PHASES.find((each) => each.test(message)) ?? NO_PREFIX;
  const host = HOST.exec(message.replace(phase, ''))?.[0];
  return host === undefined ? { host: '' } : { phase, host };
}

/**
 * Hosts go through a phase at the same time, and some steps of one host overlap, so messages arrive in any order.
 * Sorts the messages of each phase by host, then by text. Each message keeps its indented lines.
 */
export function sortByHost(text: string): string {
  const groups: { phase?: RegExp; host: string; message: string }[][] = [];
  for (const message of text.split(/\n(?! )/)) {
    const entry = { ...classify(message), message };
    const group = groups.at(-1);
    if (entry.phase !== undefined && group?.[0]?.phase === entry.phase) group.push(entry);
    else groups.push([entry]);
  }
  return groups
    .flatMap((group) => group.sort((a, b) => a.host.localeCompare(b.host) || a.message.localeCompare(b.message)))
    .map(({ message }) => message)
    .join('\n');
}
