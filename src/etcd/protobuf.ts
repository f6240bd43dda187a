/** Reads and writes protobuf messages by field number, as far as etcd's API needs it. */

type Value = string | Buffer | bigint | boolean | undefined;

/** Wire types. */
const VARINT = 0;
const FIXED_64 = 1;
const BYTES = 2;
const FIXED_32 = 5;

/** A varint has 7 bits in each byte, so 64 bits take 10 bytes. */
const MAX_VARINT_BYTES = 10;

/**
 * Encodes a message into a single buffer. A buffer for each tag and length would dominate the time of restoring many
 * keys.
 * @param fields by number; undefined ones are left out, and an array is a repeated field
 */
export function encodeMessage(fields: Readonly<Record<number, Value | readonly (string | Buffer)[]>>): Buffer {
  const entries: [field: number, value: Buffer | bigint][] = [];
  let maxBytes = 0;
  for (const key of Object.keys(fields)) {
    const field = Number(key);
    const given = fields[field];
    for (const each of (Array.isArray(given) ? given : [given]) as Value[]) {
      if (each === undefined) continue;
      const value = toWireValue(each);
      entries.push([field, value]);
      // Room for two varints: the tag, and the number or length.
      maxBytes += 2 * MAX_VARINT_BYTES + (typeof value === 'bigint' ? 0 : value.length);
    }
  }

  const target = Buffer.allocUnsafe(maxBytes);
  let at = 0;
  for (const [field, value] of entries) {
    if (typeof value === 'bigint') {
      at = writeVarint(target, at, (field << 3) | VARINT);
      at = writeVarint64(target, at, value);
    } else {
      at = writeVarint(target, at, (field << 3) | BYTES);
      at = writeVarint(target, at, value.length);
      target.set(value, at);
      at += value.length;
    }
  }
  return target.subarray(0, at);
}

function toWireValue(value: NonNullable<Value>): Buffer | bigint {
  if (typeof value === 'string') return Buffer.from(value);
  return typeof value === 'boolean' ? BigInt(value) : value;
}

/** @param value below 2³² @returns the position after it */
function writeVarint(target: Buffer, position: number, value: number): number {
  let at = position;
  let remainder = value;
  for (; remainder >= 0x80; remainder >>>= 7) target[at++] = (remainder & 0x7f) | 0x80;
  return target.writeUInt8(remainder, at);
}

/** @returns the position after it */
function writeVarint64(target: Buffer, position: number, value: bigint): number {
  let at = position;
  let remainder = BigInt.asUintN(64, value);
  for (; remainder >= 0x80n; remainder >>= 7n) target[at++] = Number(remainder & 0x7fn) | 0x80;
  return target.writeUInt8(Number(remainder), at);
}

/** A received message. Missing fields are 0, empty or false, as in proto3; so are those of another type. */
export class Message {
  readonly #fields = new Map<number, (bigint | Buffer)[]>();

  /** @throws RangeError for bytes that are no message */
  constructor(bytes: Buffer) {
    let at = 0;
    const readVarint = (): bigint => {
      let value = 0n;
      for (let shift = 0n; shift < 70n; shift += 7n) {
        const byte = bytes[at++];
        if (byte === undefined) break;
        value |= BigInt(byte & 0x7f) << shift;
        if (byte < 0x80) return value;
      }
      throw new RangeError('a number is cut off');
    };
    const take = (length: number): Buffer => {
      if (at + length > bytes.length) throw new RangeError('a field is cut off');
      at += length;
      return bytes.subarray(at - length, at);
    };
    while (at < bytes.length) {
      const tag = readVarint();
      const wireType = Number(tag & 7n);
      const value =
        wireType === VARINT ? readVarint() : take(wireType === BYTES ? Number(readVarint()) : getWidth(wireType));
      const field = Number(tag >> 3n);
      const earlierValues = this.#fields.get(field);
      if (earlierValues === undefined) this.#fields.set(field, [value]);
      else earlierValues.push(value);
    }
  }

  /** An id in decimal: ids exceed JavaScript's safe integers. */
  id(field: number): string {
    const value = this.#fields.get(field)?.at(-1);
    return typeof value === 'bigint' ? String(BigInt.asUintN(64, value)) : '0';
  }

  /** The ids of a repeated field that is not packed, as in proto2. */
  ids(field: number): string[] {
    return (this.#fields.get(field) ?? []).filter((value) => typeof value === 'bigint').map(String);
  }

  number(field: number): number {
    return Number(this.id(field));
  }

  texts(field: number): string[] {
    return this.#buffers(field).map((bytes) => bytes.toString());
  }

  text(field: number): string {
    return this.texts(field).at(-1) ?? '';
  }

  /** The bytes of a field that is not repeated. */
  bytes(field: number): Buffer {
    return this.#buffers(field).at(-1) ?? Buffer.alloc(0);
  }

  /** @throws RangeError for a field that is no message */
  messages(field: number): Message[] {
    return this.#buffers(field).map((bytes) => new Message(bytes));
  }

  #buffers(field: number): Buffer[] {
    return (this.#fields.get(field) ?? []).filter((value) => Buffer.isBuffer(value));
  }
}

/** Bytes of the wire types with a fixed width, which fields of later versions may have. */
function getWidth(wireType: number): number {
  if (wireType === FIXED_64) return 8;
  if (wireType === FIXED_32) return 4;
  throw new RangeError(`wire type ${wireType}`);
}
