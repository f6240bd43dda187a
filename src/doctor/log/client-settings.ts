/** What a pasted configuration says of a client's connection to etcd. Unlike a `ClientConfig`, it is plain data. */
export interface ClientSettings {
  urls: string[];
  /** Paths. */
  ca?: string;
  certificate?: string;
  key?: string;
  verifies: boolean;
  /** The program's names of settings that it ignores where they are, by role. */
  ignored: Partial<Record<string, string>>;
}
