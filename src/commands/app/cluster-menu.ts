/** The menu of a saved cluster, which the screens and the plain-text menu share. */
import { t } from '../../base/language.ts';
import { FEATURES } from '../../features/index.ts';

/** The entries that belong to no feature: they open the health pane, the doctor and the wizard. */
const APP_ITEMS = [
  { id: 'health', position: 1, key: 'h', title: t`Health`, detail: t`live member status`, isOnPage: true },
  {
    id: 'diagnose',
    position: 3,
    key: 'd',
    title: t`Troubleshoot`,
    detail: t`find the cause of a problem, with evidence`,
  },
  { id: 'clone', position: 8, title: t`Clone`, detail: t`reuse these settings on other hosts` },
] as const;

export const CLUSTER_MENU = [...APP_ITEMS, ...FEATURES.flatMap(({ menu = [] }) => menu)].sort(
  (one, other) => one.position - other.position,
);
