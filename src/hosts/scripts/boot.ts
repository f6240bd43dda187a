/** Builds the standard input for boot.sh, the loader through which long scripts reach a host. */

/** A script as boot.sh takes it, without the last line break. */
export function frameScript(script: string): string {
  const framed = `#begin\n${script}\n#end`;
  return `${Buffer.byteLength(framed) + 1}\n${framed}`;
}

/** The standard input for boot.sh: a script, then the script's own input. */
export function scriptThenInput(script: string, input: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([Buffer.from(`${frameScript(script)}\n`), input]);
}
