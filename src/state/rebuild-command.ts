/** Rebuilds the commands that resume an operation, since those in an imported cluster export are untrusted. */

import { quote } from '../base/quote.ts';

/** Removes the flags with which the user agreed to a risky step: on another computer, the user must agree again. */
export const dropConsents = (command: string): string =>
  command.replace(/ --take-over [^\s']+| --despite-faults(?= |$)/g, '');

/** One shell word, possibly quoted, since a profile may have been named by its path. */
const PROFILE = String.raw`(?:'[^']*'|\\'|[^\s'\\])+`;
const OPTION = '--(?:address|dns-name|name|to|remove-packages)';
/**
 * The allowed arguments: known options, plain words, and quoted ones such as an IPv6 address in brackets or a host with
 * its DNS names.
 */
const ARGUMENTS = String.raw`(?: ${OPTION}| [\w:][\w@.:=-]*| '[\w:[][\w@.:=[\] -]*')*`;

/**
 * Rebuilds a command for the imported profile's name, without consent flags.
 * @param verb as a regular expression: `member (?:add|remove)`
 * @throws for any other command
 */
export function rebuildCommand(command: string, verb: string, cluster: string): string {
  const parts = new RegExp(`^etcd-wizard (${verb}) ${PROFILE}(${ARGUMENTS})$`).exec(dropConsents(command));
  if (parts === null) throw new Error('another command');
  const [, subcommand = '', args = ''] = parts;
  return `etcd-wizard ${subcommand} ${quote(cluster)}${args}`;
}
