/** The command line of `completion`. */
import { Argument } from 'commander';
import { EXIT } from '../../base/errors.ts';
import type { CliCommand } from '../../runner/cli-command.ts';
import type { Shell } from './render.ts';

const SHELLS: readonly Shell[] = ['bash', 'zsh', 'fish'];

export function addCompletionCommand(program: CliCommand): void {
  program
    .command('completion')
    .addArgument(new Argument('<shell>', 'your shell; PowerShell is not supported').choices(SHELLS))
    .description('print a Tab completion script for commands, options and saved profiles')
    .examples(
      'eval "$(etcd-wizard completion bash)"     in ~/.bashrc',
      'eval "$(etcd-wizard completion zsh)"      in ~/.zshrc, after compinit',
      'etcd-wizard completion fish | source      in ~/.config/fish/config.fish',
    )
    .runs(async (io, shell: Shell) => {
      const { renderCompletion } = await import('./render.ts');
      io.out(renderCompletion(program, shell), 'as-is');
      return EXIT.ok;
    });
}
