import { readFile } from 'node:fs/promises';

/** The public host keys of this computer; none without an SSH server. */
export async function readOwnHostKeys(): Promise<Buffer[]> {
  const keys = ['ed25519', 'ecdsa', 'rsa'].map(async (type) => {
    const line = await readFile(`/etc/ssh/ssh_host_${type}_key.pub`, 'utf8').catch(() => '');
    const [, encoded] = line.split(/\s+/);
    return encoded ? [Buffer.from(encoded, 'base64')] : [];
  });
  return (await Promise.all(keys)).flat();
}
