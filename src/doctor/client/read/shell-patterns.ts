/** Patterns by which the shell reader (shell.ts) recognizes special words. */

/**
 * A command or a list of flags within a word: `sh -c "etcdctl …"`, `OPTIONS=(--cacert …)`, `$(etcdctl …)`. Groups: all
 * up to the opening quote or bracket, and the content.
 */
export const NESTED =
  /^((?:\w+=)?(?:"?\$?\(|["']))(?=(?<==\()|\s*--\w[\s\S]*[= ]|[\s\S]*(?:\s--?[a-z]|\betcdctl ))([\s\S]*?)(?:\)"?|["'])$/;
/** A Windows path, whose backslashes are not escapes. */
export const WINDOWS_PATH = /^(?:[\w-]+=)?"?(?:[A-Za-z]:|\.{1,2})\\\w/;
/** A word that can stand before an assignment, such as `export` or `then`. The last alternative is a shell prompt. */
export const DECLARATION = /^(?:export|declare|readonly|local|-x|-[ar]+|ENV|then|else|do|\{|\S*[$#%])$/;
/** `$(dirname "$0")`: the folder of the script itself. */
export const OWN_FOLDER = /\$\(dirname (?:-- )?"?\$\{?(?:0|BASH_SOURCE(?:\[0\])?)\}?"?\)/;
/** A word that is nothing but a variable or an array: `$NAME`, `"${NAME[@]}"`. The group is its name. */
export const WHOLE_VARIABLE = /^"?\$\{?(\w+)(?:\[[@*]\])?\}?"?$/;
/** One flag with its value in quotes, which is no list of flags. */
export const QUOTED_FLAG = /^["']--[\w-]+=(?!.*\s--)/;
