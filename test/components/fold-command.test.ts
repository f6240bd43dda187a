import { execFileSync } from 'node:child_process';
import { expect, it, onTestFinished, vi } from 'vitest';
import { paragraph, renderCommand, renderStep, toText, width } from '../../components/lines.ts';
import { quote } from '../../src/base/quote.ts';
import { formatOnHost } from '../../src/hosts/service-commands.ts';
import { createRandom } from '../doctor/measures/random.ts';
import { pretendPlatform } from '../setup/platform.ts';

/** Fakes: ssh skips its options and joins the other arguments, and sudo prints its own. */
const PROGRAMS = `ssh() { shift 4; eval "$*"; }; sudo() { printf '[%s]' "$@"; }`;

it.each([undefined, true] as const)(
  'wraps a host’s command so that it works as pasted (this computer: %s)',
  (isThisComputer) => {
    const host = { address: '10.0.11.1', ssh: { user: 'pi', identityFile: '/my keys/pi' } };
    const commands = [`sudo sed -i "s/a  b/& c/" '/boot/my firmware/cmdline.txt'`, 'sudo systemctl restart k3s'];
    const lines = renderStep(formatOnHost(host, commands, { isThisComputer }), 50, 3).map(toText);
    expect(lines.length).toBeGreaterThan(1);
    expect(execFileSync('sh', ['-c', [PROGRAMS, ...lines].join('\n')]).toString()).toBe(
      '[sed][-i][s/a  b/& c/][/boot/my firmware/cmdline.txt][systemctl][restart][k3s]',
    );
  },
);

const runShell = (script: string) => execFileSync('sh', ['-c', script]).toString();

it('wraps any command within any width, and a shell reads the same arguments', () => {
  const random = createRandom(71);
  const pieces = ['a', '/etc/etcd/ssl', ' ', '  ', "'", '"', '\\', '$HOME', '#', '(', ')', 'é', '证书', '--flag='];
  const createText = () => Array.from({ length: 1 + random.below(14) }, () => random.pick(pieces)).join('');
  const styles = [
    quote,
    (text: string) => `"${text.replace(/["$\\]/g, '\\$&')}"`,
    (text: string) => text.replace(/[ '"\\$#()]/g, '\\$&'),
    (text: string) => `"$(printf %s ${quote(text)})"`,
  ];
  const commands: string[] = [];
  const shown: string[] = [];
  for (let index = 0; index < 300; index++) {
    const words = Array.from({ length: 1 + random.below(5) }, () => random.pick(styles)(createText()));
    const command = `printf '[%s]\\n' ${words.join(' ')}${random.pick(['', '', '  # a comment that is rather long'])}`;
    const cells = 40 + random.below(41);
    const lines = renderCommand(command, cells, random.below(8));
    expect(Math.max(...lines.map(width)), command).toBeLessThanOrEqual(cells);
    commands.push(command);
    shown.push(...lines.map(toText));
  }
  expect(runShell(shown.join('\n'))).toBe(runShell(commands.join('\n')));
});

it('gives the command at the end of a sentence its own lines, as it is typed after "npm start"', () => {
  vi.stubEnv('npm_lifecycle_event', 'start').stubEnv('npm_package_name', 'etcd-wizard');
  onTestFinished(() => void vi.unstubAllEnvs());
  const [sentence, ...command] = paragraph('Make a new one: etcd-wizard profile export lab --with-state', 40);
  expect(sentence && toText(sentence)).toBe('Make a new one:');
  expect(runShell(['npm() { echo "$@"; }', ...command.map(toText)].join('\n'))).toBe(
    'start --silent -- profile export lab --with-state\n',
  );
});

it('wraps this computer’s commands for PowerShell on Windows, and a host’s for its shell', () => {
  pretendPlatform('win32');
  vi.stubEnv('SHELL', undefined).stubEnv('MSYSTEM', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const fold = (command: string) => renderCommand(command, 40).map(toText);
  expect(
    fold(String.raw`etcd-wizard snapshot restore lab 'C:\Users\pi\My Backups\etcd\2026\lab.db' --over lab`),
  ).toEqual([
    'etcd-wizard snapshot restore lab `',
    String.raw`  ('C:\Users\pi\My Backups\etcd\2' +`,
    String.raw`  '026\lab.db') --over lab`,
  ]);
  expect(fold(`ssh pi@10.0.11.1 ${quote("echo it's for a POSIX shell")}`).join('')).toContain("shell'");
  expect(fold('sudo systemctl restart etcd.service k3s.service')[0]).toMatch(/ \\$/);
});

it('gives PowerShell a host’s command without double quotes, which the host runs unchanged', () => {
  pretendPlatform('win32');
  vi.stubEnv('SHELL', undefined).stubEnv('MSYSTEM', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const script = String.raw`s='a  b'; printf "[%s]\n" "$s" "c\d"`;
  const command = formatOnHost({ address: 'pi1', ssh: {} }, [script]);
  expect(command).not.toContain('"');
  const [, argument = ''] = /^ssh -t pi1 '(.*)'$/.exec(command) ?? [];
  expect(execFileSync('sh', ['-c', argument.replaceAll("''", "'")]).toString()).toBe('[a  b]\n[c\\d]\n');
});
