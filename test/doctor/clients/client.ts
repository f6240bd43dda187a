/** The shape of a row in the tables of clients. */
import type { EtcdBinaries } from '../../setup/etcd.ts';

/** What a user knows when writing a client's configuration. */
export interface Settings {
  scheme: 'http' | 'https';
  host: string;
  port: number;
  url: string;
  /** The member's DNS name, for clients that cannot verify an IP address. */
  name: string;
  /** Absolute paths. `key` is set whenever `cert` is. */
  ca?: string;
  cert?: string;
  key?: string;
  /** The password of etcd's user "app", if authentication is on. */
  password?: string;
  /** The client's folder and working directory. */
  folder: string;
  /** An address for the client's own ports. */
  listen: string;
}

export interface Launch {
  command: string[];
  env?: Record<string, string>;
}

export interface Client {
  id: string;
  /** The name of its configuration file. */
  file: string;
  /** @returns the file's lines; those that are not strings are left out */
  configure(settings: Settings): (string | false | undefined)[];
  /** Files that the configuration names besides those for etcd, by name. */
  createOtherFiles?(): Record<string, string>;
  /** Installs the program if necessary. @returns undefined where it is not available */
  install(etcd: EtcdBinaries): Promise<((settings: Settings) => Launch | Promise<Launch>) | undefined>;
  /** Certificate and key are in one file, `cert`. */
  hasCombinedFile?: true;
  /** For a server: output that ends the run. Other clients are judged by their exit code. */
  verdict?: { works: RegExp; fails: RegExp };
  /** Makes a server use etcd. @returns what its user sees, which counts as output; rejects while it is not ready */
  poll?(settings: Settings): Promise<string>;
  /** Faults for which its verdict, which is only about the connection, does not tell whether it works. */
  skips?: string[];
  /** Right findings besides the fault's own, by fault. */
  otherCauses?: Record<string, string>;
}

export const PATH = process.env.PATH ?? '';
