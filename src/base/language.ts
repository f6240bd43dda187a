/**
 * Translation. The code holds the English texts, tagged with `t`; the catalogs in languages/ translate them. A text is
 * translated when its code runs, often at module load, so the language must be set first.
 */

export const LANGUAGES = { en: 'English', fr: 'Français', ru: 'Русский', zh: '中文' } as const;
export type Language = keyof typeof LANGUAGES;

/** Translations by message id; an array holds the plural forms, in the order of `PLURAL_ORDER`. */
export type Catalogue = Readonly<Record<string, string | readonly string[]>>;

const PLURAL_ORDER: readonly Intl.LDMLPluralRule[] = ['one', 'few', 'many', 'other'];

let language: Language = 'en';
let catalogue: Catalogue | undefined;
let pluralForms: readonly string[] = [];

export function setLanguage(newLanguage: Language, translations?: Catalogue): void {
  language = newLanguage;
  catalogue = translations;
  const usedForms = new Intl.PluralRules(newLanguage).resolvedOptions().pluralCategories;
  pluralForms = PLURAL_ORDER.filter((form) => usedForms.includes(form));
}

/** Renders texts in a language other than the user's, such as texts stored on a host. */
export function withLanguage<T>(newLanguage: Language, translations: Catalogue | undefined, render: () => T): T {
  const previous = [language, catalogue] as const;
  setLanguage(newLanguage, translations);
  try {
    return render();
  } finally {
    setLanguage(...previous);
  }
}

export const getLanguage = (): Language => language;

/** The locale in which dates are formatted. */
export const getLocale = (): string => (language === 'en' ? 'en-GB' : language);

/** The id of a message in the catalogs: its English text with numbered placeholders, such as "Copied {0}.". */
const toMessageId = (texts: readonly string[]): string =>
  texts.reduce((id, text, index) => `${id}{${index - 1}}${text}`);

const fillPlaceholders = (text: string, values: readonly unknown[]): string =>
  text.replace(/\{(\d+)\}/g, (slot, index: string) => (Number(index) in values ? String(values[Number(index)]) : slot));

const CHINESE = '[\\u3400-\\u9fff，。；：？！、（）]';
const SPACES_WITHIN_CHINESE = new RegExp(`(?<=${CHINESE}) (?=${CHINESE})`, 'g');

/**
 * Removes spaces between Chinese characters. Translations put spaces around placeholders, which is right only if the
 * value turns out to be a Latin word.
 */
const joinChinese = (text: string): string => (language === 'zh' ? text.replace(SPACES_WITHIN_CHINESE, '') : text);

/** Tags a text that users read. A text without a translation stays English. */
export function t(texts: TemplateStringsArray, ...values: readonly unknown[]): string {
  const translated = catalogue?.[toMessageId(texts)];
  if (typeof translated === 'string') return joinChinese(fillPlaceholders(translated, values));
  return texts.reduce((text, part, index) => `${text}${values[index - 1]}${part}`);
}

/** "1 day", "3 days": the plural's form depends on the number and the language. */
export function translateCount(count: number, noun: string): string {
  const forms = catalogue?.[`{0} ${noun}`];
  if (!Array.isArray(forms)) return `${count} ${noun}${count === 1 ? '' : 's'}`;
  const form = pluralForms.indexOf(new Intl.PluralRules(language).select(count));
  return fillPlaceholders(forms[Math.min(form, forms.length - 1)] ?? '', [count]);
}

/**
 * "3 days ago", "in 3 days". Some languages inflect the noun here, so {@link translateCount} does not fit.
 * @param count negative for the past
 */
export function translateRelativeTime(count: number, unit: 'minute' | 'hour' | 'day' | 'year'): string {
  if (catalogue !== undefined) return new Intl.RelativeTimeFormat(language).format(count, unit);
  const amount = translateCount(Math.abs(count), unit);
  return count < 0 ? `${amount} ago` : `in ${amount}`;
}
