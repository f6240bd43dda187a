/** Renders etcdctl's settings for `handoff etcdctl`: as variables for a shell, as a script for /etc/profile.d, or as flags. */

import { t } from '../../../base/language.ts';
import { quote, quoteAll } from '../../../base/quote.ts';
import { isPowerShell, quoteForPowerShell } from '../../../base/system.ts';
import { formatEtcdctlCommand } from '../../../etcd/etcdctl-command.ts';
import { compareVersions } from '../../../etcd/versions.ts';
import type { ClientFiles, HandoffInput, Rendered } from '../../../profile/handoffs.ts';
import { getLayout } from '../../../runtimes/index.ts';

export function renderEtcdctl(input: HandoffInput<'etcdctl'>): Rendered {
  const { profile, profileArg, format, files } = input;
  if (format === 'flags')
    return {
      content: renderEtcdctlCommand(input, files),
      notes: [t`etcdctl refuses these flags in a shell where it is already set up. There, run it without them.`],
    };
  if (format === 'env')
    return {
      content: renderEtcdctlEnvironment(input, files),
      notes: [t`For this shell:`, `  eval "$(etcd-wizard handoff etcdctl ${profileArg})"`],
    };
  if (format === 'powershell')
    return {
      content: renderPowerShell(input, files),
      notes: [t`For this window:`, `  etcd-wizard handoff etcdctl ${profileArg} | Out-String | Invoke-Expression`],
    };
  // The remaining format is the login script. All members keep their client files at the same paths.
  const { certificates, trust } = getLayout(profile, profile.hosts[0] ?? { name: '' });
  return {
    content: renderProfileScript(profile.name, input, { ca: trust.client, ...certificates.client }).trimEnd(),
    notes: [
      t`Save as /etc/profile.d/etcdctl.sh on the members. To have the wizard install it, with a bundle for a user:`,
      `  etcd-wizard handoff etcdctl ${profileArg} --install --user pi`,
    ],
  };
}

type EtcdctlInput = Pick<HandoffInput, 'endpoints' | 'version'>;

/**
 * The folders of a user's client files on a host, the outermost first. They belong to root and are not in the user's home: a
 * user could redirect root's writes with a link, and root may be unable to write to a home on NFS.
 */
export const bundleFolders = (cluster: string, user: string): [string, string, string] => {
  const root = '/etc/etcd-wizard';
  return [root, `${root}/${cluster}`, `${root}/${cluster}/${user}`];
};
/** The names of a user's client files, in the innermost of the `bundleFolders`. */
export const BUNDLE = { ca: 'ca.pem', cert: 'client.pem', key: 'client-key.pem' } as const;
/** Read by every login shell, of dash and busybox too. */
export const PROFILE_SCRIPT = '/etc/profile.d/etcdctl.sh';
const WRITTEN_BY = 'Written by etcd-wizard';

/** Whether etcd-wizard wrote the script. Only then may it be replaced without asking. */
export const isOurScript = (text: string): boolean => text.includes(WRITTEN_BY);

/**
 * etcdctl 3.3 speaks version 2 of the API by default and needs ETCDCTL_API. 3.4 and later speak version 3; etcdctl 3.6 prints a
 * warning about the variable at every call.
 */
function listApiLines(version: string | undefined): string[] {
  return version !== undefined && compareVersions(version, '3.6.0') >= 0 ? [] : ['export ETCDCTL_API=3'];
}

function renderPowerShell({ endpoints, version }: EtcdctlInput, files: ClientFiles): string {
  const needsApiVariable = listApiLines(version).length > 0;
  const variables = {
    ...(needsApiVariable && { API: '3' }),
    ENDPOINTS: endpoints.join(','),
    CACERT: files.ca,
    CERT: files.cert,
    KEY: files.key,
  };
  return Object.entries(variables)
    .map(([name, value]) => `$env:ETCDCTL_${name} = ${quoteForPowerShell(value)}`)
    .join('\n');
}

/**
 * A shell function that prints tables only for the commands that support them. With ETCDCTL_WRITE_OUT=table, `get` and `put`
 * would fail (etcdctl's printer.go: "table not supported as output format").
 */
const TABLE_FUNCTION = `# Tables where etcdctl has them; "etcdctl … -w simple" is as it was.
etcdctl() {
  case "\${1-} \${2-}" in
    'member list' | 'endpoint health' | 'endpoint status' | 'endpoint hashkv') set -- --write-out=table "$@" ;;
  esac
  command etcdctl "$@"
}`;

/** Lines for a POSIX shell, for `eval` or a file that is sourced. */
export function renderEtcdctlEnvironment({ endpoints, version }: EtcdctlInput, files: ClientFiles): string {
  return [
    ...listApiLines(version),
    `export ETCDCTL_ENDPOINTS=${quote(endpoints.join(','))}`,
    `export ETCDCTL_CACERT=${quote(files.ca)}`,
    `export ETCDCTL_CERT=${quote(files.cert)}`,
    `export ETCDCTL_KEY=${quote(files.key)}`,
    TABLE_FUNCTION,
  ].join('\n');
}

/** One command, to which etcdctl's arguments are appended. */
export function renderEtcdctlCommand({ endpoints }: EtcdctlInput, files: ClientFiles): string {
  const flags = ['--endpoints', endpoints.join(','), '--cacert', files.ca, '--cert', files.cert, '--key', files.key];
  return quoteAll(['etcdctl', ...flags]);
}

/** Tests a client's files on this computer. PowerShell cannot set variables for one command, so it gets flags. */
export function renderTestCommand(endpoints: readonly string[], files: ClientFiles): string {
  if (isPowerShell()) return `${renderEtcdctlCommand({ endpoints }, files)} endpoint health`;
  return formatEtcdctlCommand({ endpoints, files }, ['endpoint', 'health']);
}

/**
 * The login script for every user of a host. It uses the user's own client files if there are any, and else the host's own, which
 * only root can read. If neither is readable, it sets no variables, because endpoints without certificates would only mislead.
 * @param cluster its name, [a-z0-9-]
 * @param host paths of the host's own client certificate and key
 */
export function renderProfileScript(cluster: string, { endpoints, version }: EtcdctlInput, host: ClientFiles): string {
  // The shell fills in the user's name at each login.
  const [, , userFolder] = bundleFolders(cluster, '$(id -un)');
  const settings = [...listApiLines(version), `export ETCDCTL_ENDPOINTS=${quote(endpoints.join(','))}`];
  return `# etcdctl for the etcd cluster ${cluster}. ${WRITTEN_BY}, which replaces this file:
#   etcd-wizard handoff etcdctl ${cluster} --install
etcd_wizard_own="${userFolder}"
if [ -r "$etcd_wizard_own/${BUNDLE.key}" ]; then
  export ETCDCTL_CACERT="$etcd_wizard_own/${BUNDLE.ca}"
  export ETCDCTL_CERT="$etcd_wizard_own/${BUNDLE.cert}"
  export ETCDCTL_KEY="$etcd_wizard_own/${BUNDLE.key}"
elif [ -r ${quote(host.key)} ]; then
  export ETCDCTL_CACERT=${quote(host.ca)}
  export ETCDCTL_CERT=${quote(host.cert)}
  export ETCDCTL_KEY=${quote(host.key)}
else
  etcd_wizard_own=
fi
if [ -n "$etcd_wizard_own" ]; then
${settings.map((line) => `  ${line}`).join('\n')}
fi
unset etcd_wizard_own
${TABLE_FUNCTION}
`;
}
