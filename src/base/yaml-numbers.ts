/**
 * Keeps the spelling of names that YAML reads as numbers: a zone named 1.10 must not become 1.1, nor a client 0042
 * become 42.
 */

import { type Document, isScalar, visit } from 'yaml';

/** @returns the number's source text, if it differs from the formatted value */
export const findNumberText = (node: unknown): string | undefined =>
  isScalar(node) && typeof node.value === 'number' && node.source !== undefined && node.source !== String(node.value)
    ? node.source
    : undefined;

/** Replaces each number that would lose its spelling with its source text. */
export function keepNumberTexts(document: Document): void {
  visit(document, {
    Scalar(_key, node) {
      node.value = findNumberText(node) ?? node.value;
    },
  });
}
