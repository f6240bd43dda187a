/** Keys for actions that many screens share. No screen may use one of these keys for anything else. */
export const KEYS = {
  back: 'escape',
  checkAgain: 'r',
  /** Edits settings, a host, an address or the profile. */
  edit: 'c',
  /** Clears a text field. */
  clear: 'ctrl-u',
  /** Shows the log of a member, or of the commands that have run. */
  log: 'l',
  /** Lists the commands that the doctor suggests. */
  listCommands: '$',
  /** Copies a command on the screen to the clipboard. */
  copy: 'C',
  /** Finishes an unfinished operation. */
  resume: 'F',
  help: '?',
} as const;

/** Applies the cluster's saved settings (its profile) to the hosts. */
export const APPLY_KEY = 'a';
/** Opens the certificates page, where a CA rotation is also continued. */
export const CERTIFICATES_KEY = 't';
/** Shows the doctor's evidence, like `--verbose`. */
export const EVIDENCE_KEY = 'v';
/** Saves a recovery kit (a snapshot, the profile and the CA). It is a capital, because `k` moves up, as in vi. */
export const KIT_KEY = 'K';
