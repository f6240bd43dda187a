/** Tells read-only commands from others. An unknown command counts as a change. */

/** At the beginning of a command, after sudo and variables. With other arguments some of these programs change something. */
const LOOKS = [
  /^(?:journalctl(?! .*--(?:vacuum|rotate|flush))|dmesg(?! .*(?:-[a-zA-Z]*[cC]|--(?:read-)?clear)))\b/,
  /^systemctl (?:status|show|cat|list-[a-z-]+|is-[a-z]+|--failed)\b/,
  /^(?:rc-service \S+ status|rc-status|supervisorctl (?:status|tail)|snap (?:logs|services)|k0s (?:status|etcd member-list))\b/,
  /^(?:crictl|docker|podman|nerdctl|docker compose|(?:kubectl|oc|talosctl)(?: -n \S+| --kubeconfig=\S+)*) (?:ps|logs|inspect|images|get|describe|version|events|port|time|services?|(?:network|volume) (?:ls|inspect)|etcd (?:members|status|alarm list))(?: |$)/,
  /^(?:date(?: -u)?|mount|env|timedatectl(?: timesync-status| status)?|ip (?:link|route|-brief address)|ipconfig|sort(?: -[nru]+)?|uniq(?: -c)?|base64)$/,
  /^openssl (?:x509|verify|s_client|crl|crl2pkcs7|pkcs7|pkey|sha256)\b(?!.* -out )/,
  /^etcdctl (?:--(?:user(?:name)?|endpoints|cacert|cert|key) \S+ |--\S+ )*(?:endpoint|get|watch|cluster-health|(?:member|alarm|user|role) list|(?:user|role) get|auth status|version)\b/,
  /^(?:etcdutl (?:snapshot status|version)|go version|helm list|juju status|apt-cache|kubeadm (?:certs check-expiration|config images list))\b/,
  /^etcd-wizard (?:doctor(?!.* --(?:fix|bundle))|health|plan)\b/,
  /^[\w-]+ --(?:version|help)$/,
  /^(?:firewall-cmd --list|ufw status|nft list|iptables (?:-t \w+ )?-S|aws ec2 describe-|ansible-inventory|pd-ctl -u \S+ (?:health|member)$|w32tm \/query|Get-|Resolve-)/,
  /^curl(?!.* (?:-[a-zA-Z]*[XdoOTF]|--(?:data|request|output|upload))) /,
  /^find(?!.* -(?:delete|exec (?!openssl x509 ))) /,
  /^(?:ls|namei|stat|df|du|free|uname|getent|getconf|dig|ss|netstat|lsof|lsblk|findmnt|findstr|fuser -v|nc -[vz]+|ping|ps|pgrep|pidof|grep|head|tail|cat|cut|wc|awk|echo|printf|file|type|command -v|brew --prefix|sha256sum|ausearch|top|iotop|iostat|vmstat|systemd-analyze verify|Select-Object)(?: |$)/,
];

/** What runs the rest of the line as another user, on another host or in a container. */
const WRAPPER =
  /^(?:sudo (?:-iu \S+ )?|(?:env )?[A-Z_]+=\S* |ssh (?:-t )?\S+ |kubectl (?:-n \S+ )?exec .*? -- |oc -n \S+ rsh -c \S+ \S+ |(?:docker|podman|crictl) exec \S+ )+/;

const SUBSTITUTION = /\$\(([^()]*)\)/g;

/** Also in its parts: behind a pipe, and within $(…). */
export function looksOnly(command: string): boolean {
  const remote = /^ssh (?:-t )?(?:-[iJp] \S+ )*\S+ (["'])(.*)\1$/.exec(command)?.[2];
  const plain = (remote ?? command).replace(/ ?\d?(?:<|>) ?\/dev\/null|2>&1|'[^']*'|\\;/g, '');
  const inner = [...plain.matchAll(SUBSTITUTION)].map(([, each = '']) => each);
  const all = [plain.replace(SUBSTITUTION, '_'), ...inner].join(';').replace(/"(?:[^"$`]|\$(?!\())*"/g, '_');
  return (
    !/[<>`(]/.test(all) &&
    all.split(/[|;&\n]/).every((part) => {
      const bare = part.trim().replace(WRAPPER, '');
      return bare === '' || LOOKS.some((look) => look.test(bare));
    })
  );
}

export interface CommandRun {
  isReadOnly: boolean;
  /** The machine to run them on. */
  place: string | undefined;
  commands: string[];
}

/** Keeps the order, since a check between two changes is part of the procedure. A comment goes with the next command. */
export function groupByEffect(
  commands: readonly string[],
  locate?: (command: string) => string | undefined,
): CommandRun[] {
  const runs: CommandRun[] = [];
  for (const [index, command] of commands.entries()) {
    const meant = commands.slice(index).find((each) => !each.startsWith('#'));
    const isReadOnly = meant !== undefined && looksOnly(meant);
    const place = locate?.(meant ?? command);
    const last = runs.at(-1);
    if (last?.isReadOnly === isReadOnly && last.place === place) last.commands.push(command);
    else runs.push({ isReadOnly, place, commands: [command] });
  }
  return runs;
}
