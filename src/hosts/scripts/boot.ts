/**
 * sudo logs every command line on the host. So only this short loader runs under sudo, and the script comes on standard input, after
 * its length: dd takes exactly that many bytes and leaves the input after the script to the script itself. Where dd cannot
 * (`fullblock` is missing in small BusyBox builds), `read` takes them one by one, which costs 3 ms for every 1000.
 * A truncated script does not run at all.
 */
export const BOOT = `read -r n; s=$(dd bs="$n" count=1 iflag=fullblock 2>/dev/null)
[ -n "$s" ] || while IFS= read -r l; do s="$s
$l"; [ "$l" != '#end' ] || break; done
case $s in *'
#end') eval "$s"; exit ;; esac; exit 71`;

/** A script as {@link BOOT} takes it, without the last line break. */
const frameScript = (script: string): string => `${Buffer.byteLength(script) + '\n#end\n'.length}\n${script}\n#end`;

/** The standard input for {@link BOOT}: a script, then the script's own input. */
export function scriptThenInput(script: string, input: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([Buffer.from(`${frameScript(script)}\n`), input]);
}
