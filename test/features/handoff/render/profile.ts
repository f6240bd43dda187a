/** Profiles for hand-offs. */

import { parseProfile } from '../../../../src/profile/parse.ts';
import type { Profile, ProfileFile } from '../../../../src/profile/schema.ts';

/** @param more overrides of a cluster of three members with names, one of them on IPv6 */
export function profileWith(more: Partial<ProfileFile> = {}): Profile {
  const parsed = parseProfile({
    schemaVersion: 1,
    name: 'homelab',
    hosts: [
      { name: 'pi1', address: '10.0.11.1', dnsNames: ['etcd.az1.home'], zone: 'az1: left' },
      { name: 'pi2', address: '10.0.21.1', dnsNames: ['etcd.az2.home', 'b.home'] },
      { name: 'pi3', address: 'fd00::31', dnsNames: ['etcd.az3.home'] },
    ],
    ...more,
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.profile;
}

/** What a hand-off of that profile is rendered from. */
export const inputWith = (profile: Profile = profileWith()) => ({
  profile,
  profileArg: './homelab.yaml',
  endpoints: ['https://10.0.11.1:2379', 'https://[fd00::31]:2379'],
  client: 'root',
  hasKubernetesData: false,
  files: { ca: 'ca.pem', cert: 'root.pem', key: 'root.pem' },
});
