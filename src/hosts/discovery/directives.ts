/** Selects the limits, user and sandbox settings of a systemd unit. */
import { readDisks } from '../../etcd/data-disk.ts';
import type { Directive } from './types.ts';

/** Directives of which only the last value counts (systemd.exec, systemd.resource-control). */
const SINGLE_VALUE =
  /^(?:Limit[A-Z]+|Memory(?:Max|High|Limit)|TasksMax|User|Group|WorkingDirectory|RootDirectory|ProtectSystem|ProtectHome|PrivateNetwork)$/;
/** Directives whose values accumulate; an empty one resets them. */
const LIST_VALUE =
  /^(?:ReadOnly|ReadWrite|Inaccessible)Paths$|^(?:IPAddress(?:Allow|Deny)|RestrictAddressFamilies|SystemCallFilter|EnvironmentFile|ExecStart(?:Pre)?)$/;
const PROXY = /(?:^|[\s"'])((?:https?|all)_proxy)=\S/i;

/** @param settings of the section [Service] */
export function selectDirectives(settings: readonly Directive[]): Directive[] {
  let directives: Directive[] = [];
  for (const { key: keyAsWritten, value, from } of settings) {
    const key = keyAsWritten.replace(/^(ReadOnly|ReadWrite|Inaccessible)Directories$/, '$1Paths');
    // Only the name of a proxy variable: its value may contain a password.
    const proxy = key === 'Environment' ? PROXY.exec(value)?.[1] : undefined;
    if (proxy !== undefined) directives.push({ key, value: proxy, from });
    const isSingle = SINGLE_VALUE.test(key);
    if (isSingle || (LIST_VALUE.test(key) && value === '')) directives = directives.filter((each) => each.key !== key);
    if ((isSingle || LIST_VALUE.test(key)) && value !== '') directives.push(withoutArguments({ key, value, from }));
  }
  return directives;
}

/** Of a command, only the program is kept, and the disks that it waits for. */
function withoutArguments(directive: Directive): Directive {
  const { key, value } = directive;
  if (!key.startsWith('ExecStart')) return directive;
  const [program = ''] = value.split(/\s/);
  // The prefix "-" makes systemd ignore a failure of the command.
  const canPreventStart = key === 'ExecStartPre' && !/^[@:+!]*-/.test(value);
  const awaitedDisks = canPreventStart ? readDisks(value) : [];
  return { ...directive, value: program, ...(awaitedDisks.length > 0 && { awaitedDisks }) };
}
