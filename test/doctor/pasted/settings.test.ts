/** Units, commands and configuration in a pasted text: what they set is no message of a program. */
import { describe, expect, it } from 'vitest';
import { explainText } from '../../../src/doctor/explain-text.ts';
import { answer } from '../answer.ts';

describe('the name of a setting is no error', () => {
  const NAMES: Readonly<Record<string, string>> = {
    'max-snapshots': '5',
    'max-wals': '5',
    'election-timeout': '5000',
    'auto-tls': 'false',
    'backend-bbolt-freelist-type': 'map',
    'v2-deprecation': 'not-yet',
    'experimental-initial-corrupt-check': 'true',
    'corrupt-check-time': '1h',
  };
  const FORMS: Readonly<Record<string, (name: string, value: string) => string>> = {
    'a command': (name, value) => `$ etcd --name attic --${name}=${value} --data-dir /var/lib/etcd`,
    'a unit': (name, value) => `[Service]\nExecStart=/usr/bin/etcd --name attic --${name}=${value}`,
    'a configuration file': (name, value) => `name: attic\n${name}: ${value}`,
    'arguments of K3s': (name, value) => `k3s server --cluster-init --etcd-arg=${name}=${value}`,
    'a list of processes': (name, value) =>
      `root 1234 2.0 3.1 11242 Ssl 10:00 1:01 etcd --name attic --${name}=${value}`,
  };
  it.each(Object.keys(FORMS))('in %s', (form) => {
    for (const [name, value] of Object.entries(NAMES)) {
      const { sure, possible } = answer(FORMS[form]?.(name, value) ?? '');
      expect([...sure, ...possible], name).toEqual([]);
    }
  });
});

it('judges a certificate that is pasted alone by the present', () => {
  const text = 'notBefore=Dec  1 00:00:00 2022 GMT\nnotAfter=Dec  1 00:00:00 2023 GMT';
  const at = (now: number) => explainText(text, { now }).diagnosis.findings.map(({ id }) => id);
  expect(at(Date.UTC(2023, 10, 30))).toEqual([]);
  expect(at(Date.UTC(2023, 11, 2))).toEqual(['certificate-expired']);
});
