import { expect, it } from 'vitest';
import { isConfigKey, isFlagStart, listDefaults, toFlagName } from '../../src/etcd/known-flags.ts';

it.each([
  ['listen-cli', true],
  ['name', false],
  ['initial-cluster', false],
  ['colour', false],
])('%s is a flag that was cut off: %s', (name, expected) => expect(isFlagStart(name)).toBe(expected));

it.each([
  ['peer-transport-security.allowed-cn', '3.5.13', false],
  ['peer-transport-security.allowed-cn', '3.5.14', true],
  ['client-transport-security.ca-file', '3.3.27', true],
  ['client-transport-security.ca-file', '3.4.0', false],
  ['socket-options.reuse-port', '3.5.0', true],
  ['socket-options.reuse-port', '3.4.45', false],
])('the key %s is read by etcd %s: %s', (key, version, expected) => {
  expect(isConfigKey(key.split('.'), version)).toBe(expected);
});

it.each([
  ['client-transport-security', 'allowed-cn', 'client-cert-allowed-cn'],
  ['peer-transport-security', 'allowed-cn', 'peer-cert-allowed-cn'],
  ['peer-transport-security', 'key-file', 'peer-key-file'],
])('%s.%s is the flag %s', (section, key, flag) => expect(toFlagName(section, key)).toBe(flag));

it.each([
  ['3.4.45', true, 'capnslog', 'false'],
  ['3.4.45', false, 'capnslog', 'true'],
  ['3.5.0', true, 'zap', 'true'],
])('etcd %s (configuration file: %s) logs by %s, and has its gateway on: %s', (version, hasFile, logger, gateway) => {
  const defaults = Object.fromEntries(listDefaults(() => undefined, version, hasFile));
  expect(defaults).toMatchObject({ logger, 'enable-grpc-gateway': gateway });
});
