/** Turns the same file of several hosts into one Jinja template and the values in which the hosts differ. */

export type Values = Record<string, string>;

export interface Template {
  /** For Ansible's template module. */
  text: string;
  /** The template's variables for each host, in the order of the texts. */
  values: Values[];
}

/**
 * Matches one setting, such as `ETCD_NAME="pi1"` or `ExecStart=/usr/bin/etcd`. It captures the other lines above it, its name,
 * its quote, if any, and its value.
 */
const SETTINGS = /((?:(?![A-Za-z_]+=).*\n)*)([A-Za-z_]+)=("?)(.*)\3\n/gy;

interface Setting {
  name: string;
  /** The comments and other lines above the setting. */
  before: string;
  quote: string;
  value: string;
}

/** What Jinja would read as the beginning of an expression, a block or a comment. */
export const hasJinja = (text: string): boolean => /\{[{%#]/.test(text);

const escapeJinja = (text: string): string => text.replace(/\{[{%#]/g, (mark) => `{{ '${mark}' }}`);

/** `etcd_name` for `ETCD_NAME`, `etcd_exec_start` for `ExecStart`. */
const toVariable = (name: string): string =>
  `etcd_${name.replace(/^ETCD_/, '').replace(/([a-z])(?=[A-Z])/g, '$1_')}`.toLowerCase();

/** @returns the settings by name, with a number if a unit repeats it, and as `rest` the text after the last one */
function parseSettings(text: string): { settings: Map<string, Setting>; rest: string } {
  const settings = new Map<string, Setting>();
  let end = 0;
  for (const [whole, before = '', name = '', quote = '', value = ''] of text.matchAll(SETTINGS)) {
    const repeats = [...settings.values()].filter((each) => each.name === name).length;
    settings.set(repeats === 0 ? name : `${name}_${repeats + 1}`, { name, before, quote, value });
    end += whole.length;
  }
  return { settings, rest: text.slice(end) };
}

/**
 * Settings that are the same on all hosts stay text. The others become variables, and a setting that only some hosts have is
 * written only where its variable is defined.
 */
export function createTemplate(texts: readonly string[]): Template {
  const parsedFiles = texts.map(parseSettings);
  // The names of all hosts' settings, merged in the order of the files.
  const names: string[] = [];
  for (const { settings } of parsedFiles) {
    let previousIndex = -1;
    for (const name of settings.keys()) {
      // A setting that only some hosts have is inserted after the one that precedes it on this host.
      if (!names.includes(name)) names.splice(previousIndex + 1, 0, name);
      previousIndex = names.indexOf(name);
    }
  }
  const values: Values[] = texts.map(() => ({}));
  const lines = names.map((name) => {
    const settingByHost = parsedFiles.map(({ settings }) => settings.get(name));
    const [first] = settingByHost.filter((each) => each !== undefined);
    if (first === undefined) return '';
    const { before, quote } = first;
    const start = `${escapeJinja(before)}${first.name}=${quote}`;
    if (settingByHost.every((each) => each?.value === first.value))
      return `${start}${escapeJinja(first.value)}${quote}\n`;
    const variable = toVariable(name);
    settingByHost.forEach((each, index) => {
      const hostValues = values[index];
      if (each && hostValues) hostValues[variable] = each.value;
    });
    const line = `${start}{{ ${variable} }}${quote}\n`;
    return settingByHost.includes(undefined) ? `{% if ${variable} is defined %}\n${line}{% endif %}\n` : line;
  });
  return { text: lines.join('') + escapeJinja(parsedFiles[0]?.rest ?? ''), values };
}
