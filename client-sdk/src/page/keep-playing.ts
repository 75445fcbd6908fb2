/** `keepPlaying`: joins a room, joins again when it has ended, and tells the player what happens meanwhile. */
import { type Game, type LobbyPlace, NetError, retryOf, type Shape } from '@tickmesh/shared'
import { join } from '../join.ts'
import type { JoinOptions } from '../join-options.ts'
import type { Room } from '../room.ts'
import type { ReloadWhen } from './auto-reload.ts'
import { statusLine } from './status-line.ts'
import type { StatusTexts } from './status-texts.ts'

/**
 * The URL of a server, a place that the lobby reserved, or a function that joins, such as
 * `(options) => playLocally(game, rules, options)`.
 */
export type PlayTarget<S extends Shape> = string | LobbyPlace | ((options: JoinOptions<S>) => Promise<Room<S>>)

export interface KeepPlayingOptions<S extends Shape> extends JoinOptions<S> {
  /** Other words for the player, or another language. */
  readonly texts?: Partial<StatusTexts>
  /**
   * When the page loads a new version by itself: `'now'`, when the room has `'ended'`, or when a function returns true.
   * The default is `'asked'`: the page shows a button, and reloads when the player presses it.
   */
  readonly reloadWhen?: ReloadWhen<Room<S>>
}

const RETRY_MS = 120_000
const UNKNOWN = { code: 'INTERNAL', message: 'This page has an error.' } as const

/**
 * Joins a room, and calls `play` with it. When the server was started again, the player gets into a new room, and `play`
 * is called anew. A line above the game says when the page joins or reconnects, when all places are taken, when the
 * server restarts, and when there is a new version, with a button that loads it: see `reloadWhen`.
 *
 * If `main` is full, players get into `main-2`: see `overflow`. Rooms that you name by `room` do not overflow.
 *
 *     keepPlaying(game, '/tickmesh', { sample: () => ({ move }) }, (room) => {
 *       room.onFrame((view) => draw(view))
 *     })
 */
export function keepPlaying<S extends Shape>(
  game: Game<S>,
  where: PlayTarget<S>,
  options: KeepPlayingOptions<S>,
  play: (room: Room<S>) => void,
): void {
  const { texts, reloadWhen, ...rest } = options
  const line = statusLine<Room<S>>({ ...texts, reloadWhen })
  const place = typeof where === 'object' ? where : undefined
  const asked: JoinOptions<S> = {
    retryMs: RETRY_MS,
    overflow: (options.room ?? 'main') === 'main',
    ...rest,
    onRetry(error) {
      line.waiting(error.code, error.text)
      options.onRetry?.(error)
    },
  }
  const enter = (join: () => Promise<Room<S>>): void => {
    void line.reloads.room(join(), place).then(opened, (error: unknown) => {
      const { code, message } = error instanceof NetError ? { code: error.code, message: error.text } : UNKNOWN
      line.ended({ code, message }, () => {
        line.joining()
        enter(join)
      })
      // The console then has all of it.
      if (code !== 'LEFT') throw error
    })
  }
  const opened = (room: Room<S>): void => {
    line.follow(room)
    room.onClose((reason) => {
      const again = () => {
        line.reconnecting()
        enter(() => room.joinAgain())
      }
      if (retryOf(reason.code) === 'never' || line.reloads.state === 'reloading') line.ended(reason, again)
      else again()
    })
    play(room)
  }
  line.joining()
  enter(() => joinAt(game, where, asked))
}

function joinAt<S extends Shape>(game: Game<S>, where: PlayTarget<S>, options: JoinOptions<S>): Promise<Room<S>> {
  if (typeof where === 'function') return where(options)
  return typeof where === 'string' ? join(game, where, options) : join(game, where, options)
}
