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
  /** Whether the client verifies etcd's certificate. */
  verifies: boolean;
  /**
   * Settings that the program ignores because they are in the wrong part of its configuration. The keys are roles such
   * as "ca" or "scheme", and the values are the settings' names.
   */
  ignored: Partial<Record<string, string>>;
}
