/** Selects the user's language and loads its catalog. */
import { type Catalogue, LANGUAGES, type Language, setLanguage } from './language.ts';
import { isWindows } from './system.ts';

const CATALOGUES: Record<Exclude<Language, 'en'>, () => Promise<{ default: Catalogue }>> = {
  fr: () => import('../../languages/fr.po'),
  ru: () => import('../../languages/ru.po'),
  zh: () => import('../../languages/zh.po'),
};

interface LanguageSources {
  argv: readonly string[];
  environment: NodeJS.ProcessEnv;
  /** False for a pipe or a file, and for a terminal that shows ASCII only. */
  isUnicodeTerminal: boolean;
}

const isLanguage = (name: string | undefined): name is Language => name !== undefined && Object.hasOwn(LANGUAGES, name);

/** `--lang`, otherwise the locale's language. Scripts read pipes and `--json`, so these stay English. */
export function chooseLanguage({ argv, environment, isUnicodeTerminal }: LanguageSources): Language {
  if (argv.includes('--json')) return 'en';
  const index = argv.findIndex((argument) => /^--lang(?:=|$)/.test(argument));
  if (index >= 0) {
    // Either --lang=fr or --lang fr.
    const requestedLanguage = argv[index]?.slice('--lang='.length) || argv[index + 1];
    return isLanguage(requestedLanguage) ? requestedLanguage : 'en';
  }
  const { LC_ALL, LC_MESSAGES, LANG } = environment;
  const localeLanguage = (LC_ALL || LC_MESSAGES || LANG || readWindowsLocale())?.slice(0, 2);
  // Linux' own console has no Chinese characters.
  const canDisplay = isUnicodeTerminal && !(localeLanguage === 'zh' && environment.TERM === 'linux');
  return canDisplay && isLanguage(localeLanguage) ? localeLanguage : 'en';
}

/** Windows has no environment variable for the locale. */
const readWindowsLocale = (): string | undefined =>
  isWindows() ? Intl.DateTimeFormat().resolvedOptions().locale : undefined;

export const loadCatalogue = async (language: Language): Promise<Catalogue | undefined> =>
  language === 'en' ? undefined : (await CATALOGUES[language]()).default;

/** Must run before any module with translated texts is loaded. */
export async function loadUserLanguage(sources: LanguageSources): Promise<void> {
  const language = chooseLanguage(sources);
  if (language !== 'en') setLanguage(language, await loadCatalogue(language));
}
