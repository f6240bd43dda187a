/**
 * Reads typed, pasted or piped lines. Lines that arrive early answer the next prompts. Between prompts the terminal
 * is in its normal mode.
 */

import { createInterface, type Interface } from 'node:readline';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { describeSizeLimit } from '../../base/regular-file.ts';
import { findPathMatches } from '../../terminal/complete-path.ts';

export interface LineStreams {
  input: NodeJS.ReadableStream & { isTTY?: boolean; readableEnded?: boolean; setRawMode?(on: boolean): unknown };
  output: NodeJS.WritableStream & { columns?: number };
  /** Aborting it cancels the prompt. */
  signal: AbortSignal;
  /** The terminal can move its cursor, so the line is editable. Otherwise no escape sequence is written. */
  canEdit: boolean;
}

/** One reader for each input: a second one would lose lines that the first has buffered. */
const sources = new WeakMap<object, LineSource>();

export function getLineSource(streams: LineStreams): LineSource {
  const existing = sources.get(streams.input);
  if (existing !== undefined) return existing.with(streams);
  const created = new LineSource(streams);
  sources.set(streams.input, created);
  return created;
}

export class LineSource {
  #streams: LineStreams;
  /** Complete lines that arrived before their prompt. */
  #bufferedLines: string[] = [];
  /** The end of a paste, which has no line break yet. */
  #partialLine = '';
  #pipe: Interface | undefined;
  #hasEnded = false;

  constructor(streams: LineStreams) {
    this.#streams = streams;
  }

  /** Uses these streams and their signal from now on, and keeps the buffered lines. */
  with(streams: LineStreams): this {
    this.#streams = streams;
    return this;
  }

  /** Buffered lines will answer the next prompt. */
  get hasPending(): boolean {
    return this.#bufferedLines.length > 0;
  }

  /** The other lines of a paste. A pipe gives none, as it may already hold the answers to later questions. */
  takePasted(): string[] {
    if (this.#streams.input.isTTY !== true) return [];
    const lines = [...this.#bufferedLines.splice(0), this.#partialLine];
    this.#partialLine = '';
    return lines;
  }

  /**
   * @param rejected text that is offered again for editing
   * @throws WizardError `interrupted` (Ctrl-C, signal), `no-terminal` when the input has ended
   */
  async ask(prompt: string, rejected = ''): Promise<string> {
    const { output, input } = this.#streams;
    const bufferedLine = this.#bufferedLines.shift();
    if (bufferedLine !== undefined) {
      output.write(`${prompt}${bufferedLine}\n`);
      return bufferedLine;
    }
    if (input.isTTY !== true) output.write(prompt);
    return input.isTTY === true ? this.#askTerminal(prompt, rejected) : this.#askPipe();
  }

  /**
   * Reads lines as they are, up to Ctrl-D or an empty line that arrives alone. Empty lines inside a paste belong to it.
   * @throws WizardError `interrupted`
   */
  async paste(): Promise<string> {
    const lines: string[] = [];
    for (;;) {
      const line = await undefinedAtEnd(this.ask(''));
      const isAlone = this.#bufferedLines.length === 0 && this.#partialLine === '';
      // An empty line that arrives alone was typed, not pasted. It ends the text, or is ignored before the text begins.
      if (line === undefined || (line === '' && isAlone && lines.length > 0)) return lines.join('\n');
      if (line !== '' || !isAlone) lines.push(line);
      for (const each of this.#bufferedLines.splice(0)) lines.push(each);
    }
  }

  /** Reads a line without echo. */
  async secret(prompt: string): Promise<string> {
    const { input, output } = this.#streams;
    if (input.isTTY !== true || input.setRawMode === undefined) return this.ask(prompt);
    output.write(prompt);
    input.setRawMode(true);
    try {
      return await readSecret(input, this.#streams.signal);
    } finally {
      input.setRawMode(false);
      input.pause();
      output.write('\n');
    }
  }

  /** Releases a pipe so that the process can exit. A terminal is released after every prompt. */
  close(): void {
    // Pausing a closed reader throws.
    if (!this.#hasEnded) this.#pipe?.pause();
  }

  #askTerminal(prompt: string, rejected: string): Promise<string> {
    const { input, output, signal, canEdit } = this.#streams;
    // A new reader would wait forever, because a stream reports its end only once.
    if (input.readableEnded) return Promise.reject(createInputEndedError());
    const reader = createInterface({ input, output, terminal: canEdit, historySize: 0, completer: completePath });
    return new Promise<string>((resolve, reject) => {
      const lines: string[] = [];
      const closeAnd = (finish: () => void) => {
        signal.removeEventListener('abort', onAbort);
        // A paste arrives in one piece, so all its lines have been read by now.
        this.#partialLine = reader.line ?? '';
        reader.close();
        this.#bufferedLines.push(...lines);
        finish();
      };
      let isDone = false;
      const onAbort = () => {
        isDone = true;
        output.write('\n');
        closeAnd(() => reject(createPromptInterruptedError()));
      };
      const finishOnce = (finish: () => void) => {
        if (isDone) return;
        isDone = true;
        setImmediate(() => closeAnd(finish));
      };
      reader.on('line', (line) => {
        lines.push(removePasteMarks(line));
        // `closeAnd` has moved `lines` into the buffer by then. The first one is the answer, and the others stay there.
        finishOnce(() => resolve(this.#bufferedLines.shift() ?? ''));
      });
      reader.on('SIGINT', onAbort);
      reader.on('close', () => finishOnce(() => reject(createInputEndedError())));
      signal.addEventListener('abort', onAbort, { once: true });
      if (signal.aborted) return onAbort();
      reader.setPrompt(prompt);
      reader.prompt();
      const prefilled = this.#partialLine || (canEdit ? rejected : '');
      if (prefilled !== '') reader.write(prefilled);
      this.#partialLine = '';
    });
  }

  #askPipe(): Promise<string> {
    const { input, output, signal } = this.#streams;
    if (this.#pipe === undefined) {
      this.#pipe = createInterface({ input, terminal: false });
      this.#pipe.on('line', (line) => this.#bufferedLines.push(line));
      this.#pipe.on('close', () => {
        this.#hasEnded = true;
      });
    }
    const pipe = this.#pipe;
    return new Promise<string>((resolve, reject) => {
      let waitingBytes = 0;
      // readline would collect a line without an end until the memory is full.
      const count = (chunk: Buffer | string) => {
        waitingBytes += chunk.length;
        if (waitingBytes <= MAX_BYTES.answer) return;
        stop();
        output.write('\n');
        reject(
          new WizardError('bad-input', t`Cannot read the answer on standard input.`, {
            why: describeSizeLimit(MAX_BYTES.answer),
          }),
        );
      };
      const stop = () => {
        input.off('data', count);
        for (const event of ['line', 'close'] as const) pipe.off(event, poll);
        signal.removeEventListener('abort', poll);
        if (!this.#hasEnded) pipe.pause();
      };
      const poll = () => {
        const line = this.#bufferedLines.shift();
        if (line === undefined && !this.#hasEnded && !signal.aborted) return;
        stop();
        output.write('\n');
        if (signal.aborted) reject(createPromptInterruptedError());
        else if (line === undefined) reject(createInputEndedError());
        else resolve(line);
      };
      for (const event of ['line', 'close'] as const) pipe.on(event, poll);
      signal.addEventListener('abort', poll, { once: true });
      input.on('data', count);
      if (!this.#hasEnded) pipe.resume();
      poll();
    });
  }
}

/** Like a shell, Tab completes a path at any prompt. */
function completePath(line: string): [names: string[], typed: string] {
  const { names, typed } = findPathMatches(line);
  return [names, typed];
}

const CTRL_C = '\x03';
const CTRL_D = '\x04';
const CTRL_U = '\x15';
const BACKSPACES = ['\x7f', '\b'];

/** Backspace deletes a character, and Ctrl-U the line. Other control characters are ignored. */
function editSecret(typed: string, character: string): string {
  if (BACKSPACES.includes(character)) return [...typed].slice(0, -1).join('');
  if (character === CTRL_U) return '';
  return character >= ' ' ? typed + character : typed;
}

/** Reads up to Enter from a terminal in raw mode. */
function readSecret(input: LineStreams['input'], signal: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    let typed = '';
    const stop = (finish: () => void) => {
      input.off('data', onData);
      input.off('end', onEnd);
      signal.removeEventListener('abort', onAbort);
      finish();
    };
    const onAbort = () => stop(() => reject(createPromptInterruptedError()));
    const onEnd = () => stop(() => reject(createInputEndedError()));
    const onData = (chunk: Buffer | string) => {
      // The pattern removes the terminal's marks around pasted text.
      for (const character of chunk.toString('utf8').replace(/\x1b\[20[01]~/g, '')) {
        if (character === '\r' || character === '\n') return stop(() => resolve(typed));
        if (character === CTRL_C) return onAbort();
        if (character === CTRL_D && typed === '') return onEnd();
        typed = editSecret(typed, character);
      }
    };
    input.on('data', onData);
    input.on('end', onEnd);
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) return onAbort();
    input.resume();
  });
}

/** Some terminals mark pasted text without being asked to. */
const removePasteMarks = (line: string): string => line.replace(/\x1b?\[20[01]~/g, '');

export const createPromptInterruptedError = (): WizardError => new WizardError('interrupted', t`Interrupted.`);
const INPUT_ENDED = t`Input ended before all questions were answered.`;
/** After Ctrl-D, or at the end of a pipe. */
export const isInputEnded = (thrown: unknown): boolean =>
  thrown instanceof WizardError && thrown.message === INPUT_ENDED;
const createInputEndedError = (): WizardError =>
  new WizardError('no-terminal', INPUT_ENDED, {
    next: [t`Answer the questions in a terminal, or pass all answers on standard input, one per line.`],
  });

/** Resolves to undefined at the end of the input, for prompts where that is no error. */
export const undefinedAtEnd = <T>(answer: Promise<T>): Promise<T | undefined> =>
  answer.catch((thrown: unknown) => {
    if (isInputEnded(thrown)) return undefined;
    throw thrown;
  });
