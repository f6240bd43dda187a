/** Splits a pasted text at its prompts into commands and what they printed. */

import type { LogLine, Program } from '../evidence.ts';
import type { PrintedOutput } from './types.ts';

/** Programs whose output is read, or that print logs. Without a mark of a prompt only these begin a command. */
const TOOL =
  /^(?:sudo (?:-u \S+ )?|[A-Z_]+=\S+ )*(?:etcd(?:ctl|utl) .*[a-z]|openssl (?:x509|verify|s_client|req|crl)\b|(?:ls|ss|netstat|df|stat|lsof|namei) -|(?:ls|cat|stat|df|nslookup|host|dig|ping|head|tail|grep) \S*[/.]\S|getent \w|journalctl\b|systemctl (?:status|cat|show)\b|rc-service \S+ status|ip (?:-\S+ )*a(?:ddr(?:ess)?)?\b|(?:kubectl|docker|podman|crictl|nerdctl|k3s|kubeadm|ssh|curl|snap|talosctl) \S|date(?: -u)?$|hostname\b)/;

/** "host:~$ command" and "host:/path# command": nothing else has a folder between a colon and a mark. */
const HOST_PROMPT = /^(?<host>[\w-]{1,63})(?:\.[\w.-]{1,190})?:(?:~|\/)[^\s#$:]{0,200} ?[#$] ?(?<command>\S.*|)$/;
/** user@host:~$, [user@host ~]#, host:~ user$ and "user@host ~ %"; the command may be missing. */
const NAMED_PROMPT =
  /^(?:\([^)]{1,40}\) )?(?:\[?[\w.+-]{1,32}@(?<host>[\w-]{1,63})[\w.-]{0,190}(?:[ :][^#$%>❯]{0,200})?\]? ?|(?<mac>[\w-]{1,63}):\S{1,100} [\w.-]{1,32})[#$%>❯](?: +(?<command>\S.*)|\s*)$/;
/** A mark alone, a container's "/ #", "bash-5.1#", "PS C:\>" */
const PLAIN_PROMPT =
  /^(?:(?:ba)?sh-[\d.]+|\/\S{0,60} ?|PS [A-Z]:\S{0,200}|[A-Z]:\\\S{0,200}|[➜❯] +\S{1,60})?[#$%>❯➜]? *(?<command>\S.*)$/;
/** Neither comments nor quotations begin with it. */
const DOLLAR = /^(?:\/\S{0,60} |(?:ba)?sh-[\d.]+)?\$ +(?<command>\S.*)$/;

const SSH = /^ssh (?:-[pilJFo] ?\S+ |-\w+ )*(?:[\w.-]+@)?(?<host>[\w.-]+) +["']?(?<command>.+?)["']?$/;
const BEFORE = /^(?:sudo (?:-[ugh] \S+ |-\S+ )*|time |[A-Z_]{3,40}=\S* )+/;

interface Typed {
  command: string;
  host?: string;
  folder?: string;
}

/** A whole path before the mark of a prompt. */
const FOLDER = /^(?:\S{1,100}[:@])?(?<folder>\/[^\s#$%>:]*) ?[#$%>]/;

export function readPrompt(row: string): Typed | undefined {
  const named = (NAMED_PROMPT.exec(row) ?? HOST_PROMPT.exec(row))?.groups;
  if (named !== undefined) {
    const host = named.host ?? named.mac;
    return { command: named.command ?? '', ...(host !== undefined && { host }), ...findFolder(row) };
  }
  const dollar = DOLLAR.exec(row)?.groups?.command;
  if (dollar !== undefined) return { command: dollar, ...findFolder(row) };
  const plain = PLAIN_PROMPT.exec(row)?.groups?.command ?? '';
  return TOOL.test(plain) ? { command: plain, ...findFolder(row) } : undefined;
}

function findFolder(row: string): Pick<Typed, 'folder'> {
  const folder = FOLDER.exec(row)?.groups?.folder;
  return folder === undefined ? {} : { folder };
}

/** What "ssh HOST" runs is printed by that host. */
function unwrapCommand({ command, host, folder }: Typed): Typed {
  const plain = command.replace(BEFORE, '');
  const remote = SSH.exec(plain)?.groups;
  return remote?.host === undefined || remote.command === undefined
    ? { command: plain, ...(host !== undefined && { host }), ...(folder !== undefined && { folder }) }
    : { command: remote.command.replace(BEFORE, ''), host: remote.host };
}

export function splitOutputs(rows: readonly string[]): PrintedOutput[] {
  const found: (PrintedOutput & { rows: string[] })[] = [];
  let host: string | undefined;
  rows.forEach((row, index) => {
    const typed = readPrompt(row);
    const last = found.at(-1);
    if (typed === undefined && last !== undefined) {
      last.rows.push(row);
      last.end = index + 1;
      return;
    }
    // A prompt without a name is that of the shell before.
    host = typed?.host ?? host;
    const next = unwrapCommand({ command: '', ...typed, ...(host !== undefined && { host }) });
    found.push({ ...next, rows: typed === undefined ? [row] : [], end: index + 1 });
  });
  return found;
}

/** Commands that show what etcd on the same host has logged, or that start it. */
const LOGS_HERE =
  /^(?:journalctl|(?:docker|podman|nerdctl|crictl)(?:[ -]compose)? .*logs|(?:cat|tail|less|more|head|grep|zgrep|zcat) |systemctl status|(?:\S*\/)?(?:etcd|k3s|k0s|rke2) |service |rc-service )/;
/** The kubelet names a pod after its node, a stateful set gives it a number. */
const POD = /^kubectl .*\blogs\b.* (?:pod\/)?(?:etcd-(?!\d+(?: |$))(?<node>[\w.-]+)|(?<pod>[\w.-]*etcd-\d+))(?: |$)/;
/** A client's output is about other hosts. */
const CLIENTS: readonly Program[] = ['etcdctl', 'curl', 'openssl'];

/** Its errors do not name the endpoint. */
const ASKED = /^curl .*?(?<target>https?:\/\/[^\s"'/]+)/;

/** Tells from the prompts of a text which host printed a log line that does not name it, and what a client had asked. */
export function findPlace(
  { program, raw, target }: LogLine,
  row: number,
  outputs: readonly PrintedOutput[],
): Pick<LogLine, 'host' | 'isLogged' | 'target'> {
  const output = outputs.find(({ rows, end }) => row <= end && row > end - rows.length);
  // "Error: " alone is not a sign of etcdctl where a log is shown.
  const isClient = CLIENTS.includes(program) && !raw.startsWith('Error: ');
  if (output === undefined) return {};
  if (isClient) {
    const asked = program === 'curl' && target === undefined ? ASKED.exec(output.command)?.groups?.target : undefined;
    return asked === undefined ? {} : { target: asked };
  }
  const named = POD.exec(output.command)?.groups;
  if (named === undefined && !LOGS_HERE.test(output.command)) return {};
  const host = named === undefined ? output.host : (named.node ?? named.pod);
  return { ...(host !== undefined && { host }), isLogged: true };
}
