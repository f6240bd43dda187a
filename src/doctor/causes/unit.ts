/** What starts etcd: units of systemd, and containers. */
import { t } from '../../base/language.ts';
import { anyCaseOf } from '../any-of.ts';
import type { DialEvidence, MemberEvidence } from '../evidence.ts';
import { ifText } from '../log/whole-text.ts';
import { findMember, findSetting, formatSetting, getSettingUrls, isLoopback, parseUrl } from '../queries.ts';
import { detectDataInContainer, detectRenamedFolder, detectVolatileData } from '../rules/containers.ts';
import { NO_ANSWER_CODE, REFUSED_CODE } from '../rules/dials.ts';
import { ofDials, ofMembers } from '../rules/frame.ts';
import { detectFailedDependency, detectMissingEnvironment } from '../rules/host-events.ts';
import { detectOutdatedUnit } from '../rules/in-force.ts';
import { detectMaskedUnit } from '../rules/start.ts';
import {
  COMMAND_STEPS,
  detectBrokenCommand,
  detectFaultyUnitLine,
  detectUnitMisfit,
  detectUnitWithoutSettings,
  WITHOUT_DATA_DIR,
} from '../rules/unit-lines.ts';
import { detectFailedUnitStep } from '../rules/unit-steps.ts';
import { type CauseEntry, inFamily, likelyInLine, statesInLine } from './family.ts';

/** A missing path of the unit ends with "No such file or directory". */
const MOUNTS_DENIED =
  /(?:set up mount namespacing|at step NAMESPACE spawning).{0,300}(?:Permission denied|Operation not permitted)/;

/** Reasons why systemd, or the service manager of Windows, does not get as far as etcd. */
export const UNIT: readonly CauseEntry[] = [
  {
    id: 'nesting-forbidden',
    title: t`systemd cannot start the unit in this LXC container, because nesting is off`,
    explanation: t`The unit hides parts of the system from etcd (ProtectSystem, PrivateTmp and others). For that systemd makes mounts of its own, and a container of LXC (Proxmox, LXD, Incus) forbids them unless it allows nesting: status 226/NAMESPACE, "Permission denied". etcd and its files are all right.`,
    lineRules: statesInLine(MOUNTS_DENIED),
    words: t`On the machine that runs the container, allow nesting for it (Proxmox: Options, Features, Nesting), and restart the container. Then start etcd.`,
    commands: ['pct set CONTAINER --features nesting=1', 'lxc config set CONTAINER security.nesting true'],
  },
  {
    id: 'service-environment',
    title: t`systemd cannot start the unit: its file is wrong or masked, or something that it names is missing`,
    explanation: t`systemd does not know the unit, or ignores a line of it that it cannot parse: a command may continue on the next line only if the line ends with a backslash, with nothing after it. A masked unit is a link to /dev/null: an administrator or a package forbade to start it. Before systemd runs etcd it also needs the unit’s user and group, working directory, environment files and mount points.`,
    lineRules: [
      statesInLine(
        /Failed to (?:run '[\w-]+' task|load environment files|set up (?:mount namespacing|credentials)|determine user credentials)|status=2(?!03)\d\d\/[A-Z_]{3,}|Failed at step (?!EXEC)[A-Z_]+ spawning|chown: (?:invalid|unknown) user|Changing to the requested working directory failed/i,
        { when: ifText((lines) => !lines.some(({ raw }) => MOUNTS_DENIED.test(raw))) },
      ),
      statesInLine(/etcd\S{0,30}\.(?:service|conf):\d+\]?:? (?:Unknown (?:lvalue|key)\b.{0,8} '-|Missing '=')/, {
        words: COMMAND_STEPS['two backslashes'],
        commands: [({ reload }) => reload, ({ restart }) => restart],
      }),
      statesInLine(/Neither a valid executable name nor an absolute path|(?:Executable path|path) is not absolute/i, {
        title: t`The unit does not name the program with its whole path`,
        words: t`Write the whole path at the begin of ExecStart=, such as /usr/local/bin/etcd. systemd fills variables only into the arguments behind it.`,
        commands: ['command -v etcd', ({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
      }),
      statesInLine(/Unit etcd(?:\.service)? (?:could not be found|not found|not loaded)/, {
        title: t`This host has no service named etcd`,
        words: [
          t`See what is installed. On Debian and Ubuntu the package etcd-client has only etcdctl: the service comes with etcd-server (older releases: etcd).`,
          t`Releases from the project’s own page bring no unit: write one, or look for the name that an installer gave it.`,
        ],
        commands: ['command -v etcd', ({ all }) => all, 'apt-cache policy etcd-server'],
      }),
      statesInLine(WITHOUT_DATA_DIR, {
        title: t`The unit starts etcd without the settings of its cluster`,
        words: t`See whether the unit still has the line EnvironmentFile=, or the flags that name the settings. Without them etcd would begin with empty data in its working directory, which is read-only here.`,
        commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
      }),
      statesInLine(/etcd\S*: Watchdog timeout/, {
        title: t`systemd ends etcd because of WatchdogSec= in its unit`,
        words: t`etcd tells systemd when it is ready, and nothing after that, so a watchdog always ends it. Take WatchdogSec= out of the unit.`,
        commands: [({ settings }) => settings, ({ reload }) => reload, ({ restart }) => restart],
      }),
      statesInLine(/Unit etcd2(?:\.service)? (?:could not be found|not found|not loaded)/, {
        title: t`This release of Container Linux has no etcd2 any more: its unit is etcd-member`,
        when: ifText((lines) => lines.some(({ raw }) => /\b(?:core ?os|container linux|flatcar)\b|\bcore@/i.test(raw))),
        words: [
          t`Later releases come without etcd 2. Its data in /var/lib/etcd2 is still there: save it before anything else.`,
          t`etcd-member runs etcd 3 in a container. Members go from 2.3 to 3.0 first, and from there one minor version at a time: set ETCD_IMAGE_TAG=v3.0.17 and ETCD_DATA_DIR=/var/lib/etcd2 in a drop-in.`,
        ],
        commands: ['sudo cp -a /var/lib/etcd2 /var/lib/etcd2.saved', 'systemctl cat etcd-member'],
      }),
      statesInLine(
        anyCaseOf([
          /Unit etcd\S{0,20} (?:could not be found|not found|has a bad unit|is masked|not loaded)/,
          /etcd\S{0,20}: .{0,80}(?:bad unit file setting|Unit .{0,40}masked)/,
          /etcd\S{0,30}\.(?:service|conf):\d+\]?:? (?:Unknown|Missing|Invalid|Failed to parse|Unbalanced|Assignment outside)/,
          /Failed to (?:start|enable|restart) etcd\S{0,20}: Unit/,
        ]),
      ),
      likelyInLine(
        /StartService FAILED 1053|\bError 1053\b|did not respond to the start or control request in a timely fashion/,
        {
          title: t`etcd.exe does not speak with the service manager of Windows, which therefore gives up`,
          words: [
            t`Let a program that can be a service start etcd: WinSW, or NSSM ("nssm install etcd", then its path and arguments). Remove the service that fails first: sc.exe delete etcd`,
            t`Without another program, a task of the task scheduler can start it with Windows ("At startup", without a time limit).`,
          ],
        },
      ),
      likelyInLine(/System has not been booted with systemd/, {
        words: t`This system runs without systemd, as containers and older WSL do: start etcd itself (etcd --config-file FILE). In WSL 2 systemd can be switched on: write [boot] and systemd=true into /etc/wsl.conf, then run "wsl --shutdown" in Windows.`,
      }),
    ],
    observe: [
      detectOutdatedUnit,
      detectMaskedUnit,
      detectFaultyUnitLine,
      detectBrokenCommand,
      detectFailedUnitStep,
      detectFailedDependency,
      detectMissingEnvironment,
      detectUnitMisfit,
      detectUnitWithoutSettings,
    ],
    leadsTo: [
      'unknown-flag',
      'peer-http-https-mix',
      'peer-url-not-registered',
      'listens-elsewhere',
      'advertised-client-url-wrong',
    ],
    words: t`Correct or unmask the unit, create what it names, then run: systemctl daemon-reload, systemctl restart etcd.`,
    commands: [
      ({ unit }) => unit && `systemd-analyze verify ${unit}.service`,
      ({ unit }) => unit && `sudo systemctl unmask ${unit}`,
      ({ reload }) => reload,
    ],
    fixedBy: 'replay',
  },
  {
    id: 'unit-not-reloaded',
    title: t`systemd still has the former unit: its files changed since it read them`,
    explanation: t`systemd reads the files of a unit when it starts, and when it is told to. Until then a changed line has no effect, and afterwards only on the next start of etcd.`,
    lineRules: likelyInLine(/etcd\S{0,20} changed on disk\. Run 'systemctl daemon-reload'/),
    words: t`Have systemd read its files again, then restart etcd: one member after another.`,
    commands: [({ reload }) => reload, ({ restart }) => restart],
  },
];

const failed = ({ stage, code = '' }: DialEvidence): boolean =>
  stage === 'dns' || (stage === 'tcp' && (REFUSED_CODE.test(code) || NO_ANSWER_CODE.test(code)));

/** etcd listens in a network that only its host can reach; docker and podman forward only published ports. */
const detectUnpublishedPort = ofDials((dial, evidence) => {
  const member = findMember(evidence, dial.to);
  const network = member?.container?.network;
  const parts = parseUrl(dial.url);
  if (member?.process === undefined || network === undefined || parts === undefined || !failed(dial)) return undefined;
  // The only member has no peers. The container's own addresses are reachable without a published port.
  if (dial.port === 'peer' && evidence.members.length === 1) return undefined;
  if (network.addresses.includes(parts.host) || network.ports.some(({ outside }) => String(outside) === parts.port))
    return undefined;
  const [listening] = getSettingUrls(member, dial.port === 'peer' ? 'listen-peer-urls' : 'listen-client-urls');
  const all = network.ports.map(({ inside, outside }) => t`${outside ?? t`none`} for port ${inside}`);
  return {
    text: t`${dial.url} is not published: the container ${member.container?.name} of ${member.name} has a network of its own, and its host publishes ${all.length === 0 ? t`none of its ports` : t`only ${all.join(', ')}`}.`,
    values: { port: parts.port, inside: listening?.port ?? parts.port },
  };
});

/** Container networks: other hosts reach a port inside one only after it is published. */
export const detectAdvertisedContainerAddress = ofMembers((member, { members, dials }) => {
  const { container, name } = member;
  const network = container?.network;
  if (network === undefined) return undefined;
  const elsewhere = members.some((each) => each !== member && isElsewhere(each, member));
  return (['initial-advertise-peer-urls', 'advertise-client-urls'] as const).flatMap((flag) => {
    const setting = findSetting(member, flag);
    const own = getSettingUrls(member, flag).find(
      ({ host }) => network.addresses.includes(host) || (elsewhere && isLoopback(host)),
    );
    const gone = dials.some((dial) => dial.to === name && failed(dial) && parseUrl(dial.url)?.host === own?.host);
    if (setting === undefined || setting.kind === 'default' || own === undefined || !(elsewhere || gone)) return [];
    const what = isLoopback(own.host) ? t`the container itself` : t`an address of the container’s own network`;
    return {
      text: t`${name} advertises ${own.url} (${formatSetting(setting)}). That is ${what}, which other hosts cannot reach.`,
      isManual: true as const,
    };
  });
});

const isElsewhere = (other: MemberEvidence, { host, addresses }: MemberEvidence): boolean => {
  const at = other.peerUrl === undefined ? undefined : parseUrl(other.peerUrl)?.host;
  return other.host !== undefined
    ? other.host !== host
    : at !== undefined && !isLoopback(at) && !addresses.includes(at) && !/[a-z]/i.test(at);
};

const NETWORK = inFamily('network', [
  {
    id: 'port-not-published',
    title: t`The container’s port is not published on its host`,
    explanation: t`A container of docker or podman has a network of its own unless it is started with --network host. What etcd listens on in there is reached from outside only through ports of the host that were published when the container was made (-p 2379:2379 -p 2380:2380); that cannot be changed afterwards.`,
    observe: detectUnpublishedPort,
    leadsTo: ['member-down', 'listens-elsewhere', 'peer-unreachable'],
    words: [
      t`Recreate the container with the port published (-p {port}:{inside}), or with --network host; its data stays where it is mounted. Both ports are needed: 2379 for clients and 2380 for the other members.`,
      t`In a compose file, "ports:" publishes them; "expose:" publishes nothing.`,
    ],
    commands: [({ ports }) => ports, 'sudo ss -ltnp | grep -E ":(2379|2380)"'],
  },
]);

export const CONTAINER = [
  ...NETWORK,
  ...inFamily('data', [
    {
      id: 'data-dir-volatile',
      title: t`etcd’s data is in a folder that does not stay`,
      explanation: t`Without --data-dir, or with a path that does not begin with "/", etcd makes its folder where it is started: started elsewhere, it begins with an empty one. /tmp and /run are emptied at each boot.`,
      observe: [detectRenamedFolder, detectVolatileData],
      words: t`Set --data-dir to a whole path that stays, such as /var/lib/etcd.`,
    },
    {
      id: 'data-in-container',
      title: t`etcd’s data was in the container itself, and is gone with it`,
      explanation: t`Whatever a container writes outside of its volumes is removed with the container: by "docker rm", "docker compose down", or when a changed image or setting makes it anew. A restart alone keeps it.`,
      observe: detectDataInContainer,
      words: [
        t`Look for the old container before anything else: if it still exists, its data does, too, and can be copied out.`,
        t`Give the container a volume at {folder}, and start etcd with --data-dir={folder}. In a compose file: volumes: ["etcd-data:{folder}"], and etcd-data: below the top "volumes:".`,
      ],
      commands: ['sudo docker ps -a', 'sudo docker volume ls'],
    },
  ]),
];
