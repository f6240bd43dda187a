/**
 * Renders the timer that runs `certs renew --due` on the user's computer, for systemd, cron, launchd and Windows' Task
 * Scheduler, and parses its command back from each format. Pure.
 */
import { quoteAll, quoteUnitWord } from '../../../base/quote.ts';
import { splitShellWords } from '../../../base/shell-words.ts';

export interface TimerJob {
  cluster: string;
  /** The program that is running now, and its arguments. */
  command: readonly string[];
  /** Variables that the program needs to find the same files as now. */
  environment: Readonly<Record<string, string>>;
  /** The command that removes the timer. */
  removal: string;
}

/**
 * The interval between runs. A renewal is due when a third of a certificate's life is left, so this is enough even for a one-day
 * certificate.
 */
const INTERVAL_HOURS = 6;

export const getUnitName = (cluster: string): string => `etcd-wizard-renew-${cluster}`;

/** @returns texts by file name, for the folder of the user's units */
export function renderTimerUnits({ cluster, command, environment, removal }: TimerJob): Record<string, string> {
  const name = getUnitName(cluster);
  const head = `# Written by etcd-wizard. To remove it: ${removal}\n[Unit]\nDescription=Renew the certificates of the etcd cluster ${cluster}\n`;
  const variables = Object.entries(environment).map(
    ([key, value]) => `Environment=${quoteUnitWord(`${key}=${value}`)}\n`,
  );
  // systemd expands "$" in commands, but not in Environment=. Each one becomes "$$".
  const words = command.map((word) => quoteUnitWord(word).replaceAll('$', '$$$$'));
  return {
    [`${name}.service`]: `${head}\n[Service]\n${variables.join('')}ExecStart=${words.join(' ')}\n`,
    [`${name}.timer`]: `${head}
[Timer]
OnCalendar=*-*-* 00/${INTERVAL_HOURS}:00
# A run that was missed while the computer slept or was off is made up for.
Persistent=true
# After waking up, the network needs a moment.
RandomizedDelaySec=10min

[Install]
WantedBy=timers.target
`,
  };
}

/** The comment that ends this cluster's line in the crontab, by which the line is found again. */
const getMark = (cluster: string): string => `# etcd-wizard: certificates of ${cluster}`;

/** The user's crontab with this job, which replaces an older one. Cron does not repeat a missed run, but the next one is near. */
export function addToCrontab(table: string, { cluster, command, environment }: TimerJob): string {
  const variables = Object.entries(environment).map(([key, value]) => `${key}=${value}`);
  const line = quoteAll([...(variables.length > 0 ? ['env', ...variables] : []), ...command]);
  // The other jobs, with a final line break.
  const others = removeFromCrontab(table, cluster).replace(/([^\n])$/, '$1\n');
  // Cron takes an unescaped "%" for the end of the line.
  return `${others}17 */${INTERVAL_HOURS} * * * ${line.replaceAll('%', '\\%')} ${getMark(cluster)}\n`;
}

export const removeFromCrontab = (table: string, cluster: string): string =>
  table
    .split('\n')
    .filter((line) => !line.endsWith(getMark(cluster)))
    .join('\n');

/** Times of day for launchd, which catches up on runs that the Mac missed while asleep. */
const listHours = (): number[] => Array.from({ length: 24 / INTERVAL_HOURS }, (_, index) => index * INTERVAL_HOURS);

const escapeXml = (text: string): string => text.replace(/[<>&"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** A property list for ~/Library/LaunchAgents (launchd.plist(5)). @param log gets the program's output */
export function renderLaunchAgent({ cluster, command, environment }: TimerJob, log: string): string {
  const text = (value: string) => `<string>${escapeXml(value)}</string>`;
  const variables = Object.entries(environment).map(([key, value]) => `<key>${key}</key>${text(value)}`);
  const times = listHours().map(
    (hour) => `<dict><key>Hour</key><integer>${hour}</integer><key>Minute</key><integer>17</integer></dict>`,
  );
  return `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>Label</key>${text(getUnitName(cluster))}
  <key>ProgramArguments</key>
  <array>
${command.map((word) => `    ${text(word)}`).join('\n')}
  </array>
  <key>EnvironmentVariables</key><dict>${variables.join('')}</dict>
  <key>StartCalendarInterval</key>
  <array>
${times.map((time) => `    ${time}`).join('\n')}
  </array>
  <key>StandardOutPath</key>${text(log)}
  <key>StandardErrorPath</key>${text(log)}
</dict>
</plist>
`;
}

/** Quotes an argument for a Windows command line. Quotes need no escaping, because Windows paths cannot contain them. */
const quoteArgument = (word: string): string => (/[\s&]/.test(word) ? `"${word}"` : word);

/** A task for `schtasks /Create /XML`. It needs no environment, because tasks get the user's variables. */
export function renderTask({ cluster, command: [program = '', ...words] }: TimerJob): string {
  return `<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
  <RegistrationInfo>
    <Description>Renew the certificates of the etcd cluster ${cluster}</Description>
  </RegistrationInfo>
  <Triggers>
    <TimeTrigger>
      <Repetition><Interval>PT${INTERVAL_HOURS}H</Interval></Repetition>
      <StartBoundary>2026-01-01T00:17:00</StartBoundary>
    </TimeTrigger>
  </Triggers>
  <Settings>
    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
    <StartWhenAvailable>true</StartWhenAvailable>
    <RunOnlyIfNetworkAvailable>true</RunOnlyIfNetworkAvailable>
    <ExecutionTimeLimit>PT1H</ExecutionTimeLimit>
  </Settings>
  <Actions>
    <Exec>
      <Command>${escapeXml(program)}</Command>
      <Arguments>${escapeXml(words.map(quoteArgument).join(' '))}</Arguments>
    </Exec>
  </Actions>
</Task>
`;
}

const splitWords = (line: string): string[] => splitShellWords(line, () => undefined);

/** The command of a service that {@link renderTimerUnits} wrote. systemd's escapes "%%" and "$$" are undone. */
export const parseUnitCommand = (unit: string): string[] =>
  splitWords((/^ExecStart=(.*)$/m.exec(unit)?.[1] ?? '').replace(/([%$])\1/g, '$1'));

/** @returns undefined if the table has no such job, or only as a comment */
export function parseCrontabCommand(table: string, cluster: string): string[] | undefined {
  const line = table.split('\n').find((each) => each.endsWith(getMark(cluster)) && !/^\s*#/.test(each));
  if (line === undefined) return undefined;
  // The schedule is a keyword such as "@daily", or five fields.
  return splitWords(line.replace(/^\s*(?:@\w+|(?:\S+\s+){5})/, '').replaceAll('\\%', '%'));
}

/** Windows stores a task with named entities. */
const ENTITIES: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"' };

const readXmlTexts = (xml: string, tag: string): string[] =>
  [...xml.matchAll(new RegExp(`<${tag}>([^<]*)</${tag}>`, 'g'))].map(([, text = '']) =>
    text.replace(/&(?:#(\d+)|(\w+));/g, (whole, code, name) =>
      code ? String.fromCharCode(Number(code)) : (ENTITIES[name] ?? whole),
    ),
  );

export const parseLaunchAgentCommand = (plist: string): string[] =>
  readXmlTexts(/ProgramArguments<\/key>(.*?)<\/array>/s.exec(plist)?.[1] ?? '', 'string');

export function parseTaskCommand(task: string): string[] {
  const words = readXmlTexts(task, 'Arguments')[0]?.match(/"[^"]*"|\S+/g) ?? [];
  return [...readXmlTexts(task, 'Command'), ...words].map((word) => word.replaceAll('"', ''));
}
