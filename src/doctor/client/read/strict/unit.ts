/**
 * Checks for a client that a systemd unit starts: sandbox directives that the doctor's test does not imitate, and
 * variables that systemd does not expand as a shell would.
 */
import { t } from '../../../../base/language.ts';
import { memoizeWeakly } from '../../../../base/memoize.ts';
import { FILE_ROLES } from '../../evidence.ts';
import type { Doubt, ReadSettings } from '../../types.ts';
import type { ConnectionSettings } from '../edit.ts';
import { joinPath } from '../files.ts';
import { readCommands } from '../manifests.ts';
import { noteGap, noteLostSetting, replace } from '../notes.ts';
import { listReferences } from '../shell-outline.ts';
import { contains, findField, type Launch, type Note, slice } from '../source.ts';
import { findCommand } from './doubts.ts';

/**
 * The directives that change what a service can access. `paths` limits a rule to clients with files there. `doubt` says
 * which failures of the doctor's test the real service may not have. A directive without it only restricts the service,
 * so a failed test stays valid.
 */
const SANDBOX: { directive: RegExp; paths?: RegExp; doubt?: Doubt }[] = [
  { directive: /^ProtectHome=(?!read-only)/, paths: /^\/(?:home|root|run\/user)\// },
  { directive: /^PrivateTmp=/, paths: /^(?:\/var)?\/tmp\//, doubt: 'everything' },
  { directive: /^(?:(?:Load|Set|Import)Credential\w*|RuntimeDirectory)=/, paths: /^\/run\//, doubt: 'everything' },
  { directive: /^(?:Root(?:Directory|Image)|Bind\w*Paths|MountImages|NetworkNamespacePath)=/, doubt: 'everything' },
  { directive: /^(?:Unset|Pass)Environment=/, doubt: 'everything' },
  { directive: /^(?:DynamicUser|SupplementaryGroups|PermissionsStartOnly)=/, doubt: 'access' },
  { directive: /^AmbientCapabilities=.*CAP_DAC/, doubt: 'access' },
  { directive: /^(?:Inaccessible\w+|TemporaryFileSystem|PrivateUsers|CapabilityBoundingSet)=/ },
  { directive: /^(?:PrivateNetwork|IPAddressDeny|RestrictNetworkInterfaces|AppArmorProfile|SELinuxContext)=/ },
  { directive: /^RestrictAddressFamilies=(?![^~]*AF_INET)/ },
];

/** All commands of a unit share its directives. Of several with the same name, the last one counts. */
const listSandboxRules = memoizeWeakly((directives: NonNullable<Launch['directives']>) =>
  [...new Map(directives.map((each) => [each.name, each])).values()].flatMap(({ name, value, start }) => {
    const rule = SANDBOX.find(({ directive }) => directive.test(`${name}=${value}`));
    const isSwitchedOff = /^(?:no|false|off|0)$/i.test(value);
    return rule === undefined || isSwitchedOff ? [] : { ...rule, name, start };
  }),
);

export function checkSandbox({ section: { launch, folder = '/' } }: ConnectionSettings, config: ReadSettings): Note[] {
  const files = FILE_ROLES.flatMap((role) => config[role]?.path ?? []).map((path) => joinPath(folder, path));
  return listSandboxRules(launch?.directives ?? []).flatMap(({ name, start, paths, doubt }) => {
    if (paths && !files.some((path) => paths.test(path))) return [];
    return { ...noteGap(start, t`${name}= changes what the service can access. The doctor tested without it.`), doubt };
  });
}

/**
 * Reports variables that systemd leaves as they are. It expands them only in commands, and without braces only as a
 * whole word.
 */
export function checkUnitVariables({ source, section, rules }: ConnectionSettings): Note[] {
  const command = findCommand(source, section);
  const { variables: assignments } = readCommands(source);
  const { urls, hosts, ca, certificate, key } = rules.settings;
  const values = [urls, hosts, ca, certificate, key].flatMap((keys) => findField(section, keys)?.values ?? []);
  return values.flatMap((value) => {
    const written = slice(source, value);
    const names = listReferences(written);
    const isInAssignment = assignments.some((each) => contains(each, value.start));
    // Within "sh -c", the shell expands what systemd has left.
    if (names.length === 0 || (command?.nesting && !isInAssignment)) return [];
    const assignmentWithVariable = isInAssignment
      ? value
      : assignments.find((each) => names.includes(each.key) && slice(source, each).includes('$'));
    if (assignmentWithVariable !== undefined) {
      const note = noteLostSetting(
        assignmentWithVariable.start,
        t`systemd does not expand variables in the value of another variable.`,
      );
      return { ...note, words: t`Write out the whole value.` };
    }
    // `--cacert $CA` has the variable as a whole word; `--cacert=$CA` and `$DIR/ca.pem` do not.
    const isWholeWord = /^["']?\$\w+["']?$/.test(written) && source.text[value.start - 1] !== '=';
    const braced = written.replace(/\$(\w+)/g, (_, name) => `\${${name}}`);
    if (isWholeWord || braced === written) return [];
    return noteLostSetting(
      value.start,
      t`Within a word, systemd expands a variable only if its name is in braces.`,
      replace(value, braced),
    );
  });
}
