/** The dimensions of the table of parties, and the combinations that cannot exist. */

const DIMENSIONS = {
  party: ['client', 'limited client', 'Patroni', 'program host', 'member', 'control plane'],
  event: ['limited', 'widened', 'removed', 'replaced', 'restored over'],
  setup: ['own CA', 'Vault', 'kubeadm layout'],
  computer: ['first', 'second'],
} as const;

export type Combination = { [Name in keyof typeof DIMENSIONS]: (typeof DIMENSIONS)[Name][number] };

const IMPOSSIBLE: [Partial<Combination>, reason: string][] = [
  [{ party: 'client', event: 'widened' }, 'it already has every key'],
  [{ party: 'member', event: 'limited' }, 'its certificate takes the backups, so the profile refuses a limit'],
  [{ party: 'member', event: 'widened' }, 'it already has every key'],
  ...(['limited', 'widened'] as const).flatMap((event): typeof IMPOSSIBLE => [
    [{ party: 'Patroni', event, setup: 'Vault' }, 'Vault signs no certificate without a common name'],
    [{ party: 'control plane', event, setup: 'kubeadm layout' }, 'its certificate is one of the member’s own'],
  ]),
];

export const isPossible = (combination: Combination): boolean =>
  !IMPOSSIBLE.some(([values]) => Object.values(values).every((value) => Object.values(combination).includes(value)));

export function listCombinations(): Combination[] {
  const { party: parties, event: events, setup: setups, computer: computers } = DIMENSIONS;
  return parties.flatMap((party) =>
    events.flatMap((event) =>
      setups.flatMap((setup) => computers.map((computer) => ({ party, event, setup, computer }))),
    ),
  );
}

export function listPairs({ party, event, setup, computer }: Combination): string[] {
  const values = [party, event, setup, computer];
  return values.flatMap((value, index) => values.slice(index + 1).map((other) => `${value} + ${other}`));
}
