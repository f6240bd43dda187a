/** An owner at a terminal, who knows only their own secrets, never passes --yes, and does what the screen says. */
import { expect } from 'vitest';
import { waitFor } from '../../setup/process.ts';
import type { Controller } from '../controller.ts';
import { openTerminal, PASSPHRASE } from '../reader.ts';
import type { Screen } from '../screen.ts';
import { CA_PASSPHRASE, type OwnersCa } from './owners-ca.ts';

/** A prompt, and the keys that answer it. */
type Answer = [RegExp, string];

const listAnswers = (ca: OwnersCa): Answer[] => [
  [/y they match|y it matches|y apply|y yes|y it is mine/, 'y'],
  [/^\? .*passphrase for the file.*/im, `${PASSPHRASE}\r`],
  [/^\? Confirm passphrase.*/m, `${PASSPHRASE}\r`],
  [/^ (?:Choose a passphrase for the new CA key|Confirm passphrase).*/m, `${CA_PASSPHRASE}\r`],
  [/^[? ] ?Passphrase (?:for|of) .*/m, `${CA_PASSPHRASE}\r`],
  [/^[? ] ?.*Token for Vault.*/im, `${ca.variables.VAULT_TOKEN}\r`],
  [/type the cluster name, homelab[^\n]*(?:\n.*){0,24}?(?:esc.*|:)$/i, 'homelab\r'],
  [/What was stolen\?[^>]*>$/, 'kit\r'],
  [/Which one\?[^>]*>$/, '1\r'],
  [/^\? Check a program that uses etcd, too\?.*/m, 'n\r'],
  [/.*[[(]y\/n[\])]$/i, 'y\r'],
];

const STATUS = /^status (\d+)$/m;

export class Owner {
  readonly computer: Controller;
  readonly #ca: OwnersCa;

  constructor(computer: Controller, ca: OwnersCa) {
    this.computer = computer;
    this.#ca = ca;
  }

  /** Runs a command that must succeed. @returns the commands of the wizard that it printed */
  async run(command: string): Promise<string[]> {
    const screen = await openTerminal(this.computer, {});
    try {
      await screen.type(`etcd-wizard ${command}; echo "status $?"`);
      await waitFor('the command ends', () => this.#answer(screen), 240_000, 500).catch(async (error: Error) => {
        throw new Error(`${command}: ${error.message}\n${await screen.text()}`);
      });
      const text = await screen.text();
      expect(STATUS.exec(text)?.[1], text).toBe('0');
      return [...text.matchAll(/^ +etcd-wizard (.+? homelab.*?)(?: +#.*)? *$/gm)].map(([, printed = '']) => printed);
    } finally {
      await screen.close();
    }
  }

  /** @returns whether the command has ended */
  async #answer(screen: Screen): Promise<boolean> {
    const read = async () => (await screen.visible()).trimEnd();
    const shown = await read();
    if (STATUS.test(shown)) return true;
    await this.#ca.signRequests(this.computer);
    const [prompt, keys] = listAnswers(this.#ca).find(([pattern]) => pattern.test(shown)) ?? [];
    if (prompt === undefined || keys === undefined) return false;
    if (keys.endsWith('\r')) await screen.type(keys.trimEnd());
    else await screen.press(keys);
    const isAnswered = async () => prompt.exec(await read())?.[0] !== prompt.exec(shown)?.[0];
    await waitFor('the answer is accepted', isAnswered, 30_000);
    return false;
  }
}
