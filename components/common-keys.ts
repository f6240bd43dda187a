/** The actions that many screens have. No screen may use one of these keys for anything else. */
export const KEYS = {
  back: 'escape',
  checkAgain: 'r',
  /** Settings, a host, an address or the profile. */
  edit: 'c',
  /** A text field. */
  clear: 'ctrl-u',
  /** Of a member, or of the commands that have run. */
  log: 'l',
  /** Those that the doctor suggests. */
  listCommands: '$',
  /** A command on the screen. */
  copy: 'C',
  /** An unfinished operation. */
  resume: 'F',
  help: '?',
} as const;

/** Replays the profile. */
export const APPLY_KEY = 'a';
/** Opens the page that also continues a CA rotation. */
export const CERTIFICATES_KEY = 't';
/** Like `--verbose`. */
export const EVIDENCE_KEY = 'v';
/** The small letter moves up, as in vi. */
export const KIT_KEY = 'K';
