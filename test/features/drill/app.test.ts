import { it } from 'vitest';
import { expectMenu, expectMenuShowsCommand } from '../../support/app.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';

const cluster = new FakeCluster('built', { members: ['pi1'] });

it('the menu entry shows what the command shows', () => expectMenuShowsCommand(cluster, ['drill'], 'drill lab'));

it('keeps its number in the menu', () => expectMenu(cluster, [], '19. Drill'));
