/** Frames of a terminal as one SVG that plays in a loop. Each distinct line is drawn once and shown while it was on the screen. */
import { drawLine, drawWindow, splitLines } from './svg.ts';

export interface Frame {
  /** As tmux captures it with `-e`. */
  text: string;
  /** Milliseconds since the start. */
  at: number;
}

/** Viewers that cannot animate show the last frame. */
export function animate(frames: readonly Frame[], durationMs: number, title: string): string {
  const screens = frames.map(({ text }) => splitLines(text.replace(/\n$/, '')));
  const rows = Math.max(...screens.map((lines) => lines.length));
  const body = Array.from({ length: rows }).flatMap((_, row) => {
    const history = screens.map((lines) => drawLine(lines[row] ?? '', row).join(''));
    return [...new Set(history)].flatMap((shapes) => {
      if (shapes === '') return [];
      const states = history.map((each) => (each === shapes ? 'visible' : 'hidden'));
      const changes = [...states.keys()].filter((index) => states[index] !== states[index - 1]);
      const values = changes.map((index) => states[index]).join(';');
      const times = changes.map((index) => (index === 0 ? 0 : ((frames[index]?.at ?? 0) / durationMs).toFixed(4)));
      const timing = `keyTimes="${times.join(';')}" dur="${Math.round(durationMs)}ms" repeatCount="indefinite"`;
      return `<g visibility="${states.at(-1)}"><animate attributeName="visibility" calcMode="discrete" values="${values}" ${timing}/>${shapes}</g>`;
    });
  });
  return drawWindow(body, title, { rows, columns: 80 });
}
