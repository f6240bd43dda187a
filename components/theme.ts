/**
 * Colors by role. Only the 16 standard colors are used, because users configure them. Color is never the only
 * carrier of information.
 */

export type Role = 'accent' | 'ok' | 'warn' | 'bad' | 'dim';

/**
 * ANSI color names in Ink. Dim text uses the faint attribute: "bright black" equals the background in some palettes
 * (Solarized).
 */
export const COLORS: Record<Exclude<Role, 'dim'>, string> = {
  accent: 'cyan',
  ok: 'green',
  warn: 'yellow',
  bad: 'red',
};
