import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { chooseLanguage } from '../../src/base/choose-language.ts';
import { formatCount } from '../../src/base/format.ts';
import { getLanguage, setLanguage, t, withLanguage } from '../../src/base/language.ts';
import { pretendPlatform } from '../setup/platform.ts';

afterEach(() => setLanguage('en'));

describe('a translated text', () => {
  it('may have its values in another order, or leave one out', () => {
    setLanguage('ru', { '{0} of {1} are up': 'Из {1} работает {0}', '{0} {1} down': '{0}: нет связи' });
    expect(t`${2} of ${3} are up`).toBe('Из 3 работает 2');
    expect(t`${'pi1'} ${'is'} down`).toBe('pi1: нет связи');
  });

  it('keeps what a value contains, also a placeholder', () => {
    setLanguage('fr', { 'Host {0} and {1}': 'Hôtes {0} et {1}' });
    expect(t`Host ${'{1}'} and ${'$&'}`).toBe('Hôtes {1} et $&');
  });

  it('can be in the language of a host for once', () => {
    setLanguage('fr', { 'Host {0}': 'Hôte {0}' });
    const render = () => t`Host ${'pi1'}`;
    expect(withLanguage('ru', { 'Host {0}': 'Узел {0}' }, render)).toBe('Узел pi1');
    expect(withLanguage('en', undefined, render)).toBe('Host pi1');
    expect([getLanguage(), render()]).toEqual(['fr', 'Hôte pi1']);
  });

  it('loses blanks between Chinese words, in Chinese only', () => {
    const catalogue = { 'Host {0}': '主机 {0}' };
    const render = () => [t`Host ${'厨房'}`, t`Host ${'pi1'}`].join();
    expect(withLanguage('zh', catalogue, render)).toBe('主机厨房,主机 pi1');
    expect(withLanguage('fr', catalogue, render)).toBe('主机 厨房,主机 pi1');
  });

  it('stays English where the catalogue lacks it', () => {
    setLanguage('fr', {});
    expect(t`Host ${'pi1'} of {host}`).toBe('Host pi1 of {host}');
    expect(formatCount(2, 'day')).toBe('2 days');
  });

  it('has the plural of its number', () => {
    setLanguage('ru', { '{0} day': ['{0} день', '{0} дня', '{0} дней'] });
    expect([1, 3, 5, 11, 21].map((count) => formatCount(count, 'day'))).toEqual([
      '1 день',
      '3 дня',
      '5 дней',
      '11 дней',
      '21 день',
    ]);
    setLanguage('fr', { '{0} day': ['{0} jour', '{0} jours'] });
    expect([0, 1, 2].map((count) => formatCount(count, 'day'))).toEqual(['0 jour', '1 jour', '2 jours']);
  });
});

describe('the language', () => {
  const choose = (argv: string[], environment: NodeJS.ProcessEnv = {}, isUnicodeTerminal = true) =>
    chooseLanguage({ argv, environment, isUnicodeTerminal });

  it.each([
    [{ LANG: 'fr_FR.UTF-8' }, 'fr'],
    [{ LANG: 'fr_FR.UTF-8', LC_MESSAGES: 'ru_RU.UTF-8' }, 'ru'],
    [{ LANG: 'fr_FR.UTF-8', LC_ALL: 'C.UTF-8' }, 'en'],
    [{ LC_ALL: '', LANG: 'zh_TW.UTF-8' }, 'zh'],
    [{ LANG: 'zh_CN.UTF-8', TERM: 'linux' }, 'en'],
    [{ LANG: 'pt_BR.UTF-8' }, 'en'],
  ])('follows the locale %j', (environment, language) => {
    expect(choose([], environment)).toBe(language);
  });

  it('is what --lang says, before the locale', () => {
    expect(choose(['--lang', 'zh'], { LANG: 'fr_FR.UTF-8' })).toBe('zh');
    expect(choose(['new', '--lang=ru'], {}, false)).toBe('ru');
    expect(choose(['--lang', 'constructor'], { LANG: 'fr_FR.UTF-8' })).toBe('en');
    expect(choose(['--lang', 'en'], { LANG: 'fr_FR.UTF-8' })).toBe('en');
  });

  it('is English in pipes and in JSON, which scripts read', () => {
    expect(choose([], { LANG: 'fr_FR.UTF-8' }, false)).toBe('en');
    expect(choose(['health', '--json', '--lang', 'fr'])).toBe('en');
  });
});

it('without variables only Windows has a language, that of the system', () => {
  const spy = vi.spyOn(Intl.DateTimeFormat.prototype, 'resolvedOptions').mockReturnValue({ locale: 'fr-FR' } as never);
  onTestFinished(() => spy.mockRestore());
  const choose = () => chooseLanguage({ argv: [], environment: {}, isUnicodeTerminal: true });
  expect(choose()).toBe('en');
  pretendPlatform('win32');
  expect(choose()).toBe('fr');
});
