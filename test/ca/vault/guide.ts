/** The Vault of the guide: a root, an intermediate, one role, one policy and one user for each host. */
import { afterAll, afterEach, beforeAll } from 'vitest';
import type { Profile } from '../../../src/profile/schema.ts';
import type { ProxyOptions } from './proxy.ts';
import { post, type SetUpStep } from './set-up.ts';
import {
  type Opened,
  type OpenOptions,
  openSource,
  pkiSteps,
  policyStep,
  profileFor,
  type UnderTest,
  vaultUnderTest,
} from './under-test.ts';

/** By a part of the prompt. */
export const VAULT_PASSWORDS = { 'etcd-pi1': 'of-pi1', 'etcd-pi2': 'of-pi2', 'etcd-root': 'of-root' };

/** @param subjects members and clients; clients are those whose name has no number */
const guideSteps = (subjects: readonly string[]): SetUpStep[] => [
  ...pkiSteps('root', 'int'),
  post('sys/auth/up', { type: 'userpass' }),
  ...subjects.flatMap((subject): SetUpStep[] => {
    const number = /\d+$/.exec(subject)?.[0];
    const domain = number === undefined ? subject : `etcd.az${number}.home`;
    return [
      post(`int/roles/${subject}`, {
        allowed_domains: domain,
        allow_bare_domains: true,
        key_type: 'any',
        max_ttl: '720h',
      }),
      policyStep(`etcd-${subject}`, 'int', [subject]),
      post(`auth/up/users/etcd-${subject}`, {
        password: `of-${subject}`,
        token_policies: `etcd-${subject}`,
      }),
    ];
  }),
];

/** A file of tests at a Vault of the guide's, made before them and taken away after them. */
export class GuideVault {
  readonly #open: Opened[] = [];
  #vault: UnderTest | undefined;
  readonly mount = 'int';
  /** What the set-up saved: `signed`, the intermediate with its root. */
  saved: Record<string, string> = {};

  constructor(options?: ProxyOptions) {
    beforeAll(async () => {
      this.#vault = await vaultUnderTest(options);
      this.saved = await this.vault.steps(guideSteps(['pi1', 'pi2', 'root']));
    });
    afterEach(async () => {
      for (const each of this.#open.splice(0)) await each.close();
      this.vault.proxy.intercept = undefined;
    });
    afterAll(() => this.#vault?.end());
  }

  get vault(): UnderTest {
    if (this.#vault === undefined) throw new Error('not yet started');
    return this.#vault;
  }

  async start(profile: Profile, options?: OpenOptions): Promise<Opened> {
    const opened = await openSource(profile, options);
    this.#open.push(opened);
    return opened;
  }

  /** One user and one role for each host, as the guide has it. */
  perHost(more = {}): Profile {
    const user = { auth: 'userpass', authMount: 'up', username: 'etcd-{host}' } as const;
    return profileFor(this.vault, { ...user, mount: this.mount, ...more });
  }

  byToken(more = {}): Profile {
    return profileFor(this.vault, { mount: this.mount, ...more });
  }
}

/** Ids of what stops. */
export const stopsOf = (facts: { findings: { id: string; severity: string }[] }): string[] =>
  facts.findings.filter(({ severity }) => severity === 'stop').map(({ id }) => id);
