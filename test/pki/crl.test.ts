import { describe, expect, it } from 'vitest';
import { parseCrl } from '../../src/pki/crl.ts';
import { writeCrl } from '../../src/pki/crl-writer.ts';

/** Made by `openssl ca -gencrl`. */
const EMPTY =
  'MIGUMEgwBQYDK2VwMCExDTALBgNVBAoMBEhvbWUxEDAOBgNVBAMMB0xpc3QgQ0EXDTI2MTIwMzEyMDAwMFoXDTI3MDEwMzEy' +
  'MDAwMFowBQYDK2VwA0EARd4/orl2kfxZ9ITASjZXMh5Qx2AiOiuat2e+nrOTx78zv31o4/5KoePJepwzPPbWFYMtzqB4MmmT' +
  's0aW+qtdBw==';
const WITH_REASON_AND_EXTENSIONS =
  'MIIBBjCBuQIBATAFBgMrZXAwITENMAsGA1UECgwESG9tZTEQMA4GA1UEAwwHTGlzdCBDQRcNMjYxMjAzMTIwMDAwWhgPMjA2' +
  'MDEyMDMxMjAwMDBaMDkwEwICASMXDTI2MTIwMjEyMDAwMFowIgIDAPGrFw0yNjEyMDExMjAwMDBaMAwwCgYDVR0VBAMKAQGg' +
  'LzAtMB8GA1UdIwQYMBaAFMCyw22HMRBb0TsQJG6q7scTe6g8MAoGA1UdFAQDAgEBMAUGAytlcANBAPCZzvRUfG5OXG7FYv9j' +
  'BHFJCaXDvZ8BvIFOBzUxZxvUzPa95XMGvAWy5CkDGCs5IozvAM70pByRGBubwB9UJAg=';
const read = (base64: string) => parseCrl(Buffer.from(base64, 'base64'));

describe('parseCrl', () => {
  it('reads a list of version 1 that revokes nothing', () => {
    expect(read(EMPTY)).toEqual({
      version: 1,
      issuer: 'O=Home, CN=List CA',
      thisUpdate: Date.UTC(2026, 11, 3, 12),
      nextUpdate: Date.UTC(2027, 0, 3, 12),
      serials: [],
    });
  });

  it('reads the serial numbers of a list with reasons, extensions and an end after 2050', () => {
    expect(read(WITH_REASON_AND_EXTENSIONS)).toEqual({
      version: 2,
      issuer: 'O=Home, CN=List CA',
      thisUpdate: Date.UTC(2026, 11, 3, 12),
      nextUpdate: Date.UTC(2060, 11, 3, 12),
      serials: ['0123', 'F1AB'],
    });
  });

  it.each([
    ['nothing', ''],
    ['half a list', WITH_REASON_AND_EXTENSIONS.slice(0, 200)],
    ['another structure', 'MAMCAQE='],
  ])('refuses %s', (_, base64) => expect(read(base64)).toBeUndefined());
});

describe('writeCrl', () => {
  const at = (day: number) => Date.UTC(2026, 0, day);

  it('writes a list of version 2 without an end, as old as its latest entry', () => {
    const revoked = [
      { serial: 'F1AB', at: at(2) },
      { serial: '7F', at: at(9) },
      { serial: '80', at: at(3) },
      { serial: '123', at: at(1) },
    ];
    expect(parseCrl(writeCrl('homelab', revoked))).toEqual({
      version: 2,
      issuer: 'CN=homelab',
      thisUpdate: at(9),
      serials: ['F1AB', '7F', '80', '0123'],
    });
  });

  it('writes serial numbers as positive numbers, with no needless zero before them', () => {
    const integers = writeCrl(
      'x',
      ['7F', '80', 'F1AB'].map((serial) => ({ serial, at: at(1) })),
    ).toString('hex');
    for (const integer of ['02017f17', '0202008017', '020300f1ab17']) expect(integers).toContain(integer);
  });
});

it('of a very long list the first 10000 serial numbers are read', () => {
  const revoked = Array.from({ length: 10_001 }, (_, index) => ({ serial: (0x1000 + index).toString(16), at: 0 }));
  const serials = parseCrl(writeCrl('Home CA', revoked))?.serials;
  expect([serials?.length, serials?.[0]]).toEqual([10_000, '1000']);
});
