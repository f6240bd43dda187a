/** What a member answered on its HTTP endpoints, and to a client on its own host. */

/** Answers of etcd's HTTP endpoints. Status 0: timeout. */
export interface DialAnswers {
  /** /version */
  version?: string;
  /** The port speaks only HTTP/2, as a client port does next to --listen-client-http-urls. */
  grpcOnly?: true;
  /** /health of a client port. 404 means that it is a peer port. */
  health?: { status: number; healthy?: boolean; reason?: string };
  /**
   * JSON gateway, which dials etcd's own client port. gRPC code 14: it cannot connect. Status 404: it is disabled.
   * `said` is its error message.
   */
  gateway?: { status: number; code?: number; said?: string };
  /** /members of a peer port. */
  members?: { id: string; name: string; peerUrls: string[] }[];
  /** X-Etcd-Cluster-Id of a peer port, hexadecimal. */
  clusterId?: string;
}

/** What a member answered to a client on its own host. */
export interface HostAnswers extends DialAnswers {
  url: string;
  servesGrpc: boolean;
  /** Why it does not serve gRPC. */
  complaint?: string | undefined;
  /** etcd's users and roles denied the read. */
  isDenied?: true;
}

/** gRPC's code for "unavailable": the gateway could not reach its own port. */
const UNAVAILABLE = 14;

/**
 * Whether the JSON gateway cannot connect to etcd's own client port. Some releases report that; others keep retrying,
 * so the request times out although the member is healthy.
 */
export const hasFailingGateway = ({ gateway, health }: DialAnswers): boolean =>
  gateway?.code === UNAVAILABLE || (gateway?.status === 0 && health?.healthy === true);
