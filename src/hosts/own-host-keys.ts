import { MAX_BYTES } from '../base/limits.ts';
import { readUtf8 } from '../base/regular-file.ts';

/** The public host keys of this computer; none without an SSH server. */
export async function readOwnHostKeys(): Promise<Buffer[]> {
  const keys = ['ed25519', 'ecdsa', 'rsa'].map(async (type) => {
    const line = await readUtf8(`/etc/ssh/ssh_host_${type}_key.pub`, MAX_BYTES.pem).catch(() => '');
    const [, encoded] = line.split(/\s+/);
    return encoded ? [Buffer.from(encoded, 'base64')] : [];
  });
  return (await Promise.all(keys)).flat();
}
