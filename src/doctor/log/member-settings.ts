/** Tells etcd's own settings from those of a client. */

import { MAX_BYTES } from '../../base/limits.ts';
import { splitShellWords } from '../../base/shell-words.ts';
import { ETCD_PROGRAM, runsEtcd } from '../../etcd/launch-config.ts';
import { listContainers } from '../client/read/containers.ts';
import { readClientConfigs } from '../client/read/index.ts';
import { createSource } from '../client/read/source.ts';
import { getChild, getText, type YamlNode } from '../client/read/yaml.ts';
import { readPastedMembers } from './pasted-settings.ts';

/**
 * Flags that only etcd has. cert-file and key-file are missing, because clients such as Calico read those variables
 * too.
 */
const OWN_FLAG = /^(?:data-dir|trusted-ca-file|client-cert-auth|auto-tls|(?:initial|listen|advertise|peer)-.+)$/;

/** A unit or a command that has etcd's settings in another file. */
const STARTS_ETCD = /^\s*ExecStart=(?:\S{0,200}\/)?etcd(?:\s+[-$\\]|\s*$)|(?:^|[\s/])etcd +--?config-file[= ]/m;

/**
 * Whether a text is etcd's command line, unit, variables, YAML, Compose file or static pod manifest. A text that also
 * configures a client is the client's.
 * @param text untrusted
 * @param fileName the text is the content of this file
 */
export function isMemberSettings(text: string, fileName?: string): boolean {
  if (text.length > MAX_BYTES.clientConfig) return false;
  const source = createSource(text, { fileName });
  const containers = listContainers(source).map(({ node }) => node);
  if (containers.length > 0) {
    // A client in etcd's own container is its health check.
    const members = containers.filter(isEtcdContainer);
    const textWithoutMembers = members.reduce(blankOut, source.text);
    return members.length > 0 && readClientConfigs(textWithoutMembers, { fileName }).length === 0;
  }
  // The program "other" does not count: the reader takes any URL, even etcd's own, for an unknown client's.
  if (readClientConfigs(text, { fileName }).some(({ program }) => program.id !== 'other')) return false;
  return STARTS_ETCD.test(text) || hasOwnFlags(text);
}

function hasOwnFlags(text: string): boolean {
  return readPastedMembers(text.split(/\r?\n/), undefined).some(({ settings, hiddenSettings = [] }) =>
    [...settings.map(({ flag }) => flag), ...hiddenSettings].some((flag) => OWN_FLAG.test(flag)),
  );
}

/**
 * Whether the container runs the etcd server. The image alone does not show that, because it also serves to run
 * etcdctl.
 */
function isEtcdContainer(node: YamlNode): boolean {
  const image = getText(node, 'image') ?? '';
  const words = ['entrypoint', 'command', 'args']
    .flatMap((key) => getChild(node, key)?.values ?? [])
    .flatMap(({ text }) => splitShellWords(text, () => undefined));
  const [first] = words;
  // The image's own entry point runs, so its name decides. A variable in it, such as the tag, is replaced by "x".
  if (first === undefined || first.startsWith('-')) return ETCD_PROGRAM.test(image.replace(/\$\{[^}]*\}/g, 'x'));
  return !first.endsWith('etcdctl') && runsEtcd(words, image);
}

/** Replaces a container's text with spaces, so that the other containers keep their positions. */
function blankOut(text: string, { children }: YamlNode): string {
  const [start, end] = [children[0]?.start ?? 0, children.at(-1)?.end ?? 0];
  return text.slice(0, start) + text.slice(start, end).replace(/[^\n]/g, ' ') + text.slice(end);
}
