import { describeVault } from '../ca/vault/under-test.ts';
import { testParties } from './parties/run.ts';

describeVault('with Vault', () => testParties('Vault'));
