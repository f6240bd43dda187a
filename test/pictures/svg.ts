/** A frame of a terminal as a picture: each run of equal style is a text of its own, as wide as its cells. Pure. */

/** The 16 colours on a dark background; only these are ever used. */
const COLOURS = [
  '#1d1f21',
  '#e06c75',
  '#98c379',
  '#e5c07b',
  '#61afef',
  '#c678dd',
  '#56b6c2',
  '#d7dae0',
  '#7f848e',
  '#ef7b85',
  '#a9d489',
  '#f0d08b',
  '#78beff',
  '#d78cec',
  '#6fc7d3',
  '#ffffff',
];
const FOREGROUND = COLOURS[7];
const BACKGROUND = '#16181c';
const CELL = 8.4;
const LINE = 19;

const escapeXml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

interface Style {
  bold?: boolean;
  dim?: boolean;
  inverse?: boolean;
  colour?: string | undefined;
}

interface Run extends Style {
  text: string;
  /** Where it begins, in cells. */
  column: number;
}

/** tmux carries a style over from one line to the next. Each of these lines begins with the style that it inherits. */
export function splitLines(frame: string): string[] {
  let inherited = '';
  return frame.split('\n').map((text) => {
    const line = inherited + text;
    const sequences = line.match(/\x1b\[[\d;]*m/g) ?? [];
    const lastReset = sequences.findLastIndex((each) => /\[0?[;m]/.test(each));
    inherited = sequences.slice(Math.max(lastReset, 0)).join('');
    return line;
  });
}

/** One line of `capture-pane -e` as runs of equal style. */
function runsOf(line: string): Run[] {
  const runs: Run[] = [];
  let style: Style = {};
  let column = 0;
  for (const part of line.split(/(\x1b\[[\d;]*m)/)) {
    const codes = /^\x1b\[([\d;]*)m$/.exec(part);
    if (codes) {
      for (const code of (codes[1] || '0').split(';').map(Number)) {
        if (code === 0) style = {};
        else if (code === 1) style = { ...style, bold: true };
        else if (code === 2) style = { ...style, dim: true };
        else if (code === 7) style = { ...style, inverse: true };
        else if (code === 22) style = { ...style, bold: false, dim: false };
        else if (code === 27) style = { ...style, inverse: false };
        else if (code >= 30 && code <= 37) style = { ...style, colour: COLOURS[code - 30] };
        else if (code >= 90 && code <= 97) style = { ...style, colour: COLOURS[code - 90 + 8] };
        else if (code === 39) style = { ...style, colour: undefined };
      }
    } else if (part !== '') {
      runs.push({ ...style, text: part, column });
      column += [...part].length;
    }
  }
  return runs;
}

/** @param frame as tmux captures it with `-e`: text and SGR sequences alone */
export function svg(frame: string, title: string, columns = 80): string {
  const lines = splitLines(frame.replace(/\n+$/, ''));
  return drawWindow(lines.flatMap(drawLine), title, { rows: lines.length, columns });
}

export const drawLine = (line: string, row: number): string[] =>
  runsOf(line)
    .filter(({ text, inverse }) => text.trim() !== '' || inverse)
    .map(({ text, column, bold, dim, inverse, colour = FOREGROUND }) => {
      const x = (16 + column * CELL).toFixed(1);
      const y = 50 + row * LINE;
      const cells = ([...text].length * CELL).toFixed(1);
      const back = inverse ? `<rect x="${x}" y="${y - 14}" width="${cells}" height="${LINE}" fill="${colour}"/>` : '';
      return `${back}<text x="${x}" y="${y}" fill="${inverse ? BACKGROUND : colour}" textLength="${cells}" lengthAdjust="spacingAndGlyphs"${bold ? ' font-weight="bold"' : ''}${dim ? ' opacity="0.62"' : ''} xml:space="preserve">${escapeXml(text)}</text>`;
    });

export function drawWindow(body: readonly string[], title: string, size: { rows: number; columns: number }): string {
  const width = Math.ceil(size.columns * CELL + 32);
  const height = size.rows * LINE + 58;
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" aria-label="${escapeXml(title)}">
<title>${escapeXml(title)}</title>
<rect width="${width}" height="${height}" rx="8" fill="${BACKGROUND}"/>
<circle cx="20" cy="17" r="5" fill="#e06c75"/><circle cx="38" cy="17" r="5" fill="#e5c07b"/><circle cx="56" cy="17" r="5" fill="#98c379"/>
<g font-family="ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="14">
${body.join('\n')}
</g>
</svg>
`;
}
