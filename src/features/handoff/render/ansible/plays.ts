/** The files of `handoff ansible` that are the same for every cluster: the configuration, playbooks and tasks. */

import { posix } from 'node:path';
import { START_CHECK_FILE } from '../../../../runtimes/start-check/index.ts';

export const CONFIGURATION = `[defaults]
inventory = inventory.yml

[ssh_connection]
pipelining = true
`;

/** A part of a play: the client certificate for its requests to /health. */
const HEALTH_DEFAULTS = `  module_defaults:
    ansible.builtin.uri:
      ca_path: "{{ etcd_certificate_directory }}/ca.pem"
      client_cert: "{{ etcd_certificate_directory }}/client.pem"
      client_key: "{{ etcd_certificate_directory }}/client-key.pem"
      use_proxy: false
`;

/**
 * Tasks that stop the play unless enough other members are healthy: a quorum, or all of them in a cluster of one or
 * two.
 */
const CHECK_OTHERS = `    - name: Ask the other members whether they are healthy
      ansible.builtin.uri:
        url: "{{ hostvars[item].etcd_client_url }}/health"
      loop: "{{ groups['etcd_members'] | difference([inventory_hostname]) }}"
      register: etcd_others
      failed_when: false
      check_mode: false
    - name: Stop if they have no quorum without this member
      ansible.builtin.assert:
        that: >-
          etcd_others.results | selectattr('status', 'defined') | selectattr('status', 'equalto', 200) | length
          >= [groups['etcd_members'] | length // 2 + 1, groups['etcd_members'] | length - 1] | min
        fail_msg: Too few of the other members are healthy to restart this one.
        quiet: true
`;

const CHECK_OWN = `    - name: Wait until this member is healthy
      ansible.builtin.uri:
        url: "{{ etcd_client_url }}/health"
      register: etcd_health
      until: etcd_health.status == 200
      retries: 30
      delay: 2
      when: not ansible_check_mode
`;

export const PLAYBOOK = `---
# All at once: without a quorum each waits for the others.
- name: Bring back members that are stopped
  hosts: etcd_members
  gather_facts: false
  become: true
  tasks:
    - name: Read the state of the services
      ansible.builtin.service_facts:
    - name: Bring back the member
      ansible.builtin.include_role:
        name: etcd
      when: ansible_facts.services['etcd.service'].state | default('') != 'running'

- name: Keep every member as described, one after another
  hosts: etcd_members
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
${HEALTH_DEFAULTS}  pre_tasks:
${CHECK_OTHERS}  roles:
    - role: etcd
  post_tasks:
${CHECK_OWN}`;

const REVOCATIONS = `- name: Keep the list of revoked certificates
  ansible.builtin.copy:
    src: revoked.crl
    dest: /etc/etcd/revoked.crl
    owner: root
    group: root
    mode: "0644"
    force: false # a host's list may be newer than this export

`;

/** @param hasRevocations the members are configured with a CRL, and reject every connection if its file is missing */
export const renderTasks = (hasRevocations: boolean): string => `---
# A member that starts without its data would not find back into the cluster.
- name: Look for the member's data
  ansible.builtin.stat:
    path: "{{ etcd_data_directory }}/member"
  register: etcd_data

- name: Stop if they are gone
  ansible.builtin.assert:
    that: etcd_data.stat.exists
    fail_msg: There are no data in {{ etcd_data_directory }}. Replace the member, see README.md.
    quiet: true

- name: Keep the folders
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    owner: "{{ item.owner }}"
    group: "{{ item.group }}"
    mode: "{{ item.mode }}"
  loop: "{{ etcd_folders }}"
  loop_control:
    label: "{{ item.path }}"

- name: Keep the trusted CAs
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ etcd_certificate_directory }}/.current/{{ item }}"
    owner: etcd
    group: etcd
    mode: "0400"
  loop: "{{ etcd_trusted_cas }}"
  notify: Restart etcd

${hasRevocations ? REVOCATIONS : ''}# The folder has links, so that all files behind them can change together.
- name: List certificates and keys, and the links to them
  ansible.builtin.find:
    paths:
      - "{{ etcd_certificate_directory }}"
      - "{{ etcd_certificate_directory }}/.current/"
    file_type: any
  register: etcd_found

# A missing file is an error here: README.md says how to get a new one.
- name: Keep owners and modes of certificates and keys
  ansible.builtin.file:
    path: "{{ item }}"
    state: file
    owner: etcd
    group: etcd
    mode: "0400"
  loop: >-
    {{ etcd_certificate_files | map('regex_replace', '^', etcd_certificate_directory ~ '/.current/')
    | difference(etcd_found.files | selectattr('pw_name', 'equalto', 'etcd') | selectattr('gr_name', 'equalto', 'etcd')
    | selectattr('mode', 'equalto', '0400') | map(attribute='path')) }}

- name: Keep the links
  ansible.builtin.file:
    src: .current/{{ item | basename }}
    path: "{{ item }}"
    state: link
    follow: false
  loop: >-
    {{ (etcd_trusted_cas + etcd_certificate_files) | map('regex_replace', '^', etcd_certificate_directory ~ '/')
    | difference(etcd_found.files | map(attribute='path')) }}

- name: Keep the settings
  ansible.builtin.template:
    src: etcd.conf.j2
    dest: /etc/etcd/etcd.conf
    owner: root
    group: root
    mode: "0644"
  notify: Restart etcd

- name: Keep the folder of the start check
  ansible.builtin.file:
    path: ${posix.dirname(START_CHECK_FILE)}
    state: directory
    mode: "0755"

- name: Keep the start check
  ansible.builtin.copy:
    src: start-check-{{ inventory_hostname }}.sh
    dest: ${START_CHECK_FILE}
    owner: root
    group: root
    mode: "0644"

- name: Keep the unit
  ansible.builtin.template:
    src: etcd.service.j2
    dest: /etc/systemd/system/etcd.service
    owner: root
    group: root
    mode: "0644"
  notify: Restart etcd

- name: Restart etcd if something changed
  ansible.builtin.meta: flush_handlers

- name: Keep etcd running, and started at boot
  ansible.builtin.systemd:
    name: etcd
    state: started
    enabled: true
  timeout: 300
`;

/** The restart waits for the member, because systemd reports it as started only once it has joined a quorum. */
export const HANDLERS = `---
- name: Restart etcd
  ansible.builtin.systemd:
    name: etcd
    state: restarted
    daemon_reload: true
  timeout: 300
`;

export const RENEWAL = `---
# Needs the collection community.crypto here, python3-cryptography on the members, and the CA's key here (group_vars).
- name: Renew certificates that have a third of their life left, one member after another
  hosts: etcd_members
  gather_facts: false
  become: true
  serial: 1
  any_errors_fatal: true
${HEALTH_DEFAULTS}  tasks:
    - name: Renew certificates
      ansible.builtin.include_role:
        name: etcd
        tasks_from: renew
${CHECK_OWN}`;

/**
 * Ansible keeps a loop's input in the `item` of each result. The last tasks loop over the results of earlier loops, so
 * `item.item` and `item.item.item` are the entry of `etcd_certificates`.
 */
export const RENEWAL_TASKS = `---
- name: List certificates and keys
  ansible.builtin.find:
    paths: "{{ etcd_certificate_directory }}/.current/"
  register: etcd_found

- name: Read how long the certificates last
  community.crypto.x509_certificate_info:
    path: "{{ etcd_certificate_directory }}/.current/{{ item.name }}.pem"
    valid_at:
      then: "{{ etcd_renew_before }}"
  loop: "{{ etcd_certificates }}"
  loop_control:
    label: "{{ item.name }}"
  register: etcd_dates
  when: etcd_certificate_files | difference(etcd_found.files | map(attribute='path') | map('basename')) | length == 0

# All of a member's certificates and keys change together: etcd reads them at each new connection, without a restart.
- name: Renew them together
  when:
    - not ansible_check_mode
    - >-
      etcd_dates.results | selectattr('valid_at', 'defined') | selectattr('valid_at.then') | length
      < etcd_certificates | length
  block:
    - name: Make the folder of all versions
      ansible.builtin.file:
        path: "{{ etcd_certificate_directory }}/.versions"
        state: directory
        owner: root
        group: etcd
        mode: "0750"

    - name: Make a folder for the new ones
      ansible.builtin.tempfile:
        path: "{{ etcd_certificate_directory }}/.versions"
        prefix: renewed-
        state: directory
      register: etcd_new

    - name: Let etcd read it
      ansible.builtin.file:
        path: "{{ etcd_new.path }}"
        state: directory
        owner: root
        group: etcd
        mode: "0750"

    - name: Copy the trusted CAs
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ etcd_new.path }}/{{ item }}"
        owner: etcd
        group: etcd
        mode: "0400"
      loop: "{{ etcd_trusted_cas }}"

    - name: Make the keys, which never leave the member
      community.crypto.openssl_privatekey:
        path: "{{ etcd_new.path }}/{{ item.name }}-key.pem"
        type: "{{ etcd_key.type }}"
        curve: "{{ etcd_key.curve | default(omit) }}"
        size: "{{ etcd_key.size | default(omit) }}"
        format: pkcs8
        owner: etcd
        group: etcd
        mode: "0400"
      loop: "{{ etcd_certificates }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Request the certificates
      community.crypto.openssl_csr_pipe:
        privatekey_path: "{{ etcd_new.path }}/{{ item.name }}-key.pem"
        common_name: "{{ item.common_name }}"
        subject_alt_name: "{{ item.subject_alt_name | default(omit) }}"
        use_common_name_for_san: false
        key_usage: "{{ etcd_key.usage }}"
        extended_key_usage: "{{ item.extended_key_usage }}"
        basic_constraints: CA:FALSE
        basic_constraints_critical: true
      loop: "{{ etcd_certificates }}"
      loop_control:
        label: "{{ item.name }}"
      register: etcd_requests

    - name: Sign them here
      community.crypto.x509_certificate_pipe:
        csr_content: "{{ item.csr }}"
        provider: ownca
        ownca_path: "{{ etcd_cas[item.item.ca].certificate }}"
        ownca_privatekey_path: "{{ etcd_cas[item.item.ca].key }}"
        ownca_privatekey_passphrase: "{{ etcd_ca_passphrase | default(omit) }}"
        ownca_not_before: -1h
        ownca_not_after: "{{ etcd_certificate_lifetime }}"
      loop: "{{ etcd_requests.results }}"
      loop_control:
        label: "{{ item.item.name }}"
      register: etcd_signed
      delegate_to: localhost
      become: false

    - name: Write the certificates
      ansible.builtin.copy:
        content: "{{ item.certificate }}"
        dest: "{{ etcd_new.path }}/{{ item.item.item.name }}.pem"
        owner: etcd
        group: etcd
        mode: "0400"
      loop: "{{ etcd_signed.results }}"
      loop_control:
        label: "{{ item.item.item.name }}"

    - name: Switch to them by one rename
      ansible.builtin.file:
        src: .versions/{{ etcd_new.path | basename }}
        path: "{{ etcd_certificate_directory }}/.current"
        state: link
        follow: false
`;
