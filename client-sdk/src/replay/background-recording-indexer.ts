/**
 * Goes through the whole recording while another part of it is shown, a few milliseconds in each frame. It checks every
 * tick, and finds the events that the scrubber marks.
 */
import type { Journal, RecordOf, Seat, Shape } from '@tickmesh/shared'
import { JournalVerifier } from '@tickmesh/shared/internal'
import type { RoomPlayer } from '../api/room.ts'
import { RecordedPlayers } from './recorded-players.ts'

export interface Mark {
  /** The mark's tooltip. */
  readonly title: string
  /** A CSS colour. */
  readonly color?: string
}

/** One function per event type. It takes the event and the players at that tick, and returns a mark or undefined. */
export type Marks<S extends Shape> = {
  readonly [Name in keyof S['events']]?: (
    values: RecordOf<S['events'][Name]>,
    players: ReadonlyMap<Seat, RoomPlayer<S['playerAttributes']>>,
  ) => Mark | undefined
}

type Marker = (values: object, players: ReadonlyMap<Seat, RoomPlayer>) => Mark | undefined

export class BackgroundRecordingIndexer<S extends Shape> {
  /** All ticks up to this one equal the recording. */
  checkedTick: number
  /** Why the check has stopped before the end. */
  error: unknown
  isDone = false
  readonly #check: JournalVerifier
  readonly #known: RecordedPlayers
  readonly #markers: Readonly<Record<string, Marker | undefined>>

  constructor(journal: Journal, marks: Marks<S>) {
    this.#check = new JournalVerifier(journal)
    this.#known = new RecordedPlayers(this.#check.replay, 0)
    this.#markers = marks as Record<string, Marker | undefined>
    this.checkedTick = journal.firstTick
  }

  /** Goes on until `isOver` returns true, and passes each mark to `found`. */
  run(isOver: () => boolean, found: (tick: number, mark: Mark) => void): void {
    const { replay } = this.#check
    try {
      while (!this.isDone && !isOver()) {
        this.isDone = !this.#check.step()
        if (this.isDone) return
        this.checkedTick = replay.tick
        for (const { name, values } of replay.events(replay.tick)) {
          const marker = this.#markers[name]
          if (marker === undefined) continue
          this.#known.update()
          const mark = marker(values, this.#known.players)
          if (mark !== undefined) found(replay.tick, mark)
        }
      }
    } catch (error) {
      this.error = error
      this.isDone = true
    }
  }
}
