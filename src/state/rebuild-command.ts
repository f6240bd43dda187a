/** Rebuilds the commands that resume an operation, since those in a packed cluster are untrusted. */

import { quote } from '../base/quote.ts';

/** Consent given by these flags must be given again on another computer. */
export const dropConsents = (command: string): string =>
  command.replace(/ --take-over [^\s']+| --despite-faults(?= |$)/g, '');

/** One shell word, possibly quoted, since a profile may have been named by its path. */
const PROFILE = String.raw`(?:'[^']*'|\\'|[^\s'\\])+`;
const OPTION = '--(?:address|dns-name|name|to|remove-packages)';
/**
 * The allowed arguments: known options, plain words, and quoted ones such as an IPv6 address in brackets or a host with
 * its DNS names.
 */
const WORDS = String.raw`(?: ${OPTION}| [\w:][\w@.:=-]*| '[\w:[][\w@.:=[\] -]*')*`;

/**
 * Rebuilds a command for the imported profile's name, without consent flags.
 * @param verb as a regular expression: `member (?:add|remove)`
 * @throws for any other command
 */
export function rebuildCommand(command: string, verb: string, cluster: string): string {
  const parts = new RegExp(`^etcd-wizard (${verb}) ${PROFILE}(${WORDS})$`).exec(dropConsents(command));
  if (parts === null) throw new Error('another command');
  const [, name = '', words = ''] = parts;
  return `etcd-wizard ${name} ${quote(cluster)}${words}`;
}
