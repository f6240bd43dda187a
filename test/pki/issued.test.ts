/** Every field of what is issued, as it stands in the DER. After a change: npx vitest run test/pki/issued.test.ts -u */
import { expect, it } from 'vitest';
import { createCa, createIntermediate, openCa } from '../../src/pki/ca.ts';
import { type Der, readElement, readElements, readOid, TAG } from '../../src/pki/der-reader.ts';
import { exportPrivateKey } from '../../src/pki/keys.ts';
import { createCsr, issueLeaf } from '../../src/pki/leaf.ts';
import { readPem } from '../../src/pki/pem.ts';
import { caExtensions, DAY, leafSpec, makeCertificate, NOW } from './certificates.ts';

const NAMES: Readonly<Record<number, string>> = {
  5: 'null',
  ...Object.fromEntries(Object.entries(TAG).map(([name, tag]) => [tag, name])),
};

function list(element: Der, depth = 0, isInside = false): string[] {
  const { tag, content } = element;
  const start = `${'  '.repeat(depth)}${NAMES[tag] ?? `[${tag & 0x1f}]`}`;
  if ((tag & 0x20) !== 0) return [start, ...readElements(content).flatMap((each) => list(each, depth + 1, isInside))];
  // The value of an extension.
  if (tag === TAG.octetString && !isInside) return [start, ...list(readElement(content), depth + 1, true)];
  if (tag === TAG.oid) return [`${start} ${readOid(element)}`];
  if ([TAG.utf8, TAG.utcTime, TAG.generalizedTime, 0x82].some((each) => each === tag)) return [`${start} ${content}`];
  // Serial numbers, keys and signatures differ each time.
  const isRandom = content.length > 16 || (tag === TAG.integer && content.length === 16);
  return [`${start} ${isRandom ? '…' : content.toString('hex')}`.trimEnd()];
}
const show = (title: string, pem: string) =>
  readPem(pem).map(({ label, der }) => [`=== ${title}: ${label}`, ...list(readElement(der)), ''].join('\n'));

it('certificates and requests hold what is in the file', async () => {
  const options = { commonName: 'homelab', keyAlgorithm: 'ecdsa-p256', validityDays: 3650, now: NOW } as const;
  const root = await createCa(options);
  const { pem, key } = await makeCertificate({
    name: 'company',
    extensions: caExtensions(1),
    notAfter: NOW + 9000 * DAY,
  });
  const company = openCa({ certificatePem: pem, keyPem: exportPrivateKey(key) });
  const below = await createIntermediate(company, { ...options, keyAlgorithm: 'rsa-2048', commonName: 'below' });
  const issue = async (...changes: Parameters<typeof leafSpec>) =>
    (await issueLeaf(openCa(below), leafSpec(...changes), NOW)).certificatePem;
  const texts = [
    ...show('a root', root.certificatePem),
    ...show('a server below an intermediate', await issue()),
    ...show('a member without a common name', (await createCsr(leafSpec({ anonymous: true }))).csrPem),
  ];
  await expect(texts.join('\n')).toMatchFileSnapshot('issued.txt');
});
