/** Reads how the service script would start etcd. */

import { splitShellWords } from '../../base/shell-words.ts';
import { parseServiceScript } from '../../hosts/discovery/openrc.ts';
import type { HostTexts, Launch, RuntimeHost } from '../types.ts';

/** With revoked certificates, our script lists its flags in a here-document, which the general parser does not read. */
const FLAG_LIST = /^command_args=\$\(sed .*<<'FLAGS'\n(?<flags>[\s\S]*?)^FLAGS\n\)/m;

export function readLaunch({ layout }: RuntimeHost, { read }: HostTexts): Launch {
  const { unitFile = '', serviceName: name = '', openrc } = layout;
  const script = read(unitFile)?.text ?? '';
  const list = FLAG_LIST.exec(script);
  // The other lines keep their numbers.
  const text = script.replace(FLAG_LIST, (whole) => whole.replace(/[^\n]/g, ''));
  const texts = [read(openrc?.settingsFile ?? '') ?? [], { path: unitFile, text }].flat();
  const launch = parseServiceScript({ name, texts });
  const firstLine = script.slice(0, list?.index).split('\n').length + 1;
  const flags = (list?.groups?.flags ?? '').split('\n').flatMap((line, index) =>
    splitShellWords(line, () => undefined).map((word, position) => ({
      value: position === 0 ? `--${word}` : word,
      from: `${unitFile}:${firstLine + index}`,
    })),
  );
  launch?.command.splice(1, 0, ...flags);
  // Nothing else can set etcd's flags in our own script.
  if (launch && list) delete launch.isIncomplete;
  return { launch, files: [unitFile, openrc?.settingsFile ?? []].flat() };
}
