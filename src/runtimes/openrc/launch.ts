/** Reads how the service script would start etcd. */

import { parseServiceScript } from '../../hosts/discovery/openrc.ts';
import type { HostTexts, Launch, RuntimeHost } from '../types.ts';

export function readLaunch({ layout }: RuntimeHost, { read }: HostTexts): Launch {
  const { unitFile = '', serviceName: name = '', openrc } = layout;
  // The settings file is optional, and OpenRC reads it before the script.
  const texts = [read(openrc?.settingsFile ?? '') ?? [], { path: unitFile, text: read(unitFile)?.text ?? '' }].flat();
  const launch = parseServiceScript({ name, texts });
  return { launch, files: [unitFile, openrc?.settingsFile ?? []].flat() };
}
