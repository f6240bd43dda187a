/** Checks or sets up Vault as the CA. */
import type { Feature } from '../../runner/feature.ts';
import { defineVaultCommands } from './command.ts';

export const vault: Feature = {
  commands: { vault: defineVaultCommands },
};
