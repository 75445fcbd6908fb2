/** Every second round runs backwards, so that a machine that gets slower or faster favours no server. */
export function turnOrder<Server>(servers: readonly Server[], round: number): readonly Server[] {
  return round % 2 === 0 ? servers : servers.toReversed()
}
