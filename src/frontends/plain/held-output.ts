/**
 * Holds back output while a prompt is open. Otherwise the progress of other hosts would overwrite a password prompt.
 */

type Output = Pick<NodeJS.WritableStream, 'write'>;

const heldByOutput = new WeakMap<Output, string[]>();

export function writeBetweenPrompts(output: Output, text: string): void {
  const held = heldByOutput.get(output);
  if (held === undefined) output.write(text);
  else held.push(text);
}

export async function holdOutput<T>(output: Output, prompt: () => Promise<T>): Promise<T> {
  if (heldByOutput.has(output)) return prompt();
  const held: string[] = [];
  heldByOutput.set(output, held);
  try {
    return await prompt();
  } finally {
    heldByOutput.delete(output);
    for (const text of held) output.write(text);
  }
}
