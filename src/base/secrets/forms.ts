/** Passwords and tokens that are recognized by their format. Each pattern takes linear time. */
import { SECRET_WORD } from './names.ts';

/** Group 1 is kept; the rest of the match is redacted. */
const PATTERNS: readonly RegExp[] = [
  // user:password@ or a token before a host; ssh://pi@host and sftp have a name alone.
  /(:\/\/)(?!\[left out)(?:[^\s/?#@"'\\:]{0,200}:(?!\d{1,5}(?:[/?#,;"'\s\\]|$))[^\s"'\\]{1,200}|[^\s/?#@"'\\]{0,200}:[^\s/?#@"'\\]{1,200})(?=@)/g,
  /((?<!ssh|sftp):\/\/)(?!\[left out)[^\s/?#@"'\\:]{1,200}(?=@)/g,
  // pi:password@host, but no image with its checksum and no calendar entry (UID:x@program)
  /((?<![\w:/.@-])(?!(?:uid|unit|mailto|ssh|login):)[a-z_][\w.-]{0,31}:)(?!\[left out)[^\s"'\\@/:]{4,100}(?=@(?!sha\d)[\w[])/gi,
  /\b((?:Bearer|Basic)\s+)(?![A-Z]?[a-z]+(?![\w+/.~=-]))(?=[a-z]{0,20}[A-Z0-9+/_=-])[A-Za-z0-9+/_.~=-]{6,}/g,
  // JSON Web Tokens, tokens of Vault, K3s, kubeadm, GitHub, GitLab; keys of age
  /()\beyJ[\w-]{5,}\.[\w-]{5,}(?:\.[\w-]*)?/g,
  /()\b(?:hv[sbr]\.[\w-]{20,}|[sbr]\.[A-Za-z0-9]{24,})/g,
  /()\bK10[0-9a-f]{40,}::[^\s"'\\]+/g,
  /()(?<![\w./-])(?=[a-z0-9.]{0,22}\d)(?=[a-z]{0,5}[a-z0-9]{0,6}\.[0-9a-f]{0,15}[g-z])[a-z0-9]{6}\.[a-z0-9]{16}(?![\w./-])/g,
  /()\b(?:gh[pousr]_|github_pat_|glpat-|AGE-SECRET-KEY-1)[\w-]{16,}/g,
  /(\b(?:Unseal|Recovery) Key \d{1,3}: )(?!\[left out)\S+/g,
  // curl -u root:x, etcdctl --user=root:x, ETCDCTL_USER=root:x; no user and group by number, no cut --client-urls
  /((?:(?<![\w-])-u(?!rls=)\s{0,3}|--(?:proxy-)?user(?:=|\s{1,3})|\bETCDCTL_USER\\?["']?\s{0,3}[=:]\s{0,3})\\?["']?[^\s:"'\\]{1,100}:)(?!\[left out|\d+\b|\/\/)[^\s"'\\]+/gi,
  /(\bsshpass\s{1,3}-p\s{0,3})(?!\[left out)(?:'[^'\n]*'|"[^"\n]*"|\\"[^"\\\n]*\\"|[^\s"'\\]+)/g,
  // openssl -passin pass:x
  /(\bpass:)(?!\[left out)[^\s"'\\]+/g,
  // echo x | sudo -S, and what else reads a password from standard input
  /(\b(?:echo|printf)\s{1,3}(?:-\w+\s{1,3}|["']?%s(?:\\+n)?["']?\s{1,3}){0,2})(?![^|\n]{0,300}\[left out)[^|\n]{1,300}(?=\|\s{0,3}(?:sudo\s[^|\n]{0,60}-\w*S|(?:sudo\s{1,3})?(?:chpasswd|passwd|cryptsetup)\b|[^|\n]{0,200}--?(?:password-)?stdin\b))/g,
  /(\bsudo\s[^|\n]{0,20}-\w*S[^|\n]{0,200}<<<\s{0,3})(?!\[left out)(?:'[^'\n]*'|"[^"\n]*"|[^\s"'\\]+)/g,
  // .netrc, XML, and variables of containers: name: ROOT_PASSWORD, value: x
  /(\blogin\s{1,3}\S{1,100}\s{1,3}password\s{1,3})(?!\[left out)\S+/g,
  new RegExp(`(<[\\w.-]{0,40}${SECRET_WORD}>)(?!\\[left out)[^<\\n]+`, 'gi'),
  new RegExp(
    `(\\bname\\\\?["']?:\\s{0,3}\\\\?["']?[\\w-]{0,40}${SECRET_WORD}\\\\?["']?,?\\s{0,80}\\\\?["']?value\\\\?["']?:\\s{0,3}\\\\?["']?)(?!\\[left out)[^\\s"'\\\\]+`,
    'gi',
  ),
  // Signed URLs
  /([?&](?:sig|signature|X-Amz-(?:Signature|Credential)|X-Goog-Signature|key|code)=)(?!\[left out)[^\s&"'\\]+/gi,
];

export const hideForms = (text: string, note: string): string =>
  PATTERNS.reduce((rest, pattern) => rest.replace(pattern, `$1${note}`), text);
