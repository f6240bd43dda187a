import { quotePath } from '../base/quote.ts';

/**
 * The environment variables with which the user confirms Vault's address and CA file. They are named as for the `vault`
 * command.
 */
export const formatVaultVariables = (origin: string, caFile: string | undefined): string =>
  `VAULT_ADDR=${origin}${caFile === undefined ? '' : ` VAULT_CACERT=${quotePath(caFile)}`}`;
