/** Steps that prepare a Vault for a profile, and their state. Contain no secrets. */

/** A request to Vault's HTTP API below `/v1/`. */
export interface ApiRequest {
  method: 'GET' | 'LIST' | 'POST';
  path: string;
  body?: Readonly<Record<string, unknown>>;
}

export type Capability = 'create' | 'read' | 'update' | 'list' | 'sudo';

export interface Right {
  path: string;
  capabilities: readonly Capability[];
}

/** A login for one host or client, or one for all of them. */
export interface PlannedLogin {
  /** Name of the user, or of the AppRole and its role id; for tokens the name of the policy. */
  name: string;
  /** Names of the members and clients that use it. */
  principals: string[];
  policy: string;
  /** `MOUNT/ROLE` that it may use. */
  roles: string[];
  /** True if all hosts and clients share this login. The name of its environment variable then includes no host. */
  shared: boolean;
}

interface Base {
  /** Unique and stable: `mount:pki`, `role:pki/pi1`. */
  id: string;
  title: string;
  why: string;
  /** Equivalent commands; one with a heredoc has several lines. */
  commands: string[];
  /** Text of a policy. */
  hcl?: string;
  /** Requests that read the current state, by name and in this order. */
  readRequests: Readonly<Record<string, ApiRequest>>;
  /** Requests that create it; secrets are added when they are sent. */
  createRequests: ApiRequest[];
  /** Rights for creating it. */
  rights: Right[];
}

export type PrepareStep = Base &
  (
    | { kind: 'mount'; mount: string; maxLeaseSeconds: number }
    /** A root CA, created only if the intermediate is missing. */
    | { kind: 'root'; mount: string }
    /** etcd's own CA, signed by the root; its key stays in Vault. */
    | { kind: 'intermediate'; mount: string; root: string; keyName: string; days: number }
    | { kind: 'role'; path: string; wanted: Readonly<Record<string, unknown>> }
    | { kind: 'policy'; path: string; wanted: { policy: string } }
    | { kind: 'auth'; mount: string; type: 'approle' | 'userpass' }
    | {
        kind: 'identity';
        type: 'approle' | 'userpass';
        path: string;
        identity: PlannedLogin;
        wanted: Readonly<Record<string, unknown>>;
      }
  );

export interface Difference {
  field: string;
  /** The value that Vault has now. */
  has: unknown;
  wanted: unknown;
}

export interface StepState {
  /** missing: to be created. different: changed only after confirmation. stop: conflicts with something else. */
  state: 'missing' | 'done' | 'different' | 'stop';
  /** What Vault has, in words. Only for `done` and `stop`. */
  seen?: string;
  differences: Difference[];
  /** The commands, and the equivalent requests, that remove the differences. */
  commands: string[];
  requests: ApiRequest[];
}

/** Data by the names in `readRequests`; undefined: it does not exist. */
export type StepData = Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>>;
