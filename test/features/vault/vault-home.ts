/** Where `vault prepare` runs, with a Vault that keeps what is written: a command shows its changes there. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { FakeVault } from '../../support/fake-vault.ts';
import { Home } from '../../support/home.ts';

export class VaultHome extends Home {
  readonly vault = new FakeVault();
  protected override readonly place = 'in Vault';
  readonly credentials = join(this.path, 'lab-vault-credentials.env');

  constructor() {
    super();
    beforeAll(async () => {
      await this.vault.start();
      this.words.set(this.vault.address, 'http://VAULT');
    });
    afterAll(() => this.vault.stop());
    beforeEach(() => {
      this.vault.reset();
      this.clear();
      rmSync(this.credentials, { force: true });
    });
  }

  /** Writes the profile. @param vault fields of `ca.vault` @param more of the profile */
  write(vault: object, more: { ca?: object; hosts?: object[] } = {}): void {
    const { ca, hosts } = more;
    const settings = { address: this.vault.address, plainHttp: true, ...vault };
    const profile = { schemaVersion: 1, name: 'lab', hosts, ca: { source: 'vault', vault: settings, ...ca } };
    writeFileSync(join(this.path, 'lab.yaml'), JSON.stringify(profile));
  }

  protected override takeChanges(): string[] {
    return this.vault.changes
      .splice(0)
      .map((change) => `${change.replace(/("(?:password|secret_id)":")[^"]+/, '$1…')}\n`);
  }

  override nameWords(text: string): string {
    return super.nameWords(text).replaceAll(/-----BEGIN.*?END CERTIFICATE-----(?:\\n)?/gs, 'PEM ');
  }
}
