/** After a change of the text: npx vitest run test/state/requests/readme.test.ts -u */
import { expect, it } from 'vitest';
import { renderRequestsReadme } from '../../../src/state/requests/readme.ts';
import { leafSpec, rootSpec } from '../../pki/certificates.ts';

const records = [
  leafSpec(),
  leafSpec({ id: 'pi1/peer', role: 'peer', validityDays: 730, keyAlgorithm: 'rsa-2048' }),
  leafSpec({ id: 'pi1/client', role: 'client', dnsNames: [], ipAddresses: [], organization: 'system:masters' }),
  leafSpec({ id: 'pi2/server', host: 'pi2', commonName: 'homelab', anonymous: true, ipAddresses: [] }),
  rootSpec,
].map((spec) => ({ spec, csrPem: '', publicKey: '', keySha256: '' }));

it('the README of requests reads as in the file', async () => {
  await expect(renderRequestsReadme('homelab', './homelab.yaml', records)).toMatchFileSnapshot('readme.txt');
});
