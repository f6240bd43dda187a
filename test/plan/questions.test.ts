/** What hosts are asked beyond the usual, for each part of a profile. */
import { expect, it } from 'vitest';
import { listAdoptedUrls } from '../../src/plan/adopted.ts';
import { listUnnamedSources } from '../../src/plan/peer-sources.ts';
import { factsOf, newWorld } from './fixtures.ts';

it('a host is asked once for the name of each unexpected address that it is dialled from', () => {
  const world = newWorld();
  const { profile, facts } = world.input;
  factsOf(world, 'pi2').sources = { '10.0.11.1': '10.9.0.1', '10.0.31.1': '10.9.0.2' };
  factsOf(world, 'pi3').sources = { '10.0.11.1': '10.9.0.1', '10.0.21.1': '10.0.31.1' };
  expect(['pi1', 'pi2', 'pi3'].map((host) => listUnnamedSources(profile, facts, host))).toEqual([
    ['10.9.0.1'],
    [],
    ['10.9.0.2'],
  ]);
});

it('clients of adopted members are looked for by all URLs that these advertise', () => {
  const adopted = {
    pi1: { settings: { 'advertise-client-urls': 'http://a:2379/,http://b:2379' } },
    pi2: { settings: {} },
  };
  expect(listAdoptedUrls({ adopted })).toEqual(['http://a:2379', 'http://b:2379']);
});
