/**
 * Replaces each `@NAME@` in a script. The values are constants of this program and are not quoted; data goes to a script as arguments or input.
 * @throws Error for a name without a value
 */
export const fillScript = (script: string, values: Readonly<Record<string, string | number>>): string =>
  script.replace(/@([A-Z][A-Z_]+)@/g, (_placeholder, name: string) => {
    if (values[name] === undefined) throw new Error(`no value for @${name}@`);
    return String(values[name]);
  });
