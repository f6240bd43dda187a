/** Settings, and where etcd takes them from. */

import { t } from '../../base/language.ts';
import { anyCaseOf } from '../any-of.ts';
import type { LogLine } from '../evidence.ts';
import { namesSystemError } from '../log/system-errors.ts';
import { detectOtherCertificate, detectOutdatedSettings, detectOverriddenFlags } from '../rules/in-force.ts';
import { detectRefusedValue, detectUnfilledVariable } from '../rules/refused-values.ts';
import { detectFlagOfOtherRelease, detectRefusedFlag, isGivenToTool } from '../rules/releases.ts';
import {
  detectConflictingAllowedNames,
  detectElectionTimeout,
  detectHiddenFlags,
  detectInvalidFlagValue,
  detectMissingAdvertiseUrls,
  detectSettingGivenTwice,
  detectUnknownFlag,
  detectUnknownKey,
  detectUnknownVariable,
  detectUnreadableConfigFile,
  isMeantForEtcd,
} from '../rules/setting.ts';
import { detectOutdatedCa } from '../rules/trust.ts';
import { COMMAND_STEPS } from '../rules/unit-lines.ts';
import { detectMisplacedKey, detectOldAddress, detectUnreadSettings } from '../rules/unread-settings.ts';
import { ifContainer } from '../types.ts';
import { createStopCauses, DOWN, inFamily, likely, likelyInLine, possible, states, statesInLine } from './family.ts';
import { detectInvalidCipherSuites } from './protocol.ts';

const CIPHER_SUITES = t`etcd on HOST does not accept --cipher-suites or the TLS versions: it takes Go’s names of suites of TLS 1.2, one of them with AES_128_GCM_SHA256, and none with TLS 1.3 alone.`;

/** A file that is missing or closed is a cause of its own, and the setting that names it is right. */
const hasNoFileError = ({ raw }: LogLine): boolean =>
  !namesSystemError(raw) && !/no such file|cannot find the/i.test(raw);

/** Values of flags, variables and the configuration file: etcd's embed/config.go and etcdmain. */
export const SETTING = createStopCauses('setting', [
  {
    id: 'unknown-flag',
    title: t`This etcd does not support a flag that it was started with`,
    explanation: t`The flag is misspelt, or this release does not have it. Settings written for 3.4 can keep a 3.5 from starting (--debug, --log-package-levels, --logger=capnslog), and those for 3.5 a 3.6 (--enable-v2, --proxy, --experimental-…).`,
    lineRules: [
      statesInLine(/'[A-Z]\w+=[^']{0,200}' is not a valid flag/, {
        words: COMMAND_STEPS['one backslash too many'],
        commands: [({ settings }) => settings],
      }),
      statesInLine(/'\\+' is not a valid flag|ExecStart=\S*etcd \\+ \(code=/, {
        words: COMMAND_STEPS['two backslashes'],
        commands: [({ settings }) => settings],
      }),
      statesInLine(/(?<!Incorrect Usage: )flag provided but not defined: -+(?<flag>[\w-]{1,80})/, {
        summary: t`The etcd on HOST has no flag $1.`,
        when: ({ program }, { groups }, lines) =>
          program !== 'etcdctl' &&
          !isGivenToTool(groups?.flag ?? '', lines) &&
          !/^(?:cacert|cert|key|endpoints|prefix|w)$/.test(groups?.flag ?? ''),
      }),
      statesInLine(
        /['"](?<flag>[^'"]{1,120})['"] is not a valid flag|unknown (?:shorthand )?flag: '?-?-?(?<flag2>[\w-]{1,80})/,
        {
          when: ({ program, raw }, { groups }) =>
            program !== 'etcdctl' &&
            !/^(?:ca-file|cert-file|key-file|endpoint|peers|no-sync|cacert|cert)$/.test(groups?.flag2 ?? '') &&
            !/etcdctl/.test(raw),
        },
      ),
      states(
        /--logger=capnslog is removed|v2 (?:http )?proxy (?:is|has already been) deprecated|unrecognized feature gate|unknown feature gate|flag is no longer supported/i,
      ),
    ],
    observe: [detectUnknownFlag, detectRefusedFlag, detectFlagOfOtherRelease],
    words: t`Remove or correct {flag}; "etcd --help" lists the flags of this version. An unknown word is often the rest of a value that contains a space, or starts with a long dash (–) that a web page or a text editor made of two hyphens.`,
    commands: ['etcd --version', 'etcd --help 2>&1 | grep -- FLAG', ({ settings }) => settings],
    fixedBy: 'replay',
  },
  {
    id: 'flag-value',
    title: t`etcd does not accept the value of a setting, or one that belongs to it is missing`,
    explanation: t`The value has the wrong form or is out of range: a number with a unit, a word that is not among the choices, a list where only one value is allowed. Or two settings do not fit: --listen-client-urls needs --advertise-client-urls, and --election-timeout must be at least five times --heartbeat-interval, with the same values on all members.`,
    lineRules: [
      states(/invalid (?:boolean )?value (?<value>"[^"]{0,400}") for (?:flag )?(?:ETCD_|-{1,2})(?<flag>[\w-]{1,80})/, {
        summary: t`etcd on HOST does not accept the value $1 for $2.`,
      }),
      states(/this etcd process must advertise accessible url/, {
        summary: t`On HOST --advertise-client-urls is missing: the URL at which clients reach etcd.`,
      }),
      states(
        /unexpected TLS cipher suite|http2: TLSConfig\.CipherSuites|cipher suites cannot be configured when only TLS1\.3|unexpected TLS version|min version \(\S{1,20}\) is greater than max version|TLSInfo\.CipherSuites is already specified/,
        { summary: CIPHER_SUITES },
      ),
      {
        // etcd up to 3.3 does not log the reason: its server refuses the suites and closes the listener, which stops etcd.
        match: /^accept tcp \S{1,120}: use of closed network connection$/,
        certainty: 'likely',
        on: 'message',
        program: ['etcd'],
        when: ({ level }) => level === 'fatal',
        summary: CIPHER_SUITES,
      },
      likely(
        /problem loading JWT options|unknown (?:JWT options|token type|token specific option)|invalid token (?:specific )?option|failed to (?:read|parse) (?:public|private) key .{0,200}jwt|failed to create token provider/,
        {
          summary: t`etcd on HOST cannot use --auth-token: "simple", or jwt,pub-key=…,priv-key=…,sign-method=RS256 with readable keys.`,
          when: hasNoFileError,
        },
      ),
      likely(/failed to get (?:peer|client) self-signed certs|could not get certs/, {
        summary: t`etcd on HOST cannot create the certificates for --auto-tls in its data directory. Give it certificates from a CA instead.`,
        when: hasNoFileError,
      }),
      likely(
        /(?:error verifying|failed to verify) flags(?:,|:| \S{1,20}:) (?!invalid value|error unmarshal|'[^']{1,200}' is not a valid flag)(?<why>.{1,400}?)\.?(?: See |$)/,
        { summary: t`etcd on HOST does not accept its settings: $1.` },
      ),
      states(
        /(-{0,2}election-timeout\[\S{1,20}\] (?:should be at least|is too long)[^.]{0,80}|--?(?:election-timeout|heartbeat-interval) must be[^.]{0,80}|Allowed(?:CN|Hostname)s? and Allowed(?:CN|Hostname)s? are mutually exclusive)/,
        { summary: t`etcd on HOST does not accept its settings: $1.` },
      ),
      states(/cannot set --(?<old>[\w-]+) and --[\w-]+ at the same time, please use --(?<kept>[\w-]+) only/, {
        title: t`One setting is given under its old and its new name`,
        words: t`Take --{old} out, and keep --{kept}: both are the same setting.`,
        commands: [({ settings }) => settings],
      }),
      states(/cannot specify both flags: --(?<old>[\w-]+)=\S+ and --(?<kept>\S+) at the same time/, {
        title: t`One setting is given under its old and its new name`,
        words: t`Take --{old} out, and keep --{kept}: both are the same setting.`,
        commands: [({ settings }) => settings],
      }),
      likely([
        'unexpected clusterState',
        'unknown auto-compaction-mode',
        'error parsing CompactionRetention',
        'unknown logger option',
        'unsupported compaction mode',
        'selfSignedCertValidity is invalid',
        /(?:improperly formatted|invalid) log rotation config/,
        '--log-outputs requires',
        'multi logoutput',
        "override 'default' value with something else",
        'quota exceeds the maximum value',
        'must be >0 (set to',
        /invalid (?:resolver-|proxy address|advertise-client-url)/,
        'mutually exclusive',
        'requires experimental-',
        'multiple discovery or bootstrap flags',
        'initial cluster unset and no discovery URL',
        /tracing (?:sampling|config)/,
        'unknown key "',
        /max-(?:wals|snapshots)/,
        /strconv\.Parse\w{2,6}: parsing(?!.{0,200}expecting ID)/,
        /cannot bind both --(?:client-listen|listen-client)-urls/,
        /unknown log (?:format|level)/,
        /unknown log-output|'--log-output=.{1,80} are incompatible|--logger=capnslog supports only 1 value/,
        /unexpected error setting up (?:cors|clusterStateFlag|discovery-fallback|proxyFlag)/,
        'Set only one of flags',
        /fail to unmarshal log rotation/,
        "can't find journal",
        /(?:either|both) '--log-outputs?/,
        /--discovery-endpoints must/,
        /both (?:--[\w-]+ and --[\w-]+ (?:flags are set|must be set)|v2 discovery settings)/,
        /enabling feature gate \w+ requires/,
        'invalid peer-transport-security',
        /auto-compaction-mode(?: is undefined|$)/,
        /tls-(?:min|max)-version is invalid/,
        /(?:address|port) reuse is not supported/,
      ]),
    ],
    observe: [
      detectRefusedValue,
      detectInvalidFlagValue,
      detectMissingAdvertiseUrls,
      detectElectionTimeout,
      detectConflictingAllowedNames,
      detectInvalidCipherSuites,
    ],
    words: t`Correct that setting, then start etcd.`,
    commands: [({ settings }) => settings, 'etcd --help'],
    fixedBy: 'replay',
  },
  {
    id: 'setting-given-twice',
    title: t`The same setting is given both as a variable and as a flag`,
    explanation: t`etcd and etcdctl refuse to start when ETCD_… (or ETCDCTL_…) and the flag of the same name are both set, even to the same value. etcd also reads the variables of its service’s EnvironmentFile.`,
    lineRules: [
      states(
        /conflicting environment variable(?: "(?<name>\w{1,80})")? is shadowed by corresponding command-line flag/,
        { values: ({ groups }, line) => ({ name: groups?.name ?? line.fields['environment-variable'] ?? '' }) },
      ),
    ],
    observe: detectSettingGivenTwice,
    words: [
      t`Unset the variable {name}, or take the flag out.`,
      t`etcdctl 3.6.0 reports this at "endpoint health" without any flag: that is its own fault, which 3.6.1 does not have.`,
    ],
    commands: ['env | grep ^ETCD', ({ select }) => select('Environment', 'EnvironmentFiles')],
    fixedBy: 'replay',
  },
]);

export const variableIn = (text: string): string => /\bETCD_\w{1,80}/.exec(text)?.[0] ?? '';

/** Kubernetes and OpenShift read their own files with the same words. */
const OF_KUBERNETES = /in object \*?\w+\./;

/** How a value is written in YAML, by the type that Go names. 3.3 made --auto-compaction-retention a text, 3.4 --log-outputs a list. */
const AS_TYPE: readonly (readonly [RegExp, string])[] = [
  [/^string/, t`a text, in quotation marks`],
  [/^\[\]/, t`a list: each value on a line of its own, behind "- "`],
  [/^u?int|^float/, t`a number, without quotation marks and unit`],
  [/^bool/, t`true or false, without quotation marks`],
];

/** Other sources of settings than flags: environment variables and the configuration file. etcd ignores most errors in them. */
export const SETTING_SOURCE = inFamily('setting', [
  {
    id: 'settings-not-in-force',
    title: t`Settings or files were changed, but the running etcd still uses the old ones`,
    explanation: t`etcd reads its flags, variables, configuration file and CA files only when it starts; certificates and keys it reads on each connection. After a change of the unit file, systemd has to read that first (daemon-reload). A single file mounted into a container stays the old one when it is replaced outside. If a member sends another certificate than its file holds, another etcd may also answer at that address.`,
    observe: [detectOutdatedSettings, detectOutdatedCa, detectOtherCertificate, detectUnreadSettings, detectOldAddress],
    leadsTo: [
      'tls-to-http-port',
      'http-to-tls-port',
      'tls-off-despite-files',
      'peer-http-https-mix',
      'listens-elsewhere',
      'wrong-ca',
      'server-san-missing',
      'peer-san-missing',
      'certificate-expired',
      'certificate-not-yet-valid',
      'no-existing-cluster',
      'data-dir-not-writable',
    ],
    words: [
      t`Reload the unit and restart the members one by one, each after the previous one is healthy again.`,
      ifContainer(
        t`Recreate a container that has the old file, and mount the folder, not the single file: the next renewal then takes effect by itself.`,
      ),
    ],
    commands: [({ reload }) => reload, ({ restart }) => restart],
    fixedBy: 'replay',
  },
  {
    id: 'unknown-variable',
    title: t`etcd does not know a variable that begins with ETCD_, so it has no effect`,
    explanation: t`etcd only warns about it. Often a letter is wrong (ETCD_TRUSTED_CA instead of ETCD_TRUSTED_CA_FILE), and the setting that was meant is simply missing.`,
    lineRules: [
      possible(/unrecognized environment variable:? ?"?(?<name>ETCD_\w{1,80})?(?:=(?<value>\S{0,200}))?/, {
        values: ({ groups }, line) => ({ name: groups?.name ?? line.fields['environment-variable'] ?? '' }),
        when: ({ raw }) => isMeantForEtcd(variableIn(raw)),
      }),
      likelyInLine(/^-\s+["']?(?<name>ETCD_\w{1,80}): /, { blames: 'nobody' }),
    ],
    observe: detectUnknownVariable,
    leadsTo: ['key-pair-incomplete', 'client-without-certificate'],
    words: [
      t`Correct {name}: the name is ETCD_ and the flag’s name, in capitals and with underscores.`,
      ifContainer(t`In a Compose file’s list, "=" separates name and value, not a colon.`),
    ],
    fixedBy: 'replay',
  },
  {
    id: 'variable-not-filled',
    title: t`A variable in etcd’s settings was not replaced by its value`,
    explanation: t`A shell replaces variables such as $IP before it starts etcd. systemd does so only in the commands of a unit, Docker Compose only in its own file, and etcd never.`,
    observe: detectUnfilledVariable,
    leadsTo: [...DOWN, 'url-invalid', 'name-unknown', 'initial-cluster-mismatch'],
    words: t`Write the value in the place of the variable.`,
  },
  {
    id: 'config-file-invalid',
    title: t`The configuration file cannot be read as YAML, or a key in it is wrong`,
    explanation: t`A tab, a wrong indentation or a missing space after a colon makes the whole file unreadable. A key that is misspelt or at the wrong level is ignored without a word: certificates belong under client-transport-security and peer-transport-security, and the keys are written with hyphens.`,
    lineRules: [
      statesInLine(
        /cannot unmarshal \w+ into Go struct field configYAML\.(?<key>[\w.-]{1,80}) of type (?<type>[\w.[\]]{1,40})/,
        {
          title: t`The value of {key} in the configuration file has the wrong type`,
          values: ({ groups }) => ({
            key: groups?.key ?? '',
            form: AS_TYPE.find(([type]) => type.test(groups?.type ?? ''))?.[1] ?? groups?.type ?? '',
          }),
          words: t`Write the value of {key} as {form}.`,
        },
      ),
      statesInLine(
        anyCaseOf([
          'error converting YAML to JSON',
          /error unmarshall?ing JSON/,
          /yaml: (?:line \d+|unmarshal errors|control characters|invalid|mapping)/,
          'did not find expected',
          'json: cannot unmarshal',
          'json: unknown field',
          'unknown field "',
          'found character that cannot start any token',
          /error loading (?:server )?config(?:uration)? file/,
        ]),
        {
          when: ({ raw }) =>
            !/failed to unmarshal (?:cluster )?response|discovery/.test(raw) && !OF_KUBERNETES.test(raw),
        },
      ),
    ],
    observe: [detectMisplacedKey, detectUnknownKey, detectUnreadableConfigFile],
    // etcd ignores an unknown key, so the intended setting is missing.
    leadsTo: [...DOWN, 'key-pair-incomplete', 'wrong-ca'],
    words: t`Compare the file with etcd.conf.yml.sample of this release: names, hyphens, indentation with spaces.`,
    commands: ['etcd --config-file FILE'],
    fixedBy: 'replay',
  },
  {
    id: 'config-file-hides-flags',
    title: t`With a configuration file all flags and variables are ignored`,
    explanation: t`As soon as --config-file (or ETCD_CONFIG_FILE) is given, etcd reads that file and nothing else. Flags and variables beside it have no effect, without an error.`,
    // etcd prints at every start with a configuration file that it ignores the rest: that alone is no fault.
    observe: [detectHiddenFlags, detectOverriddenFlags],
    leadsTo: ['key-pair-incomplete', 'cluster-id-mismatch', 'tls-to-http-port', 'client-without-certificate'],
    words: t`Move all settings into the file, or remove the file.`,
    fixedBy: 'replay',
  },
]);
