import { describe, expect, it } from 'vitest';
import { parseEnvironmentFile } from '../../src/etcd/environment-file.ts';
import { readClusterName, renderEnvironmentFile } from '../../src/etcd/render.ts';
import { buildEnvironment, buildMemberSettings } from '../../src/runtimes/settings.ts';
import { renderUnit } from '../../src/runtimes/systemd/unit.ts';
import { hostOf, profileOf } from './fixtures.ts';

const profile = profileOf();
const { host, layout } = hostOf(profile);
const settings = buildMemberSettings(profile, host, { version: '3.4.23', token: 'homelab-1', layout });

describe('files of a member', () => {
  it('have ETCD_UNSUPPORTED_ARCH in the environment file where etcd needs it', () => {
    const text = renderEnvironmentFile('homelab', settings, buildEnvironment('arm64', '3.4.23'));
    expect(parseEnvironmentFile(text).ETCD_UNSUPPORTED_ARCH).toBe('arm64');
  });

  it('have the name of their cluster, unlike files that etcd-wizard did not write', () => {
    expect(readClusterName(renderEnvironmentFile('homelab', settings))).toBe('homelab');
    expect(readClusterName(renderUnit('garage', layout, '/usr/bin/etcd'))).toBe('garage');
    expect(readClusterName('ETCD_NAME="default"\n')).toBeUndefined();
  });
});
