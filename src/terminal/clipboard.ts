/** Copies text with the system's clipboard program, with tmux, or by asking the terminal. */

import { spawn } from 'node:child_process';
import type { Environment } from './capabilities.ts';

/**
 * `sent`: the text went to the terminal by OSC 52, which gives no confirmation.
 * `tmux`: the text is in tmux's paste buffer, and perhaps in the clipboard too.
 */
export type CopyResult = 'copied' | 'tmux' | 'sent' | 'unavailable';

const TIMEOUT_MS = 2000;

function listPrograms(env: Environment, platform: NodeJS.Platform): string[][] {
  // Over SSH, this computer's clipboard is not the user's. X11 forwarding does reach theirs.
  const isRemote = Boolean(env.SSH_CONNECTION);
  const programs: string[][] = [];
  if (platform === 'darwin' && !isRemote) programs.push(['pbcopy']);
  if ((platform === 'win32' || env.WSL_DISTRO_NAME) && !isRemote) programs.push(['clip.exe']);
  if (env.WAYLAND_DISPLAY) programs.push(['wl-copy']);
  if (env.DISPLAY) programs.push(['xclip', '-selection', 'clipboard'], ['xsel', '--clipboard', '--input']);
  return programs;
}

/**
 * OSC 52 is the escape sequence that sets the clipboard. VTE and Apple's Terminal ignore it, and GNU screen (STY)
 * prints the end of a long one. tmux is served through `load-buffer` instead.
 */
const ignoresOsc52 = (env: Environment): boolean =>
  Boolean(env.VTE_VERSION || env.STY || env.TMUX) || env.TERM_PROGRAM === 'Apple_Terminal';

/**
 * clip.exe reads UTF-8 in the console's code page, which garbles all but ASCII. It recognizes UTF-16 without a byte
 * order mark, and would copy such a mark as part of the text.
 */
const encodeFor = (program: string, text: string): Buffer =>
  Buffer.from(text, program === 'clip.exe' ? 'utf16le' : 'utf8');

function pipeTo([program = '', ...args]: readonly string[], text: string, env: Environment): Promise<boolean> {
  return new Promise((resolve) => {
    const child = spawn(program, args, { env, stdio: ['pipe', 'ignore', 'ignore'], timeout: TIMEOUT_MS });
    child.on('error', () => resolve(false));
    // This waits for `exit`, not `close`, because xclip and wl-copy leave a process behind that holds the selection.
    child.on('exit', (code) => resolve(code === 0));
    // The exit code reports a program that did not read its input.
    child.stdin.on('error', () => undefined);
    child.stdin.end(encodeFor(program, text));
  });
}

/** @param write writes an escape sequence to the terminal */
export async function copyText(
  text: string,
  write: (sequence: string) => void,
  env: Environment = process.env,
  platform = process.platform,
): Promise<CopyResult> {
  for (const program of listPrograms(env, platform)) if (await pipeTo(program, text, env)) return 'copied';
  // -w also passes the text on to the outer terminal. tmux before 3.2 rejects it, hence the second attempt without it.
  for (const options of env.TMUX ? [['-w'], []] : [])
    if (await pipeTo(['tmux', 'load-buffer', ...options, '-'], text, env)) return 'tmux';
  if (ignoresOsc52(env)) return 'unavailable';
  write(`\x1b]52;c;${Buffer.from(text).toString('base64')}\x07`);
  return 'sent';
}
