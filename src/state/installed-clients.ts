/**
 * Records which certificates, CAs and endpoints this computer last installed for client programs on their hosts. The
 * records show which installations are outdated without logging in to a host.
 */
import * as z from 'zod';
import { hostOrIp, memberName } from '../profile/fields.ts';
import { LOGIN_NAME } from '../profile/names.ts';
import { consumerKind } from '../profile/schema.ts';
import { readJson, writeJson } from './files.ts';

const printableWord = z.string().regex(/^[\x21-\x7e]{1,300}$/);

export const installedClients = z.array(
  z.object({
    /** The client program, such as k3s. */
    kind: consumerKind,
    /** A member's name, or the address of another host. */
    host: z.union([memberName, hostOrIp]),
    /** The address of a member's host. It names the host once the member has left. */
    address: hostOrIp.optional(),
    /** The account that `handoff etcdctl --install --user` named. */
    user: z.string().regex(LOGIN_NAME).optional(),
    /** Absent if the program needs none. */
    certificate: z
      .object({
        client: printableWord,
        fingerprint: printableWord,
        notBefore: z.number().optional(),
        notAfter: z.number(),
      })
      .optional(),
    /** Fingerprints of the trusted CAs, sorted. Absent if they are not known. */
    cas: z.array(printableWord).optional(),
    /** Absent if no installed file names them. */
    endpoints: z.array(printableWord).optional(),
    /** The certificate was revoked. It is stored here because the list of revocations drops those of a replaced CA. */
    isRevoked: z.literal(true).optional(),
    /** The user has removed or replaced the files. */
    isGone: z.literal(true).optional(),
  }),
);

export type InstalledClient = z.output<typeof installedClients>[number];

/** Identifies an installation: one program, on one host, for one account. */
type Place = Pick<InstalledClient, 'kind' | 'host' | 'user'>;

export const isSamePlace = (one: Place, other: Place): boolean =>
  one.kind === other.kind && one.host === other.host && one.user === other.user;

const isList = (value: unknown): value is InstalledClient[] => installedClients.safeParse(value).success;

export class InstalledClients {
  readonly #path: string;
  readonly #migrate: (saved: InstalledClient[]) => Promise<InstalledClient[]>;

  constructor(path: string, migrate: (saved: InstalledClient[]) => Promise<InstalledClient[]>) {
    this.#path = path;
    this.#migrate = migrate;
  }

  /** @throws WizardError `state` if the file is damaged */
  async read(): Promise<InstalledClient[]> {
    return this.#migrate(await this.#readSaved());
  }

  /** Replaces the records of the same places. */
  async save(records: readonly InstalledClient[]): Promise<void> {
    const saved = await this.#readSaved();
    const before = await this.#migrate(saved);
    const savedAsJson = new Set(saved.map((each) => JSON.stringify(each)));
    if ([...before, ...records].every((each) => savedAsJson.has(JSON.stringify(each)))) return;
    const others = before.filter((each) => !records.some((record) => isSamePlace(each, record)));
    await writeJson(this.#path, [...others, ...records], 2);
  }

  async #readSaved(): Promise<InstalledClient[]> {
    return (await readJson(this.#path, isList)) ?? [];
  }
}
