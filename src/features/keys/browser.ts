/** Reads the keys of a saved cluster from the member that answers first. */

import type { AnsweringMember, KeyBrowser } from '../../../components/features/keys/browser.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { unlessAborted } from '../../base/parallel.ts';
import { abbreviateKey, toBytes } from '../../etcd/key-text.ts';
import { EndpointError, ignoreEndpointError } from '../../etcd-client/failure.ts';
import { readKeyPage } from '../../etcd-client/key-pages.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Link } from '../../health/link.ts';
import { withLinks } from '../../health/wait.ts';
import { openProfile } from '../../profile/store.ts';
import { type NamedTarget, withSavedTarget } from '../../runner/saved-target.ts';

/** @param reference the profile's name or path @throws WizardError */
export async function withKeyBrowser<T>(
  io: CommandIo,
  reference: string,
  work: (browser: KeyBrowser) => Promise<T>,
): Promise<T> {
  const { profile } = await openProfile(io, reference);
  // Ends the SSH login to a host that is down, which would otherwise delay the exit until its timeout.
  const finished = new AbortController();
  const signal = AbortSignal.any([io.signal, finished.signal]);
  return withSavedTarget({ ...io, signal }, profile, reference, (target) =>
    withLinks(target, (links) => work(createBrowser(target, links, signal))).finally(() => finished.abort()),
  );
}

/** For a page of the app, which keeps the connections until its signal aborts. @throws WizardError */
export const openKeyBrowser = (io: CommandIo, name: string, signal: AbortSignal): Promise<KeyBrowser> =>
  new Promise((resolve, reject) => {
    withKeyBrowser(io, name, (browser) => {
      resolve(browser);
      return unlessAborted(Promise.withResolvers().promise, signal);
    }).catch(reject);
  });

function createBrowser(target: NamedTarget, links: readonly Link[], signal: AbortSignal): KeyBrowser {
  async function ask<T>(read: (link: Link, source: AnsweringMember) => Promise<T>): Promise<T & AnsweringMember> {
    try {
      const { link, hasQuorum } = await unlessAborted(chooseLink(links), signal);
      const source = { member: link.endpoint.name, hasQuorum };
      return { ...(await unlessAborted(read(link, source), signal)), ...source };
    } catch (thrown) {
      throw thrown instanceof EndpointError ? explainFailure(target, thrown) : thrown;
    }
  }
  return {
    list: (query) => ask(({ client, last }) => readKeyPage(client, query, last?.dbBytes)),
    read: (name) =>
      ask(async ({ client }, { hasQuorum }) => {
        const key = await client.inspect(toBytes(name));
        if (key === undefined)
          throw new WizardError('bad-input', t`${target.cluster} has no key "${abbreviateKey(name)}".`);
        // Only the leader knows the time that a lease has left.
        const canAskLease = key.lease !== '0' && hasQuorum;
        const leaseSeconds = canAskLease
          ? await client.readLeaseSeconds(key.lease).catch(ignoreEndpointError)
          : undefined;
        return { ...key, name, leaseSeconds };
      }),
  };
}

/**
 * The first member that serves a read through the quorum, and so has every acknowledged write. It does not wait for members
 * that are down. Without a quorum, any member that answers.
 * @throws EndpointError if none answers
 */
async function chooseLink(links: readonly Link[]): Promise<{ link: Link; hasQuorum: boolean }> {
  const serving = Promise.withResolvers<Link>();
  const samples = Promise.all(
    links.map(async (link) => {
      const sample = await link.sample();
      if (sample.quorumRead) serving.resolve(link);
      return { link, sample };
    }),
  );
  const first = await Promise.race([serving.promise, samples.then(() => undefined)]);
  if (first !== undefined) return { link: first, hasQuorum: true };
  const results = await samples;
  const answering = results.find(({ sample }) => sample.error === undefined);
  if (answering !== undefined) return { link: answering.link, hasQuorum: false };
  const reasons = results.map(({ link, sample }) => `${link.endpoint.name}: ${sample.error}`);
  throw new EndpointError('etcd', 'etcd', reasons.join('. '));
}

function explainFailure({ cluster, commands }: NamedTarget, cause: EndpointError): WizardError {
  const why = `${cause.message}.`;
  if (cause.kind === 'denied')
    return new WizardError('authentication', t`This computer’s client may not read these keys in ${cluster}.`, {
      why,
      next: [t`Go to a prefix that it may read.`],
      cause,
    });
  return new WizardError('quorum', t`The keys in ${cluster} cannot be read right now.`, {
    why,
    next: [t`Check the cluster’s health:`, commands.health],
    cause,
  });
}
