/** The types for what a pasted text shows about a client of etcd. */

export interface PastedClient {
  /** The client that a pasted text is about, by its configuration or by the wording of its errors. */
  program?: { id: string; name: string };
  /** Its etcd settings, if the text has its configuration. */
  clientSettings?: ClientSettings;
}

/** What a pasted configuration says of a client's connection to etcd. Unlike a `ClientConfig`, it is plain data. */
interface ClientSettings {
  urls: string[];
  /** Paths. */
  ca?: string;
  certificate?: string;
  key?: string;
  verifies: boolean;
  /** The program's names of settings that it ignores where they are, by role. */
  ignored: Partial<Record<string, string>>;
}
