/** The actions that many screens have. No screen may use one of these keys for anything else. */
export const KEYS = {
  back: 'escape',
  checkAgain: 'r',
  /** Settings, a host, an address or the profile. */
  edit: 'c',
  /** A text field. */
  clear: 'ctrl-u',
  /** Those that the doctor suggests, the log of those that have run, or a member's log. */
  commands: 'l',
  /** A command on the screen. */
  copy: 'C',
  /** An unfinished operation. */
  resume: 'F',
  help: '?',
} as const;
