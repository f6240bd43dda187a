/** Tells read-only commands from others. An unknown command counts as a change. */

/**
 * Read-only commands, matched after sudo and variables are removed. Lookaheads exclude the arguments with which a
 * program changes something.
 */
const READ_ONLY_COMMANDS = [
  // Logs and service managers.
  /^(?:journalctl(?! .*--(?:vacuum|rotate|flush))|dmesg(?! .*(?:-[a-zA-Z]*[cC]|--(?:read-)?clear)))\b/,
  /^systemctl (?:status|show|cat|list-[a-z-]+|is-[a-z]+|--failed)\b/,
  /^(?:rc-service \S+ status|rc-status|supervisorctl (?:status|tail)|snap (?:logs|services)|k0s (?:status|etcd member-list))\b/,
  // Containers and Kubernetes.
  /^(?:crictl|docker|podman|nerdctl|docker compose|(?:kubectl|oc|talosctl)(?: -n \S+| --kubeconfig=\S+)*) (?:ps|logs|inspect|images|get|describe|version|events|port|time|services?|(?:network|volume) (?:ls|inspect)|etcd (?:members|status|alarm list))(?: |$)/,
  // Programs that are read-only in exactly these forms.
  /^(?:date(?: -u)?|mount|env|timedatectl(?: timesync-status| status)?|ip (?:link|route|-brief address)|ipconfig|sort(?: -[nru]+)?|uniq(?: -c)?|base64)$/,
  // Certificates, etcd and other cluster tools.
  /^openssl (?:x509|verify|s_client|crl|crl2pkcs7|pkcs7|pkey|sha256)\b(?!.* -out )/,
  /^etcdctl (?:--(?:user(?:name)?|endpoints|cacert|cert|key) \S+ |--\S+ )*(?:endpoint|get|watch|cluster-health|(?:member|alarm|user|role) list|(?:user|role) get|auth status|version)\b/,
  /^(?:etcdutl (?:snapshot status|version)|go version|helm list|juju status|apt-cache|kubeadm (?:certs check-expiration|config images list))\b/,
  /^etcd-wizard (?:doctor(?!.* --(?:fix|bundle))|health|plan)\b/,
  /^[\w-]+ --(?:version|help)$/,
  // Firewalls, clouds and Windows.
  /^(?:firewall-cmd --list|ufw status|nft list|iptables (?:-t \w+ )?-S|aws ec2 describe-|ansible-inventory|pd-ctl -u \S+ (?:health|member)$|w32tm \/query|Get-|Resolve-)/,
  // General tools.
  /^curl(?!.* (?:-[a-zA-Z]*[XdoOTF]|--(?:data|request|output|upload))) /,
  /^find(?!.* -(?:delete|exec (?!openssl x509 ))) /,
  /^(?:ls|namei|stat|df|du|free|uname|getent|getconf|dig|ss|netstat|lsof|lsblk|findmnt|findstr|fuser -v|nc -[vz]+|ping|ps|pgrep|pidof|grep|head|tail|cat|cut|wc|awk|echo|printf|file|type|command -v|brew --prefix|sha256sum|ausearch|top|iotop|iostat|vmstat|systemd-analyze verify|Select-Object)(?: |$)/,
];

/** What runs the rest of the line as another user, on another host or in a container. */
const WRAPPER =
  /^(?:sudo (?:-iu \S+ )?|(?:env )?[A-Z_]+=\S* |ssh (?:-t )?\S+ |kubectl (?:-n \S+ )?exec .*? -- |oc -n \S+ rsh -c \S+ \S+ |(?:docker|podman|crictl) exec \S+ )+/;

const SUBSTITUTION = /\$\(([^()]*)\)/g;

/** Whether all parts of a command are read-only, including those behind a pipe and within $(…). */
export function isReadOnlyCommand(command: string): boolean {
  const remoteCommand = /^ssh (?:-t )?(?:-[iJp] \S+ )*\S+ (["'])(.*)\1$/.exec(command)?.[2];
  // Drops what cannot change anything: harmless redirections, single-quoted text and find's "\;".
  const simplified = (remoteCommand ?? command).replace(/ ?\d?(?:<|>) ?\/dev\/null|2>&1|'[^']*'|\\;/g, '');
  const substitutedCommands = [...simplified.matchAll(SUBSTITUTION)].map(([, each = '']) => each);
  // Substitutions become commands of their own, and quoted texts a plain word. Any redirection or substitution that is
  // left counts as a change.
  const allCommands = [simplified.replace(SUBSTITUTION, '_'), ...substitutedCommands]
    .join(';')
    .replace(/"(?:[^"$`]|\$(?!\())*"/g, '_');
  return (
    !/[<>`(]/.test(allCommands) &&
    allCommands.split(/[|;&\n]/).every((part) => {
      const bare = part.trim().replace(WRAPPER, '');
      return bare === '' || READ_ONLY_COMMANDS.some((pattern) => pattern.test(bare));
    })
  );
}

/** Consecutive commands that are all read-only or all changes, and run on the same machine. */
export interface CommandRun {
  isReadOnly: boolean;
  /** The machine to run them on. */
  place: string | undefined;
  commands: string[];
}

/**
 * Groups consecutive commands by effect and machine. The order is kept, since a check between two changes is part of the procedure. A comment goes with
 * the next command.
 */
export function groupByEffect(
  commands: readonly string[],
  locate?: (command: string) => string | undefined,
): CommandRun[] {
  const runs: CommandRun[] = [];
  for (const [index, command] of commands.entries()) {
    const actualCommand = commands.slice(index).find((each) => !each.startsWith('#'));
    const isReadOnly = actualCommand !== undefined && isReadOnlyCommand(actualCommand);
    const place = locate?.(actualCommand ?? command);
    const last = runs.at(-1);
    if (last?.isReadOnly === isReadOnly && last.place === place) last.commands.push(command);
    else runs.push({ isReadOnly, place, commands: [command] });
  }
  return runs;
}
