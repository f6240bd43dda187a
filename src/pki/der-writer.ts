/**
 * Builds ASN.1 and writes it as DER with node-forge. No private key passes here unencrypted: forge keeps bytes in strings, which
 * cannot be wiped; node:crypto generates, uses and encrypts keys.
 */
import type { asn1 } from 'node-forge';
import forge from 'node-forge/lib/asn1.js';
import { readElement, TAG } from './der-reader.ts';

export type Asn1 = asn1.Asn1;

const { UNIVERSAL, CONTEXT_SPECIFIC } = forge.Class;
const { Type } = forge;

/** forge's byte strings hold one byte per character. */
const binary = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
const universal = (type: asn1.Type, value: string): Asn1 => forge.create(UNIVERSAL, type, false, value);

export const sequence = (...items: Asn1[]): Asn1 => forge.create(UNIVERSAL, Type.SEQUENCE, true, items);
export const setOf = (...items: Asn1[]): Asn1 => forge.create(UNIVERSAL, Type.SET, true, items);
export const objectId = (dotted: string): Asn1 => universal(Type.OID, forge.oidToDer(dotted).getBytes());
export const nullValue = (): Asn1 => universal(Type.NULL, '');
export const boolean = (value: boolean): Asn1 => universal(Type.BOOLEAN, value ? '\xff' : '\0');
export const integer = (value: number): Asn1 => universal(Type.INTEGER, forge.integerToDer(value).getBytes());
/** @param bytes two's complement, big-endian */
export const bigInteger = (bytes: Uint8Array): Asn1 => universal(Type.INTEGER, binary(bytes));
export const octetString = (bytes: Uint8Array): Asn1 => universal(Type.OCTETSTRING, binary(bytes));
export const utf8String = (text: string): Asn1 => universal(Type.UTF8, binary(Buffer.from(text, 'utf8')));
/** forge itself writes each UTF-16 code unit as two bytes. */
export const bmpString = (text: string): Asn1 => universal(Type.BMPSTRING, text);
/** @param unusedBits number of low bits of the last byte that do not count */
export const bitString = (bytes: Uint8Array, unusedBits = 0): Asn1 =>
  universal(Type.BITSTRING, binary(Uint8Array.of(unusedBits, ...bytes)));

/** `[number]` in place of a primitive type's own tag (IMPLICIT). */
export const taggedBytes = (number: number, bytes: Uint8Array): Asn1 =>
  forge.create(CONTEXT_SPECIFIC, number, false, binary(bytes));
/** `[number]` around other elements. */
export const tagged = (number: number, ...items: Asn1[]): Asn1 => forge.create(CONTEXT_SPECIFIC, number, true, items);

/**
 * An element with any universal tag. forge builds the tag byte by adding class and type, so a whole byte such as 0x30
 * can be passed as the type.
 */
export const rawElement = (tag: number, content: Uint8Array): Asn1 =>
  forge.create(UNIVERSAL, tag as asn1.Type, false, binary(content));
/** A SEQUENCE that is DER already, copied byte for byte. */
export const rawSequence = (der: Buffer): Asn1 => rawElement(TAG.sequence, readElement(der, TAG.sequence).content);

/**
 * Writes whole seconds: UTCTime through 2049, GeneralizedTime from 2050 on.
 * @param moment epoch milliseconds
 * @see RFC 5280, 4.1.2.5
 */
export function time(moment: number): Asn1 {
  const digits = new Date(moment).toISOString().replace(/\.\d+Z$|[-:T]/g, '');
  const year = Number(digits.slice(0, 4));
  return year >= 1950 && year < 2050
    ? universal(Type.UTCTIME, `${digits.slice(2)}Z`)
    : universal(Type.GENERALIZEDTIME, `${digits}Z`);
}

export const toDer = (node: Asn1): Buffer => Buffer.from(forge.toDer(node).getBytes(), 'latin1');
