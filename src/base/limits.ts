/** The limits on input, all far above real use. `npm run docs` writes them into docs/limits.md. */

const KIB = 1024;
const MIB = 1024 * KIB;

export const MAX_BYTES = {
  /** 99 hosts with everything set are about 60 kB. */
  profile: MIB,
  /** An inventory of 99 hosts has 20 kB, a scan of 254 addresses with their open ports 100 kB. */
  hostList: 256 * KIB,
  /** A system's bundle of trusted certificates holds about 150 in 250 kB. */
  pem: MIB,
  secret: MIB,
  answer: MIB,
  /** A company's known_hosts may list tens of thousands of hosts. */
  settings: 64 * MIB,
  clientConfig: 512 * KIB,
  /** A longer text is taken for a log, and not searched for a client's settings. */
  pastedConfig: 100 * KIB,
  /** The start of a log that is kept as text, to find its cluster and etcd's settings. */
  keptLog: 256 * KIB,
  /** Logs are streamed, so this only ends an endless one. */
  log: 4096 * MIB,
  logLine: 64 * MIB,
  pack: 64 * MIB,
  /** The journal only grows, so this is the longest string that V8 can hold. */
  state: 512 * MIB,
  archive: 200 * MIB,
  unpackedArchive: 1024 * MIB,
  vaultReply: 4 * MIB,
  commandOutput: 64 * MIB,
};

export const MAX_COUNT = {
  hosts: 99,
  clients: 256,
  extraNames: 64,
  hostNames: 32,
  /** 99 hosts with everything set have 3,000 keys and values. */
  profileValues: 20_000,
  profileLevels: 32,
  /** So that a few lines cannot fill the memory ("billion laughs"). */
  yamlAliases: 100,
  yamlLevels: 500,
  /** The parser takes over a kilobyte of memory for each. */
  yamlValues: 50_000,
  hostListLines: 10_000,
  hostListLevels: 50,
  hostCharacters: 512,
  logLines: 8000,
  /** The relevant part of a line comes first. */
  logLineCharacters: 8192,
  /** A longer text is taken for a log, and not searched for settings and the output of commands. */
  pasteLines: 5000,
  inventoryHosts: 1000,
  sshAliases: 200,
  /** As in ssh. */
  sshIncludeLevels: 16,
  pemBlocks: 1000,
  clientEndpoints: 64,
  pastedCharacters: 8_000_000,
  archiveEntries: 10_000,
};

/** For a client's configuration. Deeper nesting, more aliases and more containers are refused; the rest of a longer list is reported as unchecked. */
export const MAX_READ = {
  connections: 500,
  containers: 100,
  files: 60,
  includes: 200,
  blockLevels: 20,
  blockSettings: 200,
  yamlSettings: 2000,
  aliasedValues: 20_000,
  shellLevels: 30,
  shellVariables: 200,
  shellWords: 1000,
  expandedCharacters: 1_000_000,
  sourcedFiles: 20,
};
