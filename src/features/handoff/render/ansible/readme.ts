/**
 * The README of the folder that `handoff ansible` writes.
 * @param profileArg the profile's name or path, quoted for a shell
 * @param renews the folder has renew.yml, so Ansible can renew certificates
 */
export const renderReadme = (cluster: string, profileArg: string, renews: boolean): string => `# ${cluster}

The etcd cluster ${cluster}, written by \`etcd-wizard handoff ansible\`. On the cluster as it was then, the play changes nothing:

\`\`\`sh
ansible-playbook playbook.yml --check --diff
ansible-playbook playbook.yml
\`\`\`

It needs ansible-core 2.14 or later here and Python on the members. Add \`--ask-become-pass\` if sudo asks for a password.

- It brings back settings, units, trusted CAs, owners and modes, and members that are stopped. Members restart one after another, each
  only while the others have a quorum.
- Settings are in \`roles/etcd/templates/etcd.conf.j2\`; what differs between members is in \`inventory.yml\`.
- There are no keys in this folder: each stays on its host.
${
  renews
    ? `- \`ansible-playbook renew.yml\` renews certificates that have a third of their life left, and brings back missing ones.
  It needs the collection community.crypto and python3-cryptography here, python3-cryptography on the members, and the CA's key, whose
  place is in \`group_vars/etcd_members.yml\`. If the key has a passphrase, put it into \`etcd_ca_passphrase\` with ansible-vault.`
    : `- It renews no certificates: \`etcd-wizard certs renew ${profileArg}\` does, or the hosts themselves if they are set up for that.`
}
- It does not add or replace members. \`etcd-wizard member replace ${profileArg} NAME\` does; then export this folder again.

What you change here, \`etcd-wizard replay ${profileArg}\` would change back, and the other way round: from then on use one of the two.
`;
