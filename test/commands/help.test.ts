/** The help of every command. After a change of words: npx vitest run test/commands/help.test.ts -u */
import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { createProgram } from '../../src/commands/program.ts';

const listCommands = (command: Command): Command[] => [command, ...command.commands.flatMap(listCommands)];

function formatHelp(command: Command): string {
  const parts: string[] = [];
  command.configureOutput({ writeOut: (text) => void parts.push(text), getOutHelpWidth: () => 400 });
  command.outputHelp();
  // The program's own help has these options, and each command's own help has its summary.
  return parts.join('').replaceAll(/^(?:Global Options|Commands):\n(?: .*\n)*\n?/gm, '');
}

const program = createProgram('', async () => {});

it('the program’s help has examples and the options of all commands', () =>
  expect(formatHelp(program)).toMatchFileSnapshot('help/etcd-wizard.txt'));

it.each(program.commands.map((command) => [command.name(), command] as const))(
  'the help of %s is as in its file',
  (name, command) => expect(listCommands(command).map(formatHelp).join('\n')).toMatchFileSnapshot(`help/${name}.txt`),
);
