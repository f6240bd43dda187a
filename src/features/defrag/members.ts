/** All members of a cluster, of which some endpoints are known: each has to take part before another one is away. */
import { formatMemberId } from '../../etcd/members.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { askFirst, type ClusterTarget, sampleLinks, withLinks } from '../../health/wait.ts';

/** @returns the target with the cluster's own members; as it was if none of them answers */
export const withAllMembers = <T extends ClusterTarget>(target: T): Promise<T> =>
  withLinks(target, async (links) => {
    const samples = await sampleLinks(links);
    const able = links.filter((_, index) => samples[index]?.quorumRead);
    try {
      const { members } = await askFirst(able, ({ client }) => client.members());
      return {
        ...target,
        members: members.map(({ id, name, clientUrls, peerUrls }) => {
          const known = samples.find(({ memberId }) => memberId === id)?.endpoint;
          const listed = target.members.find((each) => each.name === name);
          // A member that was never started has no URL for clients; it does not answer at the other one either.
          const clientUrl = known?.url ?? listed?.clientUrl ?? clientUrls[0] ?? peerUrls[0] ?? '';
          return { name: listed?.name ?? (name || formatMemberId(id)), clientUrl };
        }),
      };
    } catch (thrown) {
      if (thrown instanceof EndpointError) return target;
      throw thrown;
    }
  });
