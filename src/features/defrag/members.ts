/**
 * Completes the given endpoints from the cluster's member list. `defrag` needs all members, because every one must be
 * serving before another is defragmented.
 */
import { formatMemberId } from '../../etcd/members.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { askFirst, type ClusterTarget, sampleLinks, withLinks } from '../../health/wait.ts';

/** @returns the target with the members that the cluster lists, or unchanged if no endpoint answers */
export const withAllMembers = <T extends ClusterTarget>(target: T): Promise<T> =>
  withLinks(target, async (links) => {
    // A link is a connection to one endpoint, and a sample is its status. Only an endpoint with quorum has a current list.
    const samples = await sampleLinks(links);
    const servingLinks = links.filter((_, index) => samples[index]?.quorumRead);
    try {
      const { members } = await askFirst(servingLinks, ({ client }) => client.members());
      return {
        ...target,
        members: members.map(({ id, name, clientUrls, peerUrls }) => {
          const sampledEndpoint = samples.find(({ memberId }) => memberId === id)?.endpoint;
          const givenMember = target.members.find((each) => each.name === name);
          // A member that has never started has no client URL. Its peer URL stands in, and does not answer either.
          const clientUrl = sampledEndpoint?.url ?? givenMember?.clientUrl ?? clientUrls[0] ?? peerUrls[0] ?? '';
          return { name: givenMember?.name ?? (name || formatMemberId(id)), clientUrl };
        }),
      };
    } catch (thrown) {
      if (thrown instanceof EndpointError) return target;
      throw thrown;
    }
  });
