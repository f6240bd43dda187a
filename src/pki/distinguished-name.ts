/** Reads distinguished names (RFC 5280, 4.1.2.4). */
import { expectTag, readElements, readOid, readSequence, readText, TAG } from './der-reader.ts';
import { ATTRIBUTE_NAMES } from './oids.ts';

const readAttributes = (rawName: Buffer): { id: string; text: string }[] =>
  readSequence(rawName).flatMap((set) =>
    readElements(expectTag(set, TAG.set).content).map((pair) => {
      const [id, value] = readSequence(pair);
      return { id: readOid(id), text: value ? readText(value) : '' };
    }),
  );

/** The text of the attribute with this OID. If there are several, the last one counts, as in Go's pkix.Name. */
export const getAttribute = (rawName: Buffer, id: string): string | undefined =>
  readAttributes(rawName).findLast((attribute) => attribute.id === id)?.text;

/**
 * Formats a name as `O=system:masters, CN=root`, in the certificate's order, and escapes separators in values. The
 * result may contain control characters: clean it before display.
 */
export const formatName = (rawName: Buffer): string =>
  readAttributes(rawName)
    .map(({ id, text }) => `${ATTRIBUTE_NAMES[id] ?? id}=${text.replace(/[,+"\\<>;=]/g, '\\$&')}`)
    .join(', ');
