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

export function setLanguage(chosen: Language, translations?: Catalogue): void {
  language = chosen;
  catalogue = translations;
  const used = new Intl.PluralRules(chosen).resolvedOptions().pluralCategories;
  pluralForms = PLURAL_ORDER.filter((form) => used.includes(form));
}

/** Renders texts in a language other than the user's, such as texts stored on a host. */
export function withLanguage<T>(chosen: Language, translations: Catalogue | undefined, render: () => T): T {
  const before = [language, catalogue] as const;
  setLanguage(chosen, translations);
  try {
    return render();
  } finally {
    setLanguage(...before);
  }
}

export const getLanguage = (): Language => language;

/** For dates. */
export const getLocale = (): string => (language === 'en' ? 'en-GB' : language);

/** Id of a message in the catalogs: placeholders are numbered. */
const toMessageId = (texts: readonly string[]): string =>
  texts.reduce((id, text, index) => `${id}{${index - 1}}${text}`);

const fill = (text: string, values: readonly unknown[]): string =>
  text.replace(/\{(\d+)\}/g, (slot, index: string) => (Number(index) in values ? String(values[Number(index)]) : slot));

const CHINESE = '[\\u3400-\\u9fff，。；：？！、（）]';
const BLANKS = new RegExp(`(?<=${CHINESE}) (?=${CHINESE})`, 'g');

/** Chinese has spaces only next to Latin words, and a translator cannot know which script a value is in. */
const joinChinese = (text: string): string => (language === 'zh' ? text.replace(BLANKS, '') : text);

/** Tags a text that users read. A text without a translation stays English. */
export function t(texts: TemplateStringsArray, ...values: readonly unknown[]): string {
  const translated = catalogue?.[toMessageId(texts)];
  if (typeof translated === 'string') return joinChinese(fill(translated, values));
  return texts.reduce((text, part, index) => `${text}${values[index - 1]}${part}`);
}

/** "1 day", "3 days": the plural's form depends on the number and the language. */
export function translateCount(count: number, noun: string): string {
  const forms = catalogue?.[`{0} ${noun}`];
  if (!Array.isArray(forms)) return `${count} ${noun}${count === 1 ? '' : 's'}`;
  const form = pluralForms.indexOf(new Intl.PluralRules(language).select(count));
  return fill(forms[Math.min(form, forms.length - 1)] ?? '', [count]);
}

/** "3 days ago", "in 3 days". Some languages inflect the noun here, so {@link translateCount} does not fit. */
export function translateRelativeTime(count: number, unit: 'minute' | 'hour' | 'day' | 'year'): string {
  if (catalogue !== undefined) return new Intl.RelativeTimeFormat(language).format(count, unit);
  const amount = translateCount(Math.abs(count), unit);
  return count < 0 ? `${amount} ago` : `in ${amount}`;
}
