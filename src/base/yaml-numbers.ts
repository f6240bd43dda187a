/** Numbers in YAML that are names: a zone 1.10 is not 1.1, and a client 0042 is not 42. */
import { type Document, isScalar, visit } from 'yaml';

/** @returns the number's source text, if it differs from the formatted value */
export const findNumberText = (node: unknown): string | undefined =>
  isScalar(node) && typeof node.value === 'number' && node.source !== undefined && node.source !== String(node.value)
    ? node.source
    : undefined;

/** Turns such numbers into text. */
export function keepNumberTexts(document: Document): void {
  visit(document, {
    Scalar(_key, node) {
      node.value = findNumberText(node) ?? node.value;
    },
  });
}
