/** A script as boot.sh takes it, without the last line break. */
export const frameScript = (script: string): string =>
  `${Buffer.byteLength(script) + '\n#end\n'.length}\n${script}\n#end`;

/** The standard input for boot.sh: a script, then the script's own input. */
export function scriptThenInput(script: string, input: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([Buffer.from(`${frameScript(script)}\n`), input]);
}
