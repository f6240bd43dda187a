/** Reads and writes protobuf messages by field number, as far as etcd's API needs it. */

type Value = string | Buffer | bigint | boolean | undefined;

const VARINT = 0;
const BYTES = 2;

/** @param fields by number; undefined ones are left out, those of a list repeated */
export function encodeMessage(fields: Readonly<Record<number, Value | readonly (string | Buffer)[]>>): Buffer {
  const parts = Object.entries(fields).flatMap(([field, value]) =>
    [value].flat().flatMap((each: Value) => encodeField(BigInt(field), each)),
  );
  return Buffer.concat(parts);
}

function encodeField(field: bigint, value: Value): Buffer[] {
  if (value === undefined) return [];
  const tag = (wire: number) => encodeVarint((field << 3n) | BigInt(wire));
  if (typeof value === 'bigint' || typeof value === 'boolean') return [tag(VARINT), encodeVarint(BigInt(value))];
  const bytes = Buffer.from(value);
  return [tag(BYTES), encodeVarint(BigInt(bytes.length)), bytes];
}

function encodeVarint(value: bigint): Buffer {
  const bytes: number[] = [];
  let left = BigInt.asUintN(64, value);
  do {
    const more = left >> 7n;
    bytes.push(Number(left & 0x7fn) | (more > 0n ? 0x80 : 0));
    left = more;
  } while (left > 0n);
  return Buffer.from(bytes);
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
      const wire = Number(tag & 7n);
      const value = wire === VARINT ? readVarint() : take(wire === BYTES ? Number(readVarint()) : getWidth(wire));
      const field = Number(tag >> 3n);
      const before = this.#fields.get(field);
      if (before === undefined) this.#fields.set(field, [value]);
      else before.push(value);
    }
  }

  /** An id in decimal: ids exceed JavaScript's safe integers. */
  id(field: number): string {
    const value = this.#fields.get(field)?.at(-1);
    return typeof value === 'bigint' ? String(BigInt.asUintN(64, value)) : '0';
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

  /** Of a field with one value. */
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
function getWidth(wire: number): number {
  if (wire === 1) return 8;
  if (wire === 5) return 4;
  throw new RangeError(`wire type ${wire}`);
}
