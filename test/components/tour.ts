/** Leads through a screen by its keys, and writes down each frame and what the screen asks of its caller. */
import type { ReactNode } from 'react';
import { expect } from 'vitest';
import { type Drawing, draw, settle } from './draw.tsx';

export class Tour {
  readonly #notes: string[] = [];
  /** Not yet waited for. */
  readonly #calls: string[] = [];
  #drawing: Drawing | undefined;

  /** A callback of the screen. Its calls are written down. */
  readonly record =
    (name: string) =>
    (...values: unknown[]): void => {
      this.#calls.push(`${name}(${values.flatMap((each) => JSON.stringify(each) ?? []).join(', ')})`);
    };

  open(title: string, tree: ReactNode, columns = 60, rows = 24): void {
    this.close();
    this.#notes.push(`=== ${title}`);
    this.#drawing = draw(tree, { columns, rows });
  }

  close(): void {
    this.#drawing?.close();
  }

  /** Presses the keys and waits for a frame with the text. @returns the frame */
  async reach(wanted: string | RegExp, ...keys: string[]): Promise<string> {
    await this.#press(keys, (frame) => (typeof wanted === 'string' ? frame.includes(wanted) : wanted.test(frame)));
    return this.#read();
  }

  /** As {@link reach}, and writes the frame down. */
  async see(wanted: string | RegExp, ...keys: string[]): Promise<void> {
    const frame = await this.reach(wanted, ...keys);
    this.#notes.push(`--- ${formatKeys(keys)}`.trim(), frame);
  }

  /** Presses the keys, waits for a call, and writes down all calls since the last one. */
  async call(...keys: string[]): Promise<void> {
    await this.#press(keys, () => this.#calls.length > 0);
    this.#notes.push(`${`--- ${formatKeys(keys)}`.trim()} → ${this.#calls.splice(0).join(' ')}`);
  }

  /** After a change of a text: npx vitest run test/components/tours -u */
  async compare(name: string): Promise<void> {
    this.close();
    await expect([...this.#notes, ...this.#calls, ''].join('\n')).toMatchFileSnapshot(`${name}.txt`);
  }

  #read(): string {
    return (this.#drawing?.text() ?? '')
      .replaceAll(/[⠋⠙⠸⠴⠦⠇]/g, '⠋')
      .replaceAll(/ +$/gm, '')
      .trimEnd();
  }

  async #press(keys: readonly string[], isReady: (frame: string) => boolean): Promise<void> {
    await this.#drawing?.press(...keys);
    for (let before = '', tries = 0; tries < 1000; tries++) {
      const frame = this.#read();
      if (frame === before && isReady(frame)) return;
      before = frame;
      await settle(2);
    }
    throw new Error(`not reached by ${formatKeys(keys)}:\n${this.#read()}`);
  }
}

const NAMES: Readonly<Record<string, string>> = {
  '\r': 'enter',
  '\t': 'tab',
  ' ': 'space',
  '\x1b': 'esc',
  '\x1b[A': 'up',
  '\x1b[B': 'down',
  '\x1b[C': 'right',
  '\x1b[D': 'left',
  '\x1b[Z': 'shift-tab',
  '\x7f': 'backspace',
};
export const [RIGHT, LEFT, SHIFT_TAB] = ['\x1b[C', '\x1b[D', '\x1b[Z'];
export const paste = (text: string): string => `\x1b[200~${text}\x1b[201~`;

const formatKeys = (keys: readonly string[]): string =>
  keys
    .map((key) => {
      const code = key.charCodeAt(0);
      if (key.startsWith('\x1b[200~')) return 'paste';
      if (key.length > 20) return `${key.length} letters`;
      return NAMES[key] ?? (code < 27 ? `^${String.fromCharCode(code + 64)}` : key);
    })
    .join(' ');

/** A service that never answers. */
export const hang = (): Promise<never> => new Promise(() => {});

/** An answer that comes when the test says so. */
export function defer<T>() {
  let resolve: (value: T) => void = () => {};
  let reject: (error: unknown) => void = () => {};
  const promise = new Promise<T>((...ends) => {
    [resolve, reject] = ends;
  });
  return { promise, resolve, reject };
}
