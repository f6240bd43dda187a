import { expect, it } from 'vitest';
import { getClientName } from '../../src/base/certificate-name.ts';

it('only the certificate of a named client has a client’s name', () => {
  expect(['client root', 'client', 'peer CA'].map(getClientName)).toEqual(['root', undefined, undefined]);
});
