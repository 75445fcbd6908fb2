/** A mistake in the game that does not stop play, as a client reports it in development. */

export interface Finding {
  /** A short, stable name, as `tickmesh check` prints it. */
  readonly code: string
  /** The part of the game, such as `entities.hero.x`. */
  readonly where: string
  readonly message: string
  readonly remedy: string
}

/** Clients and `testMatch` write a finding to the console. `tickmesh check` lists it as a warning. */
export type Report = (finding: Finding) => void
