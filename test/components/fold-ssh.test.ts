import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { renderStep, toText } from '../../components/lines.ts';
import { formatOnHost } from '../../src/hosts/service-commands.ts';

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
