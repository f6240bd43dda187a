/** Secrets that this run read from prompts, files and variables. They are redacted in every encoding. */

/** Shorter values occur in any text: redacting them would damage it and reveal the secret. */
const SHORTEST = 4;
const SHORTEST_WORD = 6;
/** Words in this program's own texts that are also weak passwords. */
const OWN_WORDS = /^(?:password|passphrase|secret|token|cluster|member|healthy)$/i;

const known = new Set<string>();
/** Names of clusters and hosts. A password may be the same word, and hiding it would make every text and command useless. */
const names = new Set<string>();
let pattern: RegExp | undefined;
let changes = 0;

/** Call it where a secret enters the program. */
export function registerSecret(value: string | undefined): void {
  const secret = value?.trim() ?? '';
  if (known.has(secret) || secret.length < SHORTEST || OWN_WORDS.test(secret)) return;
  if (secret.length < SHORTEST_WORD && /^[a-z]*\d*$/i.test(secret)) return;
  known.add(secret);
  noteChange();
}

export function keepNamesReadable(words: readonly string[]): void {
  for (const word of words) {
    if (names.has(word)) continue;
    names.add(word);
    noteChange();
  }
}

/** For the next run in the same process, whose texts may contain ordinary words that were a password in this one. */
export function forgetKnown(): void {
  known.clear();
  names.clear();
  noteChange();
}

function noteChange(): void {
  pattern = undefined;
  changes++;
}

/** Grows with each secret and name. */
export const countChanges = (): number => changes;

export function hideKnown(text: string, note: string): string {
  if (known.size === 0) return text;
  pattern ??= buildPattern();
  return text.replace(pattern, () => note);
}

function buildPattern(): RegExp {
  const forms = [...known].filter((secret) => !names.has(secret)).flatMap(listForms);
  // An empty pattern would match everywhere.
  return new RegExp([...new Set(forms)].sort((a, b) => b.length - a.length).join('|') || '(?!)', 'g');
}

/** Patterns for the literal value and for its JSON, URL, shell and base64 encodings. */
function listForms(secret: string): string[] {
  const plain = [
    secret,
    JSON.stringify(secret).slice(1, -1),
    encodeURIComponent(secret),
    secret.replaceAll("'", "'\\''"),
  ].map(escapePattern);
  // A plain word may be a part of a name: the password "raspberry" on the host raspberrypi.
  const isWord = /^(?:[a-z]+|\d+)$/i.test(secret);
  return [...(isWord ? plain.map((each) => `(?<![\\w./-])${each}(?![\\w.-])`) : plain), ...listBase64(secret)];
}

/** The base64 characters that do not depend on the surrounding bytes. */
const listBase64 = (secret: string): string[] =>
  [0, 1, 2].flatMap((offset) => {
    const bytes = Buffer.concat([Buffer.alloc(offset), Buffer.from(secret)]);
    const inner = bytes.toString('base64').slice(Math.ceil((offset * 4) / 3), Math.floor((bytes.length * 4) / 3));
    return inner.length < SHORTEST_WORD
      ? []
      : [inner, inner.replaceAll('+', '-').replaceAll('/', '_')].map(escapePattern);
  });

const escapePattern = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
