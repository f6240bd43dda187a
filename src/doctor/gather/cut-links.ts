/**
 * Finds broken peer links between members that still serve clients. Without a login on both hosts, only the members'
 * metrics show such a link.
 */

import { checkLinks, type MetricsSource } from '../../health/check-links.ts';

/**
 * @returns a function that lists the names of the members that a member cannot reach, or undefined if it reaches all
 */
export async function findCutLinks(sources: readonly MetricsSource[], signal: AbortSignal) {
  const serving = sources.filter(({ sample }) => sample.healthy);
  // A healthy follower has a working link to the leader, so only links between two followers need a check.
  const followers = serving.filter(({ sample }) => sample.memberId !== sample.leaderId);
  const { brokenLinks } = await checkLinks(followers.length < 2 ? [] : serving, signal);
  return (name: string): string[] | undefined => {
    const names = brokenLinks.filter(({ from }) => from === name).map(({ to }) => to);
    return names.length > 0 ? names : undefined;
  };
}
