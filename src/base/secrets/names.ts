/** Names of fields, variables and flags that hold secrets, in several languages. */

/** Matched anywhere in a name. NOPASSWD is exempt: redacting what follows it would break a sudoers line. */
const LONG_WORDS =
  'password|(?<!no)passwd|passphrase|passcode|secret|token|requirepass|api[-_]?key|access[-_]?key' +
  '|passwort|kennwort|geheimnis|mot[-_ ]?de[-_ ]?passe|contrase[ñn]a|senha|parola|wachtwoord|has[łl]o' +
  '|парол[ья]|секрет|密码|密碼|口令|パスワード|비밀번호';
/** These count only as a whole word: `DB_PASS`, but not `bypass`. */
const SHORT_WORDS = 'pass|pw|mdp|psk';
/** A name with such an ending does not hold the secret itself: `password_file`, `token_ttl`. */
const PUBLIC_ENDING =
  '(?:files?|path|dir|names?|id|ttl|type|polic(?:y|ies)|ref|method|accessor|hash|length|count|uses|period|auth|prompt|s)';

/**
 * Case-insensitive pattern fragment: a name from its secret word to its end. An etcd cluster token is public, since it
 * only identifies the cluster.
 */
export const SECRET_WORD =
  // A long word, a short word on its own, or "_pwd".
  `(?:(?<!initial[-_]cluster[-_])(?:${LONG_WORDS})|(?<![a-z0-9])(?:${SHORT_WORDS})(?![a-z0-9])|[-_]pwd(?![a-z0-9]))` +
  // The rest of the name, unless it has a public ending. An "id" right after the word is secret, as in Vault's secret_id.
  `(?!(?!_?ids?(?![\\w-]))[\\w-]{0,30}${PUBLIC_ENDING}(?![\\w-]))[\\w-]{0,30}`;

const SECRET_NAME = new RegExp(`${SECRET_WORD}|credential(?!s)|^authorization$`, 'i');

export const isSecretName = (name: string): boolean => SECRET_NAME.test(name);

/**
 * Removes the variables that may hold a secret, including etcdctl's and proxy URLs. It is for programs that need most
 * of the environment, such as ssh.
 */
export const dropSecretVariables = (environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(environment).filter(([name]) => !isSecretName(name) && !/^ETCDCTL_|_proxy$/i.test(name)),
  );
