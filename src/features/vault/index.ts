/** Checks or sets up Vault as the CA. */
import type { Feature } from '../../runner/feature.ts';
import { addVaultCommands } from './command.ts';

export const vault: Feature = {
  addCommands: addVaultCommands,
};
