/** @returns lines that are not blank; raw, so clean them before showing them */
export const splitLines = (output: Buffer): string[] =>
  output
    .toString('utf8')
    .split('\n')
    .filter((line) => line.trim() !== '');
