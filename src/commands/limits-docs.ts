/** The table in docs/limits.md. */

import { formatBytes } from '../base/format.ts';
import { MAX_BYTES, MAX_COUNT, MAX_READ } from '../base/limits.ts';
import { READ_UNITS, type ReadLimit } from '../doctor/client/read/exceeded.ts';

const size = (name: keyof typeof MAX_BYTES): string => formatBytes(MAX_BYTES[name]);
const count = (name: keyof typeof MAX_COUNT): string => MAX_COUNT[name].toLocaleString('en');

const listRows = (): [input: string, limit: string][] => [
  [
    'A profile or answers file',
    `${size('profile')}, ${count('profileValues')} keys and values, ${count('profileLevels')} levels of nesting`,
  ],
  [
    'A cluster',
    `${count('hosts')} hosts with ${count('hostNames')} DNS names each, ${count('clients')} clients, ${count('extraNames')} extra certificate names`,
  ],
  [
    'A host list',
    `${size('hostList')}, ${count('hostListLines')} lines, ${count('hostListLevels')} levels of nesting, ${count('hostCharacters')} characters for a host`,
  ],
  ['YAML aliases in these files', `${count('yamlAliases')} repetitions`],
  ['YAML or JSON of hosts or clients', `${count('yamlValues')} keys and values`],
  ['YAML or JSON of clients or members', `${count('yamlLevels')} levels of nesting`],
  ['A certificate, bundle, private key or SSH key', `${size('pem')}, ${count('pemBlocks')} PEM blocks`],
  ['A file with a password, passphrase or token', size('secret')],
  ['A piped answer to a question', size('answer')],
  [
    'SSH’s configuration, known and revoked host keys, and other system files',
    `${size('settings')}, ${count('sshIncludeLevels')} levels of \`Include\``,
  ],
  [
    'A client’s configuration for `doctor --client`',
    `${size('clientConfig')}, ${count('clientEndpoints')} etcd endpoints`,
  ],
  ['A log for `doctor --explain`', `${size('log')}, ${size('logLine')} in a line`],
  [
    'Settings and commands in such a log; a longer one is read only as a log',
    `${count('pasteLines')} lines; ${size('pastedConfig')} for a client’s settings, the first ${size('keptLog')} for etcd’s`,
  ],
  ['A paste into the doctor’s text field', `${count('pastedCharacters')} characters`],
  ['A pack, or a recovery kit without its snapshot', `${size('pack')}, also after unpacking`],
  ['A file in the state folder', size('state')],
  [
    'An etcd release archive',
    `${size('archive')}; unpacked, ${size('unpackedArchive')} and ${count('archiveEntries')} files`,
  ],
  ['A reply from Vault', size('vaultReply')],
  ['The output of a command on a host', size('commandOutput')],
  ['Read in part: a log', `${count('logLines')} distinct lines, ${count('logLineCharacters')} characters of each`],
  ['Read in part: an Ansible inventory', `${count('inventoryHosts')} hosts`],
  ['Read in part: hosts to import from SSH’s configuration', count('sshAliases')],
  [
    'Read in part: a client’s configuration',
    (Object.keys(MAX_READ) as ReadLimit[])
      .map((name) => `${MAX_READ[name].toLocaleString('en')} ${READ_UNITS[name]}`)
      .join(', '),
  ],
];

export const renderLimitsTable = (): string =>
  ['| Input | Limit |', '|---|---|', ...listRows().map((row) => `| ${row.join(' | ')} |`)].join('\n');
