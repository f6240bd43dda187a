import { expect, it } from 'vitest';
import { listCertificateFindings } from '../../src/engine/signed-certificates.ts';
import { formatOutcome } from './outcome.ts';

it('each unusable file has a warning, and each kind of difference a note', () => {
  const findings = listCertificateFindings({
    refused: [{ file: 'pi1\n.pem', text: 'It has expired.' }],
    notes: [
      { leaf: 'pi1/peer', text: 'they have a name more' },
      { leaf: 'pi1/server', text: 'they live shorter' },
      { leaf: 'pi2/peer', text: 'they have a name more' },
    ],
  });
  expect(formatOutcome(findings)).toMatchSnapshot();
});
