/**
 * The faults that the simulation can cause, as `--faults` names them.
 *
 * - `crash`, `hang`: a shard crashes and restarts with a new shard id; a shard stands still. With journals, some
 *   crashes strike at a write, and some are followed by the restore of a backup (disk-faults.ts).
 * - `slow`: for up to 10 s, each turn of one shard, or of all, takes up to 1 s.
 * - `partition`, `oneway`, `reject`: the network splits; one direction is cut; a proxy refuses connections to a shard.
 * - `loss`, `burst`, `duplicate`, `reorder`, `delay`: what happens to messages.
 * - `drift`, `wall`: clocks run at wrong rates; wall clocks are set.
 * - `churn`, `drain`, `move`: shards leave and join; a shard drains; an operator moves a match.
 * - `cut-client`: a player's connection breaks.
 * - `step`: a fault strikes right before or after a message of standbys, takeovers or moves (step-faults.ts).
 * - `restart-all`: all shards restart at once.
 * - `crash-loop`, `power-cut`, `disk`: all servers crash six times in a row; their disk loses recent writes; it is slow,
 *   hung or full. Only servers with `keepMatches` have these.
 * - `late-boot`: a match's owner crashes with its standbys, or with all shards, and needs up to 40 s to start. Only shards with
 *   a disk each have this.
 * - `lost-lease`: after the other faults, a match's owner is cut off from all shards for a minute, and so may be its standbys,
 *   or all shards. Every sixth seed has this, and each seed that has no other fault.
 *
 * Some seeds have only `move`, `duplicate`, `reorder` and `wall`, which no player may notice. Every seventh has only
 * `slow`, and then no shard may be removed.
 */
export const FAULTS = [
  'crash',
  'hang',
  'slow',
  'partition',
  'oneway',
  'reject',
  'loss',
  'burst',
  'duplicate',
  'reorder',
  'delay',
  'drift',
  'wall',
  'churn',
  'drain',
  'move',
  'cut-client',
  'step',
  'restart-all',
  'crash-loop',
  'power-cut',
  'disk',
  'late-boot',
  'lost-lease',
] as const

export type FaultName = (typeof FAULTS)[number]

/** Parses `all`, `none`, or names separated by commas. Throws for an unknown name. */
export function parseNames<Name extends string>(flag: string, all: readonly Name[], text: string): readonly Name[] {
  if (text === 'all') return all
  if (text === 'none' || text === '') return []
  return text.split(',').map((name) => {
    const found = all.find((known) => known === name)
    if (found === undefined)
      throw new Error(`--${flag} has the unknown name "${name}". Choose all, none, or some of ${all.join(', ')}.`)
    return found
  })
}

export const parseFaults = (text: string) => parseNames('faults', FAULTS, text)
