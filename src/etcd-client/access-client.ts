/**
 * Asks whether etcd lets a caller read a key. No request returns a value, and each is answered by the dialed member
 * alone. In a RangeRequest: 1 key, 7 serializable, 9 count_only.
 */
import { EndpointError } from './failure.ts';
import { KeyClient } from './key-client.ts';

/** etcd hashes the password, which takes seconds on a busy small host. */
const LOGIN_TIMEOUT_MS = 20_000;

export class AccessClient extends KeyClient {
  /** @returns the token, or undefined if etcd's authentication is off @throws EndpointError */
  async logIn(name: string, password: string): Promise<string | undefined> {
    const limits = { timeoutMs: LOGIN_TIMEOUT_MS };
    try {
      return await this.request('Auth/Authenticate', { 1: name, 2: password }, (answer) => answer.text(2), limits);
    } catch (thrown) {
      if (thrown instanceof EndpointError && /authentication is not enabled/.test(thrown.message)) return undefined;
      throw thrown;
    }
  }

  /** @returns false if etcd's users deny it @throws EndpointError for any other failure, also a refused certificate */
  async canRead(key: Buffer, token?: string): Promise<boolean> {
    try {
      await this.request('KV/Range', { 1: key, 7: true, 9: true }, undefined, { token });
      return true;
    } catch (thrown) {
      if (thrown instanceof EndpointError && thrown.kind === 'denied') return false;
      throw thrown;
    }
  }

  /**
   * The same request over the JSON API.
   * @param hasAccept without that header, etcd's gateway takes the caller to be the member's server certificate
   * @returns the HTTP status
   * @throws EndpointError
   */
  readAsJson(key: Buffer, { token, hasAccept }: { token?: string | undefined; hasAccept: boolean }): Promise<number> {
    const body = JSON.stringify({ key: key.toString('base64'), serializable: true, count_only: true });
    const headers = { ...(hasAccept && { accept: '*/*' }), ...(token !== undefined && { authorization: token }) };
    return this.postJson('/v3/kv/range', body, headers);
  }
}
