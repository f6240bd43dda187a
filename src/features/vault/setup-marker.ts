/**
 * A marker file that says the user has asked for Vault to be set up, and that this has not finished. The profile does
 * not record that, and the user may postpone or interrupt the setup.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClusterState } from '../../state/cluster.ts';
import { writeAtomic } from '../../state/files.ts';

const getPath = ({ folder }: ClusterState): string => join(folder, 'vault-setup-pending');

export const isSetupPending = (state: ClusterState): boolean => existsSync(getPath(state));
export const beginPendingSetup = (state: ClusterState) => writeAtomic(getPath(state), '', 0o600);
export const endPendingSetup = (state: ClusterState) => rm(getPath(state), { force: true });
