import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { getNamedGroups, quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import { type Cause, type Check, DOWN, type Pattern } from '../types.ts';

/** After a prefix such as "error", even a full sentence is a program's message. */
const IS_MESSAGE = /^\W*(?:error|fatal|failed|failure|warning|docker|make)\b/i;
const IS_TYPED = /^(?:\S+@\S+[^$#]*[$#]|[$#%>]) /;
/** The file in which the script keeps the output of etcd. */
const LOG_FILE = /(?<![\w.])(?<file>\/[\w./-]{1,200}\.(?:log|err|out))\b/;

/** etcd's own messages are left to specific causes. */
const isMessage = ({ raw, isProse, isSetting, isOwn }: LogLine): boolean =>
  isOwn !== true && isSetting !== true && (isProse !== true || IS_MESSAGE.test(raw)) && !IS_TYPED.test(raw);

const PORTS = 'sudo ss -ltnp | grep -E ":(2379|2380)"';
const MEMBERS = '(?:tasks?|peers?|nodes?|members?|seeds?|hosts?|replicas?|instances?|servers?)';

const WAITING: readonly Pattern[] = [
  {
    match: anyCaseOf([
      /\betcd\b.{0,40}\balready (?:be )?(?:running|started|up|active)\b/,
      /\banother (?:instance|copy|process) (?:of )?\S*etcd\b|\banother etcd\b.{0,30}\brunning\b/,
      /\betcd\S*\.?pid\b.{0,40}\b(?:exists?|running)\b/,
    ]),
    title: t`An etcd already runs on this machine, so the script starts none`,
    instructions: [
      t`Find out whose it is: one that an earlier run of the same script left behind, the service of the distribution, a container, or the etcd of Kubernetes.`,
      t`If it is left from an earlier run, end it with the script that belongs to it (often called stop, down or teardown), then start again. If something needs it, leave it alone, and give the new one other ports.`,
      t`If no etcd runs, only its old PID file is left: remove that file alone.`,
    ],
    commands: ['ps -ef | grep "[e]tcd"', PORTS, 'sudo docker ps | grep etcd'],
  },
  {
    match: anyCaseOf(
      [
        String.raw`\bonly \d+ (?:(?:out )?of \d+ |/ ?\d+ )?(?:\w+ )?${MEMBERS}\b.{0,30}\b(?:found|available|ready|resolved|registered|joined|visible|up)\b`,
        String.raw`\bfound only \d+\b.{0,20}\b${MEMBERS}\b`,
        String.raw`\bnot enough (?:\w+ )?${MEMBERS}\b`,
        String.raw`\b(?:couldn't|could not|did not|didn't|failed to) (?:reach|find|get|discover)\b.{0,30}\b(?:min(?:imum)?|enough|all|other)\b.{0,30}\b${MEMBERS}\b`,
        String.raw`\bexpect(?:ed|ing) \d+ ${MEMBERS}\b.{0,30}\b(?:got|found|have|only)\b`,
      ].map((text) => new RegExp(text)),
    ),
    title: t`The start script does not find the other members, so it does not start etcd`,
    instructions: [
      t`It looks for them by name. See whether the others run at all, and whether this host or container finds them.`,
      t`Containers find each other by name only in a network that was made for them, and not in Docker’s default one. A service of Swarm needs an overlay network: make one, and start the service in it.`,
      t`Do not lower the number that the script waits for: each member would then begin a cluster of its own.`,
    ],
    commands: [
      'sudo docker network create --driver overlay --attachable etcd-network',
      'sudo docker service update --network-add etcd-network SERVICE',
      'sudo docker service ps SERVICE',
    ],
  },
  {
    match:
      /\bcontainer "?(?<container>[\w.-]{0,60}etcd[\w.-]{0,60})"? (?:is unhealthy|exited \(\d+\)|failed to start)|\bservice "(?<container2>[\w.-]{0,60}etcd[\w.-]{0,60})" (?:is unhealthy|didn't complete)/i,
    title: t`What needs etcd does not start, because its container does not pass the health check`,
    instructions: t`The container’s log shows whether etcd itself ends. If it serves, only the check is wrong: it runs a program that the image lacks, asks another port, or allows less time than the start takes.`,
    commands: [
      'sudo docker ps -a | grep etcd',
      'sudo docker logs --tail 50 {container}',
      "sudo docker inspect --format '{{json .State.Health}}' {container}",
    ],
  },
  {
    match: anyCaseOf([
      /\betcd\b.{0,60}\b(?:did not|didn't|never|not|failed to)\b.{0,20}\b(?:ready|healthy|available|come up|start)\b.{0,20}\b(?:with)?in\b.{0,12}\d/,
      /\b(?:timed? ?out|gave up|giving up|too long)\b.{0,40}\b(?:wait\w*|for)\b.{0,40}\betcd\b/,
      /\betcd\b.{0,80}\b(?:giving up|gave up|timed out waiting)\b/,
      /\bwait(?:ed|ing) for etcd\b.{0,60}\b(?:timed? ?out|failed|seconds? (?:elapsed|passed))\b/,
    ]),
    title: t`The script gave up waiting for etcd: etcd’s own log has the reason`,
    instructions: [
      t`See whether etcd runs by now. If it has ended, its last lines say why.`,
      t`If it runs and serves, the script asks at another address or port than etcd listens on, asks without TLS, or waits too short.`,
    ],
    commands: [({ log }) => log(), 'ps -ef | grep "[e]tcd"', PORTS],
  },
];

const MANAGERS: readonly Pattern[] = [
  {
    match: /'?\betcd'? process is not running\b/,
    title: t`monit does not find etcd by its PID file, and so restarts it`,
    instructions: t`etcd writes no PID file. Let monit look for the process ("check process etcd matching …"), or leave the restarts to systemd (Restart=always) and take etcd out of monit.`,
    commands: ['sudo grep -rn -A 5 "check process etcd" /etc/monit*', ({ status }) => status],
  },
  {
    match: /\bMissing relation to (?<relation>[\w -]{3,40})/,
    title: t`Juju does not start etcd before it has a relation to: {relation}`,
    instructions: t`Relate the two applications. etcd gets its certificates that way, and starts by itself.`,
    commands: ['juju integrate etcd:certificates easyrsa:client  # Juju 2: juju relate', 'juju status --relations'],
  },
  {
    match:
      /^(?<name>[\w.:-]{0,40}etcd[\w.:-]{0,40}) +(?:FATAL|BACKOFF|EXITED)\b|^(?<name2>[\w.:-]{0,40}etcd[\w.:-]{0,40}): ERROR \(\w+/,
    title: t`Under supervisord etcd ends right after its start; its own output has the reason`,
    instructions: t`Read what etcd wrote before it ended. If there is nothing, run the "command" of its section by hand, as the same "user": a path, a right or a port is wrong then.`,
    commands: [
      'sudo supervisorctl tail -5000 {name} stderr',
      'sudo supervisorctl tail -5000 {name}',
      'sudo grep -rn -A 12 "program:" /etc/supervisor /etc/supervisord.d',
    ],
  },
  {
    match: /^etcd +error\b.*|homebrew\.mxcl\.etcd\b.*(?:error|fail)/i,
    title: t`Homebrew’s service of etcd ends right after its start; its log has the reason`,
    instructions: t`Mostly another etcd runs already (one from a terminal), or the data folder belongs to root after a start with sudo: its owner must be you.`,
    commands: [
      'tail -n 50 "$(brew --prefix)/var/log/etcd.log"',
      'lsof -nP -iTCP:2379 -sTCP:LISTEN',
      'ls -ld "$(brew --prefix)/var/etcd"',
      'brew services restart etcd',
    ],
  },
  {
    match:
      /\b(?:unknown|invalid|no such) user:? [`'"]?(?<user>[\w-]{1,32})|\buser [`'"]?(?<user2>[\w-]{1,32})['"]? (?:is )?(?:not found|does not exist|unknown)/i,
    title: t`This system has no such user, and the service is to run as one`,
    instructions: t`Make a system user of that name without a login, give it etcd’s data directory, and start the service again. Or name an existing user in the service’s file.`,
    commands: [
      'sudo useradd --system --shell /usr/sbin/nologin {user}  # Alpine: adduser -S -H {user}',
      'sudo chown -R {user} /var/lib/etcd',
    ],
  },
];

const SHELL: readonly Pattern[] = [
  {
    match: /\bline \d+: (?<flag>--?[a-z][\w-]+)\S*: (?:command )?not found/,
    title: t`The script’s command ends too early, so etcd does not get {flag}`,
    instructions: t`The line before must end with one backslash, with nothing behind it, not even a blank, and no comment may stand between the lines. Until then etcd runs without the flags below.`,
    commands: ["grep -nE '\\\\ +$' SCRIPT"],
  },
  {
    match: /\^M: bad interpreter|\$'\\r': command not found|'?(?:ba)?sh\\r'?: No such file/,
    title: t`The script has the line ends of Windows`,
    instructions: t`Take them away; an editor or git on Windows wrote them. The settings that the script reads may have them, too.`,
    commands: ["sed -i 's/\\r$//' SCRIPT"],
  },
  {
    match: /(?<file>\/[\w./-]{0,100}etcd\w{0,10})['’]?: Text file busy/,
    title: t`The program {file} runs, so it cannot be overwritten`,
    instructions: t`Stop etcd, copy the new program, and start it again: one member after another. "install" puts a new file in the place of the old one, and works while etcd runs; it then needs a restart.`,
    commands: [({ stop }) => stop, 'sudo install -m 0755 ./etcd {file}', ({ start }) => start],
  },
  {
    match: /trying to overwrite '(?<file>[\w./-]{0,100}etcd\w{0,10})', which is also in package (?<package>\S+)/,
    title: t`The package {package} has the same file, so the new one cannot be installed`,
    instructions: t`The old package has server and client together; the new ones are apart. Install etcd-server and etcd-client in one command, so that both take its place. The data in /var/lib/etcd stays; save it first all the same.`,
    commands: ['ETCDCTL_API=3 etcdctl snapshot save etcd.db', 'sudo apt install etcd-server etcd-client'],
  },
];

const MISSING: readonly Pattern[] = [
  {
    match:
      /\betcd (?:version )?v?(?<version>\d+\.\d+(?:\.\d+)?) or (?:greater|later|newer|higher)\b|\brequires? etcd (?:version )?(?:>=? ?)?v?(?<version2>\d+\.\d+(?:\.\d+)?)/i,
    title: t`The script needs etcd {version} or later`,
    instructions: t`See which etcd it finds: the first one in PATH counts. Install a later release beside it, and put its folder at the begin of PATH for this script. An etcd that a cluster uses stays as it is.`,
    commands: ['type -a etcd', 'etcd --version'],
  },
  {
    match:
      /\betcd\b.{0,40}\b(?:in|on) (?:your |the )?\$?PATH\b|\betcd (?:is )?not (?:installed|found)\b|\binstall etcd\b/i,
    title: t`The script does not find the program etcd`,
    instructions: t`Install etcd, or add its folder to PATH in the shell that runs the script. "sudo" has a PATH of its own.`,
    commands: ['type -a etcd', 'echo "$PATH"'],
  },
  {
    match:
      /\bnot in gzip format|\bdoes not look like a tar archive|\bEnd-of-central-directory signature not found|checksum did NOT match|\bchecksum(?:s)? (?:mismatch|does not match|do not match|differ)/i,
    title: t`The downloaded file is no release of etcd, but a message or a part of one`,
    instructions: [
      t`See what it is: most often "Not Found". In the address of a release the version has a "v" at both places, and the file is named after system and processor: …/releases/download/v3.5.9/etcd-v3.5.9-linux-amd64.tar.gz`,
      t`Download it again with curl -fL: then an error is an error, and no file. A proxy may have put a page of its own in its place.`,
    ],
    commands: ['head -c 200 FILE', 'uname -m'],
  },
  {
    match:
      /(?:\bline \d+: |^(?:ba|da)?sh: (?:\d+: )?|^(?:\/usr\/bin\/)?env: ['‘`]?)(?!etcd)(?<program>[a-z][\w.+-]{1,30})['’]?: (?:command not found|not found|No such file)/,
    title: t`The script needs the program {program}, which this system does not have`,
    instructions: t`Install {program} with the package manager, or add its folder to PATH; then run the script again.`,
    commands: ['command -v {program}'],
  },
  {
    match:
      /unknown directive: toolchain|invalid go version '|module requires [Gg]o (?:>= ?)?\d|requires go >= ?\d|note: module requires Go|package \S+ is not in (?:GOROOT|std)/,
    title: t`This source of etcd needs a newer Go than the one here`,
    instructions: [
      t`Build with the version that go.mod or .go-version of the same source names. Packages of distributions are often too old: take Go from go.dev.`,
      t`To run etcd nothing has to be built: the releases have finished programs.`,
    ],
    commands: ['go version', 'cat .go-version', 'grep -E "^(go|toolchain)" go.mod'],
  },
  {
    match: anyOf([
      /(?<![\w-])(?<setting>--?[a-z][\w-]{2,40}|[A-Z][A-Z0-9]*_[A-Z0-9_]{2,40})['"`]? (?:\w+ ){0,3}?(?:(?:must|has to|needs to|should) be (?:set|defined|specified|provided|given)|(?:is|are) (?:not set|unset|undefined|empty|missing|required))/,
      /\b(?<setting2>[A-Z][A-Z0-9]*_[A-Z0-9_]{2,40}): (?:unbound variable|parameter (?:null or )?not set)/,
    ]),
    title: t`The script needs a setting that is not given`,
    instructions: t`Give {setting} a value where the script gets its settings: the environment of the service or container, or the file that it reads. "sudo" does not pass on variables of your shell without -E.`,
    commands: [({ settings }) => settings],
  },
];

const NO_ANSWER: readonly Pattern[] = [
  {
    // Without an address several causes are as likely.
    match:
      /\b(?:etcd|cluster|endpoint|server|store)\b.{0,60}\b(?:not responding|no response|not reachable|unreachable|does not (?:answer|respond)|didn't respond)\b.{0,40}:\d{2,5}\b|\b(?:cannot|can't|could not|couldn't|unable to|failed to) (?:connect|reach|contact|talk)\b.{0,40}\betcd\b.{0,60}:\d{2,5}\b/i,
    title: t`The script gets no answer from etcd`,
    instructions: [
      t`Ask etcd the same from the host that runs the script: "refused" means that no etcd listens at that address, a timeout that a firewall or the way is closed, and an answer that the script asks otherwise (another port, http in the place of https, no certificate).`,
      t`Then look on the host of etcd whether it runs, and on which address it listens.`,
    ],
    commands: ['curl -m 5 -v http://{target}/health', ({ status }) => status, PORTS],
  },
];

const SCRIPT_PATTERNS: readonly Pattern[] = [...WAITING, ...MANAGERS, ...SHELL, ...MISSING, ...NO_ANSWER];

/** A plain sentence from a script, installer or service manager. The first matching pattern counts. */
const detectPlainReason: Check = inPastedText(({ lines, manager }) => {
  if (!lines.some(({ raw }) => /etcd/i.test(raw))) return [];
  const messages = lines.filter(isMessage);
  for (const { match, title, instructions, commands = [] } of SCRIPT_PATTERNS) {
    const line = messages.find(({ raw }) => match.test(raw));
    const found = line === undefined ? null : match.exec(line.raw);
    if (line === undefined || found === null) continue;
    const file = lines.flatMap(({ raw }) => LOG_FILE.exec(raw)?.groups?.file ?? [])[0];
    const asksForLog = commands.some((command) => typeof command === 'function');
    const isLost = manager === undefined || manager.kind === 'command';
    return {
      title,
      instructions,
      commands: [...(file !== undefined && asksForLog && isLost ? [`tail -n 50 ${file}`] : []), ...commands],
      text: quoteLine(line),
      hosts: line.host === undefined ? [] : [line.host],
      values: { ...(line.target !== undefined && { target: line.target }), ...getNamedGroups(found) },
      lines: messages.filter(({ raw }) => match.test(raw)),
    };
  }
  return [];
});

export const scriptStopped: Cause = {
  id: 'script-stopped',
  family: 'start',
  title: t`A script or a service manager around etcd says what is wrong`,
  explanation: t`The message is not from etcd itself: certificates and data may be sound. What it asks for comes first; etcd’s own log has what follows.`,
  checks: [detectPlainReason],
  leadsTo: [...DOWN, 'service-restarts'],
  isLastResort: true,
  isGeneric: true,
  instructions: t`Do what the message asks for, then run the same program again.`,
  commands: [({ log }) => log()],
};
