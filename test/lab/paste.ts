/** Runs the commands that the wizard prints as a user does: in a terminal, where sudo asks for its password. */
import { expect } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { USERS } from './image.ts';
import type { Lab } from './lab.ts';
import { Screen } from './screen.ts';

const { password } = USERS.pat;

/** Each once, although a plan and its result may both have it. */
export const listSshCommands = (text: string): string[] => [
  ...new Set(text.replace(/ +$/gm, '').match(/ssh -t (?:.*\\\n)*.*/g)),
];

/** Answers the prompts of sudo, and confirms any other question or plan. @returns what the terminal shows */
export async function pasteCommand(lab: Lab, command: string | undefined, timeoutMs = 90_000): Promise<string> {
  expect(command).toBeDefined();
  const shell = await Screen.shell(lab.controller, { env: { ETCD_WIZARD_SUDO_PASSWORD: password } });
  try {
    // OpenSSH ignores HOME.
    await shell.type('alias ssh="ssh -F none -i .ssh/id_ed25519 -o UserKnownHostsFile=.ssh/known_hosts"');
    await shell.paste(`${command}; echo "status $?"`);
    let answered = '';
    const hasEnded = async () => {
      const shown = (await shell.text()).trimEnd();
      // The doctor's offer to go on with a program is not part of the printed command's work.
      if (shown !== answered && /(?:reports the error\?\n(?: .*\n)+Number.*:|uses etcd, too\? \(y\/N\))$/.test(shown)) {
        answered = shown;
        await shell.type('');
      }
      if (shown !== answered && /(?:password for pat|[[(]y\/n[\])]):?$/i.test(shown)) {
        answered = shown;
        await shell.type(shown.endsWith('pat:') ? password : 'y');
      }
      // The screen ignores a key that comes too early, so it is pressed until the plan is gone.
      if (/ y apply .*$/.test(shown)) await shell.press('y');
      return /status \d+$/m.test(shown);
    };
    await waitFor('the command ends', hasEnded, timeoutMs, 200).catch(() => undefined);
    const text = await shell.text();
    expect(text, text).toMatch(/status 0$/m);
    return text;
  } finally {
    await shell.close();
  }
}

export async function pasteAll(lab: Lab, text: string): Promise<void> {
  const commands = listSshCommands(text);
  expect(commands, text).not.toEqual([]);
  for (const command of commands) await pasteCommand(lab, command);
}

/** Runs the wizard with the sudo password. @returns its standard output, and the error of a run that failed */
export async function runWizard(lab: Lab, line: string, code = 0): Promise<string> {
  const result = await lab.run(line.split(' '), { env: { ETCD_WIZARD_SUDO_PASSWORD: password }, timeoutMs: 600_000 });
  expect(result.code, `${line}\n${result.stdout}${result.stderr}`).toBe(code);
  return code === 1 && !line.includes('--json') ? result.stdout + result.stderr : result.stdout;
}

/** Saves and builds `homelab` on the first three hosts. */
export async function buildCluster(lab: Lab, fields: Record<string, unknown> = {}): Promise<void> {
  const hosts = lab.hosts.slice(0, 3).map(({ name, address }) => ({ name, address, ssh: { user: 'pat' } }));
  await runWizard(lab, `profile import ${await lab.controller.profile({ hosts, ...fields })} --yes`);
  await runWizard(lab, 'replay homelab --yes');
}
