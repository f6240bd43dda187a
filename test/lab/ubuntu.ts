/**
 * Hosts that resemble Ubuntu 26.04 where it differs most from Debian: sudo is sudo-rs and asks for the password, and the core utilities
 * are uutils. The rest is Debian 13.
 */

export const UBUNTU_BASE = 'trixie';

/**
 * From Debian 14, with the C library that they need. Debian 13's are much older than Ubuntu's: its sudo-rs discards the input that follows
 * the password.
 */
export const UBUNTU_PACKAGES = ['sudo-rs', 'rust-coreutils', 'libc6', 'libc-bin'];

/** Runs in the new root. As on Ubuntu, cp, mv and rm remain GNU's. */
export const UBUNTU_CUSTOMISE = `set -e
chmod 4755 /usr/lib/cargo/bin/sudo
ln -sf /usr/lib/cargo/bin/sudo /usr/bin/sudo
for program in $(dpkg -L coreutils | grep -E '^/usr/s?bin/' | grep -vE '/(cp|mv|rm)$'); do
  replacement=/usr/lib/cargo/bin/coreutils/$(basename "$program")
  if [ -e "$replacement" ]; then busybox ln -sf "$replacement" "$program"; fi
done
cat >/usr/lib/os-release <<'END'
PRETTY_NAME="Ubuntu 26.04 LTS"
NAME="Ubuntu"
VERSION_ID="26.04"
VERSION_CODENAME=resolute
ID=ubuntu
ID_LIKE=debian
END
echo 'pi ALL=(ALL) ALL' >/etc/sudoers.d/010_pi
rm -r /.apt
`;
