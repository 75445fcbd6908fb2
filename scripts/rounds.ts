/**
 * Returns how many random cases a test tries: `rounds(10_000, 1_000_000)` is 10,000 in `npm test` and in CI,
 * and 1,000,000 in `npm run prove`.
 */
export function rounds(quick: number, full: number): number {
  return process.env.FULL_ROUNDS === 'yes' ? full : quick
}
