/**
 * The etcdctl settings that `handoff etcdctl` writes. The reader follows neither conditions nor functions, so they are evaluated
 * here, for one account. Line numbers stay the same. Hosts keep the script of the release that wrote it, so match those forms too.
 */

import { quoteAll } from '../../../base/quote.ts';
import { splitShellWords } from '../../../base/shell-words.ts';
import { FILE_ROLES } from '../../client/evidence.ts';
import { isPermitted } from '../../client/failure.ts';
import type { ClientConfig } from '../../client/types.ts';
import { findScriptUser } from './context.ts';
import type { ClientHost } from './host.ts';

/** It only chooses the output format. */
const TABLES =
  /^etcdctl\(\) \{\n {2}case .*\n.* set -- --write-out=table "\$@" ;;\n {2}esac\n {2}command etcdctl "\$@"\n\}$/m;
const EXPORTS = String.raw`(?:  export .*\n){1,9}`;
const BRANCHES = new RegExp(
  [
    String.raw`^etcd_wizard_own="(?<folder>/etc/etcd-wizard/(?<cluster>[a-z\d-]+))/\$\(id -un\)"\n`,
    String.raw`if \[ -r "\$etcd_wizard_own/(?<ownKey>[\w.-]+)" \]; then\n(?<own>${EXPORTS})`,
    String.raw`elif \[ -r (?<hostKey>.+) \]; then\n(?<ofHost>${EXPORTS})`,
    String.raw`else\n  etcd_wizard_own=\nfi\n`,
    String.raw`if \[ -n "\$etcd_wizard_own" \]; then\n(?<common>${EXPORTS})fi\nunset etcd_wizard_own\n`,
  ].join(''),
  'm',
);

const blank = (lines: string): string => lines.replace(/[^\n]/g, '');

export interface LoginScript {
  text: string;
  /** Installs the files that it names. Absent for any other text. */
  installCommand?: string;
}

/** @param given the client's file, which is or sources this text */
export async function resolveLoginScript(
  host: ClientHost,
  raw: string,
  given: string | undefined,
): Promise<LoginScript> {
  const text = raw.replace(TABLES, blank);
  const match = BRANCHES.exec(text);
  if (match?.groups === undefined) return { text };
  const { folder, cluster = '', ownKey, own = '', hostKey = '', ofHost = '', common = '' } = match.groups;
  const name = await findScriptUser(host, given);
  if (!/^[\w.@-]+$/.test(name)) return { text };
  const account = { name, basis: 'named', ids: name === 'root' ? undefined : await host.findIds(name) } as const;
  const keys = await host.readFiles(
    [`${folder}/${name}/${ownKey}`, splitShellWords(hostKey, () => undefined).join(' ')],
    account,
  );
  const [hasOwn, hasHosts] = keys.map((key) => key.exists && key.unreadable === undefined && isPermitted(key));
  // Without either key the script sets nothing, and the files that are meant for the account are the ones to report.
  const usesOwn = hasOwn || (!hasHosts && name !== 'root');
  const files = usesOwn ? `${own}\n${blank(ofHost)}` : `${blank(own)}\n${ofHost}`;
  const resolved = `etcd_wizard_own=${folder}/${name}\n\n${files}\n\n\n\n${common}\n\n`;
  const words = usesOwn ? ['handoff', 'etcdctl', cluster, '--install', '--user', name] : ['doctor', cluster, '--fix'];
  return { text: text.replace(BRANCHES, () => resolved), installCommand: quoteAll(['etcd-wizard', ...words]) };
}

/** The script serves every account and is replaced by the wizard, so a repair must not edit it. @param scripts by path */
export function markInstalledFiles(
  config: ClientConfig,
  scripts: ReadonlyMap<string | undefined, LoginScript>,
  given: string | undefined,
): ClientConfig {
  const marked = { ...config };
  for (const role of FILE_ROLES) {
    const file = config[role];
    const installCommand = file && scripts.get(file.file ?? given)?.installCommand;
    if (file && installCommand) marked[role] = { ...file, installCommand };
  }
  return marked;
}
