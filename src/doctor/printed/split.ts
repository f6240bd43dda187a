/** Splits a pasted text at its prompts into commands and what they printed. */

import type { LogLine, Program } from '../evidence.ts';
import type { PrintedOutput } from './types.ts';

/**
 * Commands whose output the doctor reads. A row without a clear prompt counts as a command only if it starts with one
 * of these.
 */
const TOOL =
  /^(?:sudo (?:-u \S+ )?|[A-Z_]+=\S+ )*(?:etcd(?:ctl|utl) .*[a-z]|openssl (?:x509|verify|s_client|req|crl)\b|(?:ls|ss|netstat|df|stat|lsof|namei) -|(?:ls|cat|stat|df|nslookup|host|dig|ping|head|tail|grep) \S*[/.]\S|getent \w|journalctl\b|systemctl (?:status|cat|show)\b|rc-service \S+ status|ip (?:-\S+ )*a(?:ddr(?:ess)?)?\b|(?:kubectl|docker|podman|crictl|nerdctl|k3s|kubeadm|ssh|curl|snap|talosctl) \S|date(?: -u)?$|hostname\b)/;

/** "host:~$ command" and "host:/path# command": nothing else has a folder between a colon and a mark. */
const HOST_PROMPT = /^(?<host>[\w-]{1,63})(?:\.[\w.-]{1,190})?:(?:~|\/)[^\s#$:]{0,200} ?[#$] ?(?<command>\S.*|)$/;
/** user@host:~$, [user@host ~]#, "user@host ~ %" and macOS's host:~ user$ (`mac`); the command may be missing. */
const NAMED_PROMPT =
  /^(?:\([^)]{1,40}\) )?(?:\[?[\w.+-]{1,32}@(?<host>[\w-]{1,63})[\w.-]{0,190}(?:[ :][^#$%>❯]{0,200})?\]? ?|(?<mac>[\w-]{1,63}):\S{1,100} [\w.-]{1,32})[#$%>❯](?: +(?<command>\S.*)|\s*)$/;
/** A prompt without a host name: "$", a container's "/ #", "bash-5.1#", "PS C:\>". It also matches no prompt at all, so `TOOL` must confirm it. */
const PLAIN_PROMPT =
  /^(?:(?:ba)?sh-[\d.]+|\/\S{0,60} ?|PS [A-Z]:\S{0,200}|[A-Z]:\\\S{0,200}|[➜❯] +\S{1,60})?[#$%>❯➜]? *(?<command>\S.*)$/;
/** "$ command". Unlike "#" and ">", a dollar sign starts neither a comment nor a quotation, so any command counts. */
const DOLLAR_PROMPT = /^(?:\/\S{0,60} |(?:ba)?sh-[\d.]+)?\$ +(?<command>\S.*)$/;

/** ssh -p 22 pi@host "command". The options in the brackets take a value. */
const SSH = /^ssh (?:-[pilJFo] ?\S+ |-\w+ )*(?:[\w.-]+@)?(?<host>[\w.-]+) +["']?(?<command>.+?)["']?$/;
const COMMAND_PREFIX = /^(?:sudo (?:-[ugh] \S+ |-\S+ )*|time |[A-Z_]{3,40}=\S* )+/;

interface TypedCommand {
  command: string;
  host?: string;
  folder?: string;
}

/** The absolute path that a prompt shows before its "$", "#", "%" or ">". */
const FOLDER = /^(?:\S{1,100}[:@])?(?<folder>\/[^\s#$%>:]*) ?[#$%>]/;

export function readPrompt(row: string): TypedCommand | undefined {
  const named = (NAMED_PROMPT.exec(row) ?? HOST_PROMPT.exec(row))?.groups;
  if (named !== undefined) {
    const host = named.host ?? named.mac;
    return { command: named.command ?? '', ...(host !== undefined && { host }), ...findFolder(row) };
  }
  const dollar = DOLLAR_PROMPT.exec(row)?.groups?.command;
  if (dollar !== undefined) return { command: dollar, ...findFolder(row) };
  const plain = PLAIN_PROMPT.exec(row)?.groups?.command ?? '';
  return TOOL.test(plain) ? { command: plain, ...findFolder(row) } : undefined;
}

function findFolder(row: string): Pick<TypedCommand, 'folder'> {
  const folder = FOLDER.exec(row)?.groups?.folder;
  return folder === undefined ? {} : { folder };
}

/** Strips sudo, time, variables and "ssh HOST" from a command. After ssh, the output belongs to that host. */
function unwrapCommand({ command, host, folder }: TypedCommand): TypedCommand {
  const plain = command.replace(COMMAND_PREFIX, '');
  const remote = SSH.exec(plain)?.groups;
  return remote?.host === undefined || remote.command === undefined
    ? { command: plain, ...(host !== undefined && { host }), ...(folder !== undefined && { folder }) }
    : { command: remote.command.replace(COMMAND_PREFIX, ''), host: remote.host };
}

export function splitOutputs(rows: readonly string[]): PrintedOutput[] {
  const outputs: (PrintedOutput & { rows: string[] })[] = [];
  let host: string | undefined;
  rows.forEach((row, index) => {
    const typed = readPrompt(row);
    const last = outputs.at(-1);
    if (typed === undefined && last !== undefined) {
      last.rows.push(row);
      last.end = index + 1;
      return;
    }
    // A prompt without a host name belongs to the same host as the prompt before it.
    host = typed?.host ?? host;
    const next = unwrapCommand({ command: '', ...typed, ...(host !== undefined && { host }) });
    outputs.push({ ...next, rows: typed === undefined ? [row] : [], end: index + 1 });
  });
  return outputs;
}

/** Commands that show what etcd on the same host has logged, or that start it. */
const SHOWS_LOCAL_LOG =
  /^(?:journalctl|(?:docker|podman|nerdctl|crictl)(?:[ -]compose)? .*logs|(?:cat|tail|less|more|head|grep|zgrep|zcat) |systemctl status|(?:\S*\/)?(?:etcd|k3s|k0s|rke2) |service |rc-service )/;
/** The kubelet names a pod after its node, a stateful set gives it a number. */
const POD = /^kubectl .*\blogs\b.* (?:pod\/)?(?:etcd-(?!\d+(?: |$))(?<node>[\w.-]+)|(?<pod>[\w.-]*etcd-\d+))(?: |$)/;
/** A client's output is about other hosts. */
const CLIENTS: readonly Program[] = ['etcdctl', 'curl', 'openssl'];

/** curl's errors do not name the URL, so it is taken from the command. */
const CURL_TARGET = /^curl .*?(?<target>https?:\/\/[^\s"'/]+)/;

/**
 * Uses the command above a log line to find the host that logged it, or the URL that curl requested.
 * @param output the one that has the line
 */
export function findPlace(
  { program, raw, target }: LogLine,
  output: PrintedOutput | undefined,
): Pick<LogLine, 'host' | 'isServiceOutput' | 'target'> {
  // A line that starts with "Error: " is attributed to etcdctl, but may as well be part of a log.
  const isClient = CLIENTS.includes(program) && !raw.startsWith('Error: ');
  if (output === undefined) return {};
  if (isClient) {
    const requestedUrl =
      program === 'curl' && target === undefined ? CURL_TARGET.exec(output.command)?.groups?.target : undefined;
    return requestedUrl === undefined ? {} : { target: requestedUrl };
  }
  const podNames = POD.exec(output.command)?.groups;
  if (podNames === undefined && !SHOWS_LOCAL_LOG.test(output.command)) return {};
  const host = podNames === undefined ? output.host : (podNames.node ?? podNames.pod);
  return { ...(host !== undefined && { host }), isServiceOutput: true };
}
