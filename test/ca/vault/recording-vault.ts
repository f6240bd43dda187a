/** A fake Vault for one test file that records bodies too, and sessions at it. */
import { afterAll, beforeAll, beforeEach, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/ca/vault/client.ts';
import { VaultSession } from '../../../src/ca/vault/session.ts';
import { NOW } from '../../pki/certificates.ts';
import { CannedVault } from './canned-vault.ts';
import type { JsonReply, JsonRequest } from './json-server.ts';

export class RecordingVault extends CannedVault {
  readonly requests: [request: string, body: JsonRequest['body']][] = [];

  constructor() {
    super();
    beforeAll(this.start);
    afterAll(this.stop);
    beforeEach(() => {
      this.reset();
      this.requests.length = 0;
    });
  }

  protected override answer(request: JsonRequest): Promise<JsonReply> {
    this.requests.push([`${request.method} ${request.path}`, request.body]);
    return super.answer(request);
  }

  /** Closed after the test. */
  connect(namespace?: string): VaultClient {
    const options = { signal: new AbortController().signal, now: () => NOW };
    const client = new VaultClient({ address: this.address, namespace }, options);
    onTestFinished(() => client.close());
    return client;
  }

  openSession(namespace?: string): VaultSession {
    return new VaultSession(this.connect(namespace), 's.of-pi1', { label: 'Your token', obtained: false });
  }
}
