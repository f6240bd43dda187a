/**
 * Parses commands that run etcd in a container, as in systemd units: `docker run -v … quay.io/coreos/etcd:v3.5.9 --name
 * a`.
 */

import type { SourcedValue } from '../../etcd/effective-settings.ts';
import {
  getEtcdArguments,
  type LaunchConfig,
  type Mount,
  normalizeMounts,
  runsEtcd,
  unwrapShell,
} from '../../etcd/launch-config.ts';

const CONTAINER_TOOL = /^(?:.*\/)?(docker|podman|nerdctl)$/;
/** Flags of `run` without a value (docker's and podman's reference). */
const BOOLEAN_FLAGS =
  /^(?:-[ditPqz]+|--(?:detach|interactive|tty|rm|init|privileged|read-only|replace|publish-all|quiet|no-healthcheck|oom-kill-disable|sig-proxy|disable-content-trust|http-proxy|no-hosts|no-hostname|rmi|rootfs|systemd|tls-verify|env-host|passwd))$/;

/**
 * @param variables environment of the tool, for `-e NAME` without a value
 * @returns the started container, with etcd's arguments if given; undefined for any other command
 */
export function parseContainerCommand(
  wrapped: readonly SourcedValue[],
  variables: LaunchConfig['environment'],
): LaunchConfig | undefined {
  const command = unwrapShell(wrapped);
  const toolIndex = command.findIndex(({ value }) => CONTAINER_TOOL.test(value));
  const tool = CONTAINER_TOOL.exec(command[toolIndex]?.value ?? '')?.[1];
  // At most two words, such as a wrapper and its option, may come before the tool.
  if (tool === undefined || toolIndex > 2) return undefined;
  // For commands that do not show etcd's arguments, such as `docker start NAME`. An empty name means that it is unknown.
  const withoutCommand = (name: string): LaunchConfig => ({
    command: [],
    environment: [],
    logFiles: [],
    container: { tool, name },
  });
  const verbIndex = command.findIndex(
    ({ value }, index) => index > toolIndex && /^(?:run|create|start|restart)$/.test(value),
  );
  if (verbIndex < 0) return withoutCommand('');
  const rest = command.slice(verbIndex + 1);
  if (/start$/.test(command[verbIndex]?.value ?? '')) {
    return withoutCommand(rest.findLast(({ value }) => !value.startsWith('-'))?.value ?? '');
  }
  const flags: (SourcedValue & { name: string })[] = [];
  let at = 0;
  for (; rest[at]?.value.startsWith('-'); at++) {
    const { value: word = '', from = '' } = rest[at] ?? {};
    // The value may be part of the word, as in --name=VALUE or -vVALUE. Otherwise it is the next word.
    const [, name = word, inline] = /^(--[^=]+(?==)|-[veupwhlm](?=.))=?([\s\S]*)$/.exec(word) ?? [];
    const value = inline ?? (BOOLEAN_FLAGS.test(word) ? '' : (rest[++at]?.value ?? ''));
    flags.push({ name, value, from });
  }
  const listFlags = (...names: string[]) => flags.filter(({ name }) => names.includes(name));
  const getLastValue = (...names: string[]) => listFlags(...names).at(-1)?.value ?? '';
  const image = rest[at];
  const imageArguments = rest.slice(at + 1);
  const entrypoint = listFlags('--entrypoint').at(-1);
  const words = [...(entrypoint ? [entrypoint] : []), ...imageArguments];
  // The word "entrypoint" only holds the place of the image's own program, which is unknown.
  const isEtcd =
    image !== undefined &&
    runsEtcd([entrypoint?.value ?? 'entrypoint', ...imageArguments.map(({ value }) => value)], image.value);
  return {
    container: { tool, name: getLastValue('--name') },
    command: isEtcd ? withEtcdProgram(words, image) : [],
    environment: listFlags('-e', '--env').flatMap(({ value, from }) => {
      const [name = '', ...parts] = value.split('=');
      const inherited = variables.findLast((each) => each.name === name);
      if (parts.length > 0) return [{ name, value: parts.join('='), from }];
      return inherited === undefined ? [] : [{ ...inherited }];
    }),
    user: getLastValue('-u', '--user') || 'root',
    workingDirectory: getLastValue('-w', '--workdir') || '/',
    logFiles: [],
    image: image?.value,
    mounts: normalizeMounts([
      ...listFlags('-v', '--volume').map(({ value }) => parseVolume(value)),
      ...listFlags('--mount').map(({ value }) => parseMount(value)),
    ]),
  };
}

/** If the words do not name etcd, it is the image's entry point. */
const withEtcdProgram = (words: SourcedValue[], image: SourcedValue): SourcedValue[] =>
  getEtcdArguments(words) ? words : [{ ...image, value: 'etcd' }, ...words];

/** `/on/host:/inside:ro`; a source without a leading slash is a named volume. */
function parseVolume(text: string): Mount {
  const [hostPath = '', containerPath = ''] = text.split(':');
  return { containerPath, hostPath };
}

/** `type=bind,source=/on/host,target=/inside` */
const parseMount = (text: string): Mount => ({
  hostPath: /(?:^|,)(?:source|src)=([^,]*)/.exec(text)?.[1] ?? '',
  containerPath: /(?:^|,)(?:target|destination|dst)=([^,]*)/.exec(text)?.[1] ?? '',
});
