/**
 * Hosts like Raspberry Pi OS as Raspberry Pi Imager writes it: Debian 13 with a real cloud-init that rewrites /etc/hosts at every boot,
 * the same host name on every host, sudo that asks for the password, and a journal that a reboot erases.
 */

export const PI_RELEASE = 'trixie';
export const PI_HOSTNAME = 'raspberrypi';

/**
 * Runs in the new root. NoCloud with a seed on the disk is the only data source, so cloud-init never contacts a metadata service. The
 * lab provides the network, the users and the host keys.
 */
export const PI_CUSTOMISE = `export DEBIAN_FRONTEND=noninteractive
apt-get -qq update
apt-get -qq -y --no-install-recommends install cloud-init
mkdir -p /boot/firmware /etc/systemd/journald.conf.d
cat >/etc/cloud/cloud.cfg.d/99_raspberry-pi.cfg <<'END'
datasource_list: [NoCloud]
datasource:
  NoCloud:
    seedfrom: file:///boot/firmware/
network: {config: disabled}
users: []
disable_root: false
ssh_deletekeys: false
ssh_genkeytypes: [ed25519]
apt: {preserve_sources_list: true}
growpart: {mode: 'off'}
resize_rootfs: false
END
echo 'instance-id: raspberry-pi' >/boot/firmware/meta-data
cat >/boot/firmware/user-data <<'END'
#cloud-config
hostname: ${PI_HOSTNAME}
manage_etc_hosts: true
END
printf '[Journal]\\nStorage=volatile\\n' >/etc/systemd/journald.conf.d/40-rpi-volatile-storage.conf
echo 'pi ALL=(ALL) ALL' >/etc/sudoers.d/010_pi
rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb
`;
