/** Tells whether the text that the user gave is a file's path, or pasted settings. */

/** One word, or text that starts like a path and may therefore have spaces. */
const PATH_SHAPE = /^(?:\S+$|[/~.]|[A-Z]:\\)/;
/** A line break, an assignment, a URL, a YAML key or a flag. */
const SETTINGS_SIGN = /\n|=|:\/\/|: |\s-/;

export const isPath = (text: string): boolean => PATH_SHAPE.test(text) && !SETTINGS_SIGN.test(text);
