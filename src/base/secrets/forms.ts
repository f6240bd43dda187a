/** Passwords and tokens that are recognized by their format. Each pattern takes linear time. */
import { SECRET_WORD } from './names.ts';

/**
 * In each pattern, group 1 is kept and the rest of the match is redacted. An empty group `()` redacts the whole match.
 * `(?!\[left out)` skips a value that is redacted already. Quotes may have a backslash before them, as inside JSON.
 */
const PATTERNS: readonly RegExp[] = [
  // scheme://user:password@host. The first alternative takes passwords with "/", "?" or "@", but not a port number.
  /(:\/\/)(?!\[left out)(?:[^\s/?#@"'\\:]{0,200}:(?!\d{1,5}(?:[/?#,;"'\s\\]|$))[^\s"'\\]{1,200}|[^\s/?#@"'\\]{0,200}:[^\s/?#@"'\\]{1,200})(?=@)/g,
  // scheme://token@host. In ssh:// and sftp:// URLs that part is only a login name.
  /((?<!ssh|sftp):\/\/)(?!\[left out)[^\s/?#@"'\\:]{1,200}(?=@)/g,
  // user:password@host without a scheme. Not an image with its digest (name:tag@sha256) or a calendar entry
  // (UID:x@program).
  /((?<![\w:/.@-])(?!(?:uid|unit|mailto|ssh|login):)[a-z_][\w.-]{0,31}:)(?!\[left out)[^\s"'\\@/:]{4,100}(?=@(?!sha\d)[\w[])/gi,
  // The value of an Authorization header, but not an ordinary word, as in "Basic constraints".
  /\b((?:Bearer|Basic)\s+)(?![A-Z]?[a-z]+(?![\w+/.~=-]))(?=[a-z]{0,20}[A-Z0-9+/_=-])[A-Za-z0-9+/_.~=-]{6,}/g,
  // JSON Web Tokens
  /()\beyJ[\w-]{5,}\.[\w-]{5,}(?:\.[\w-]*)?/g,
  // Vault's tokens
  /()\b(?:hv[sbr]\.[\w-]{20,}|[sbr]\.[A-Za-z0-9]{24,})/g,
  // K3s' tokens
  /()\bK10[0-9a-f]{40,}::[^\s"'\\]+/g,
  // kubeadm's bootstrap tokens: 6 characters, a dot and 16 more. They must have a digit, and a letter that is no hex
  // digit.
  /()(?<![\w./-])(?=[a-z0-9.]{0,22}\d)(?=[a-z]{0,5}[a-z0-9]{0,6}\.[0-9a-f]{0,15}[g-z])[a-z0-9]{6}\.[a-z0-9]{16}(?![\w./-])/g,
  // Tokens of GitHub and GitLab, and keys of age
  /()\b(?:gh[pousr]_|github_pat_|glpat-|AGE-SECRET-KEY-1)[\w-]{16,}/g,
  // The output of `vault operator init`
  /(\b(?:Unseal|Recovery) Key \d{1,3}: )(?!\[left out)\S+/g,
  // curl -u root:x, etcdctl --user=root:x, ETCDCTL_USER=root:x. Not a numeric UID:GID, or "-urls=" from a wrapped
  // --client-urls.
  /((?:(?<![\w-])-u(?!rls=)\s{0,3}|--(?:proxy-)?user(?:=|\s{1,3})|\bETCDCTL_USER\\?["']?\s{0,3}[=:]\s{0,3})\\?["']?[^\s:"'\\]{1,100}:)(?!\[left out|\d+\b|\/\/)[^\s"'\\]+/gi,
  // sshpass -p x
  /(\bsshpass\s{1,3}-p\s{0,3})(?!\[left out)(?:'[^'\n]*'|"[^"\n]*"|\\"[^"\\\n]*\\"|[^\s"'\\]+)/g,
  // openssl -passin pass:x
  /(\bpass:)(?!\[left out)[^\s"'\\]+/g,
  // echo x | sudo -S, and the same for chpasswd, passwd, cryptsetup and --password-stdin
  /(\b(?:echo|printf)\s{1,3}(?:-\w+\s{1,3}|["']?%s(?:\\+n)?["']?\s{1,3}){0,2})(?![^|\n]{0,300}\[left out)[^|\n]{1,300}(?=\|\s{0,3}(?:sudo\s[^|\n]{0,60}-\w*S|(?:sudo\s{1,3})?(?:chpasswd|passwd|cryptsetup)\b|[^|\n]{0,200}--?(?:password-)?stdin\b))/g,
  // sudo -S command <<< x
  /(\bsudo\s[^|\n]{0,20}-\w*S[^|\n]{0,200}<<<\s{0,3})(?!\[left out)(?:'[^'\n]*'|"[^"\n]*"|[^\s"'\\]+)/g,
  // .netrc: login NAME password x
  /(\blogin\s{1,3}\S{1,100}\s{1,3}password\s{1,3})(?!\[left out)\S+/g,
  // XML: <password>x</password>
  new RegExp(`(<[\\w.-]{0,40}${SECRET_WORD}>)(?!\\[left out)[^<\\n]+`, 'gi'),
  new RegExp(
    // A container's variable in YAML or JSON: name: ROOT_PASSWORD, value: x
    `(\\bname\\\\?["']?:\\s{0,3}\\\\?["']?[\\w-]{0,40}${SECRET_WORD}\\\\?["']?,?\\s{0,80}\\\\?["']?value\\\\?["']?:\\s{0,3}\\\\?["']?)(?!\\[left out)[^\\s"'\\\\]+`,
    'gi',
  ),
  // Signed URLs
  /([?&](?:sig|signature|X-Amz-(?:Signature|Credential)|X-Goog-Signature|key|code)=)(?!\[left out)[^\s&"'\\]+/gi,
];

export const hideForms = (text: string, placeholder: string): string =>
  PATTERNS.reduce((redacted, pattern) => redacted.replace(pattern, `$1${placeholder}`), text);
