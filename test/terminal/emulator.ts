/** The part of a terminal that Screen uses: cursor moves, erasing, printing, scrolling. */
export class Terminal {
  rows: string[][] = [[]];
  row = 0;
  column = 0;
  written = 0;
  shown = true;
  saved = [0, 0];
  constructor(
    readonly columns: number,
    readonly height: number,
  ) {}

  write(text: string): void {
    this.written += text.length;
    for (const [token, parameter, letter] of text.matchAll(/\x1b\[(\??\d*)([A-Za-z])|\x1b[78]|[\s\S]/g))
      this.#apply(token, parameter ?? '', letter);
  }

  #apply(token: string, parameter: string, letter: string | undefined): void {
    const count = Number(parameter || 1);
    if (letter === 'A') this.row = Math.max(this.#top(), this.row - count);
    else if (letter === 'B') this.row = Math.min(this.#top() + this.height - 1, this.row + count);
    else if (letter === 'C') this.column += count;
    else if (token === '\x1b7') this.saved = [this.row, this.column];
    else if (token === '\x1b8') [this.row = 0, this.column = 0] = this.saved;
    else if (letter === 'K') this.#line().splice(this.column);
    else if (letter === 'J') {
      this.#line().splice(this.column);
      this.rows.splice(this.row + 1);
    } else if (letter === 'h' || letter === 'l') {
      if (parameter === '?25') this.shown = letter === 'h';
    } else if (token === '\r') this.column = 0;
    else if (token === '\n') {
      this.row++;
      this.#line();
    } else this.#line()[this.column++] = token;
  }

  /** The first row of the window; what is above is history. */
  #top(): number {
    return Math.max(0, this.rows.length - this.height);
  }

  #line(): string[] {
    while (this.rows.length <= this.row) this.rows.push([]);
    return this.rows[this.row] ?? [];
  }

  text(): string[] {
    return this.rows.map((cells) =>
      Array.from(cells, (cell) => cell ?? ' ')
        .join('')
        .trimEnd(),
    );
  }
}
