/** Orders the CAs above a CA, whatever their order in a file. */
import { type Certificate, isSignedBy } from './certificate.ts';

export interface OrderedChain {
  /** Nearest first; the root last, when it was among them. */
  chain: Certificate[];
  /** Certificates that are not above the CA. */
  strays: Certificate[];
  /** The name of the first issuer that the file lacks. Clean it of control characters before display. */
  missing?: string;
}

/** Ignores duplicates. @param now epoch milliseconds: of two possible issuers a valid one is preferred */
export function orderChain(ca: Certificate, others: readonly Certificate[], now: number): OrderedChain {
  const pool = new Map(others.map((each) => [each.info.fingerprint, each]));
  pool.delete(ca.info.fingerprint);
  const chain: Certificate[] = [];
  let top = ca;
  while (!top.info.selfSigned) {
    const parents = [...pool.values()].filter((each) => isIssuerOf(each, top));
    // A root may have a cross-signed twin, an expired CA a renewed one: take the valid one, then the shorter chain.
    // The lowest rank wins, and being invalid weighs more than not being a root.
    const rank = ({ info }: Certificate) =>
      (info.notBefore <= now && now <= info.notAfter ? 0 : 2) + (info.selfSigned ? 0 : 1);
    const [parent] = parents.sort((a, b) => rank(a) - rank(b));
    if (parent === undefined) break;
    chain.push(parent);
    pool.delete(parent.info.fingerprint);
    top = parent;
  }
  return { chain, strays: [...pool.values()], ...(!top.info.selfSigned && { missing: top.info.issuer }) };
}

/** The CA that signed none of the others, whatever their order in a file. Without a CA, the first certificate. */
export function findLowestCa(certificates: readonly Certificate[]): Certificate | undefined {
  const cas = certificates.filter(({ info }) => info.isCa);
  const pool = cas.length > 0 ? cas : certificates;
  const lowest = pool.find(
    (each) => !pool.some((other) => other !== each && !other.info.selfSigned && isIssuerOf(each, other)),
  );
  return lowest ?? pool[0];
}

const isIssuerOf = (parent: Certificate, child: Certificate): boolean =>
  parent.rawSubject.equals(child.rawIssuer) && isSignedBy(child.x509, parent.publicKey);
