/**
 * Keeps a room with characters through a clean stop without `keepMatches`. Such a room closes: `onLeave` and `onDispose`
 * run, and its last save frees its rows. The database then refuses the journal from before. So once that save is
 * confirmed, the journal becomes the room as it closed, without players. An item that `onLeave` has moved is in one place.
 * The run stays in the database, so that this journal has to pass the fence, too.
 */
import { KeyframeEncoder, messageOf, packedLevelOf, runToCompletion } from '@tickmesh/shared/internal'
import { removeInventory } from '../features/saves/saved-field-sync.ts'
import { savedFieldsOf } from '../features/saves/saved-fields.ts'
import type { ServerRoom } from '../features/server-room.ts'
import { headOf, packHead } from '../room/backup/keyframe-header.ts'
import { RoomReplica } from '../room/backup/room-replica.ts'
import { packNotes } from '../room/backup/state-change-codec.ts'
import type { Upgrader } from '../room/backup/upgrade-room.ts'
import { isPresent, releaseEntities, setPresent } from '../room/match/seat-presence.ts'
import type { Keyframe } from '../room/match/standby-stream.ts'
import type { JournalStore } from './journal-store.ts'
import type { RoomEpoch } from './owner-epoch.ts'

export interface ClosingJournal extends Pick<Upgrader, 'withWayBack'> {
  readonly journals: JournalStore
  readonly epoch: RoomEpoch
}

/** Call this right before the room closes. Resolves when its journal is final. */
export async function keepAsClosed(room: ServerRoom, { journals, epoch, withWayBack }: ClosingJournal): Promise<void> {
  const { id, saves, match, closePolicy } = room
  const { features, options, states } = room.backup.parts
  if (saves?.run.id === undefined) return
  const shelved = journals.shelved(id)
  // A persistent world wakes from the database, and a ranked match cannot resume without its players.
  const isOver = () =>
    saves.head.world !== undefined ||
    match.listing?.ranked !== undefined ||
    closePolicy.reason !== undefined ||
    match.tick === 0
  const writeLast = async (): Promise<void> => {
    const closed = isOver() ? undefined : withoutPlayers(room)
    const runNote = closed && saves.lastSave?.outliveRoom()
    // If the save fails, the journal from before stays. The database decides at the next start whether that one fits.
    const [saved] = await Promise.allSettled([saves.run.whenSaved(), shelved])
    if (saved.status === 'rejected') return
    if (closed === undefined || runNote === undefined) return journals.drop(id)
    // Effects that have finished since the room closed must not run again.
    const last = withWayBack({ ...closed, session: packNotes([runNote(), ...states.notes('world')]) })
    journals.began(id, epoch, () => last)
    await journals.shelved(id)
  }
  try {
    await new Promise((resolve) => features.add({ ended: () => resolve(writeLast()) }))
  } catch (error) {
    const message = `the match will not resume, because its state cannot be written: ${messageOf(error)}`
    options.log({ level: 'error', event: 'cluster-room-not-kept', message, room: id })
  }
}

function withoutPlayers({ backup, parts: { hooks } }: ServerRoom): Keyframe {
  const { match, time, options, features } = backup.parts
  const { game, sim, attributes } = match
  const { rules } = hooks
  const level = packedLevelOf(sim.world)?.bytes
  const saves = features.services.saves?.head
  const about = packHead({ ...headOf(match, rules, options, 'for-restart'), ...(saves && { saves }), isVacated: true })
  const rest = { tick: sim.world.tick, about, session: packNotes([]), ...(level && { level }) }
  const fields = savedFieldsOf({ game, rules })
  sim.settle()
  const journal = runToCompletion(
    new KeyframeEncoder(sim).capture(attributes.now, (ints) => removeInventory(sim, fields, ints)),
  )
  // The seats are emptied in a copy, because an `async` `onDispose` may still read the world.
  const copy = new RoomReplica(game, { ...rest, journal }, options.clock).match.sim
  for (let seat = 1; seat <= game.maxPlayers; seat++) {
    if (!isPresent(copy, seat)) continue
    releaseEntities(copy, seat, rules.keepEntities === true)
    setPresent(copy, seat, false)
  }
  copy.settle()
  const packing = new KeyframeEncoder(copy).keyframe([
    ['epoch', time.tickZeroMs],
    ['attr', 0, { set: attributes.now }],
  ])
  return { ...rest, journal: runToCompletion(packing) }
}
