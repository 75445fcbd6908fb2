/** `keepPlaying`: joins a room, joins again when it has ended, and tells the player what happens meanwhile. */

import { type Game, NetError, retryOf, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import type { JoinAgainOptions, JoinOptions } from './api/join-options.ts'
import { isPlace } from './api/regions-api.ts'
import type { Room } from './api/room.ts'
import type { ReloadWhen } from './page/auto-reload.ts'
import { type StatusLine, statusLine } from './page/status-line.ts'
import type { StatusTexts } from './page/status-texts.ts'
import { type OtherGame, otherGame, type PlayTarget, TravelFollower } from './travel-follower.ts'

export interface KeepPlayingOptions<S extends Shape> extends JoinOptions<S> {
  /** The other games into which the rules may send the player, each from `otherGame`. */
  readonly games?: readonly OtherGame[]
  /** Replaces the status line's strings, for example to translate them. */
  readonly texts?: Partial<StatusTexts>
  /**
   * When the client reloads automatically for a new version: `'now'`, when the room has `'ended'` (the default), or
   * when a function returns true. With `'asked'`, the client shows a button, and reloads when the player presses it.
   */
  readonly reloadWhen?: ReloadWhen<Room<S>>
}

const RETRY_MS = 120_000
const UNKNOWN = { code: 'INTERNAL', message: 'The game has an error.' } as const

/**
 * Joins a room, and calls `play` with it. After a server restart or `room.travel`, the player joins a new room, and
 * `play` is called again. Remove your input and DOM listeners in `room.onClose`.
 *
 * A status line above the game shows when the client joins or reconnects, when all seats are taken, when the server
 * restarts, and when there is a new version, which the page then loads: see `reloadWhen`.
 *
 * If `main` is full, players get into `main-2`: see `overflow`. Rooms that you name by `room` do not overflow.
 *
 *     const input = controls({ buttons: { kick: { keys: ['Space'] } } })
 *     keepPlaying(game, '/tickmesh', { sample: () => ({ move: input.move }) }, (room) => {
 *       room.onFrame((view) => draw(view))
 *       room.onClose(input.onPress('kick', () => room.press('kick')))
 *     })
 */
export function keepPlaying<S extends Shape>(
  game: Game<S>,
  where: PlayTarget<S>,
  options: KeepPlayingOptions<S>,
  play: (room: Room<S>) => void,
): void {
  checkOptions('keepPlaying', options)
  startPlaying(game, where, options, play)
}

/** A caller that wants to stop aborts the signals of `options` and `laterJoins`, leaves the room, and removes the line. */
export function startPlaying<S extends Shape>(
  game: Game<S>,
  where: PlayTarget<S>,
  options: KeepPlayingOptions<S>,
  play: (room: Room<S>) => void,
  laterJoins?: JoinAgainOptions,
): StatusLine<Room<Shape>> {
  const { texts, reloadWhen: when, games, ...rest } = options
  const first = otherGame(game, options, play)
  const travelFollower = new TravelFollower(first, games)
  // The page's function knows only rooms of the first game.
  const reloadWhen =
    typeof when === 'function' ? (room: object) => travelFollower.now === first && when(room as Room<S>) : when
  const line = statusLine<Room<Shape>>({ ...texts, reloadWhen })
  const place = typeof where === 'object' && isPlace(where) ? where : undefined
  const asked: JoinOptions<S> = {
    retryMs: RETRY_MS,
    overflow: (options.room ?? 'main') === 'main',
    ...rest,
    onRetry(error) {
      line.waiting(error.code, error.text)
      options.onRetry?.(error)
    },
  }
  const start = () => travelFollower.start(where, asked)
  const enter = (join: typeof start): void => {
    void line.reloads.room(join(), place).then(opened, (error: unknown) => {
      const { code, message } = error instanceof NetError ? { code: error.code, message: error.text } : UNKNOWN
      const next = travelFollower.isOver(code) ? start : join
      line.ended({ code, message, mayReturn: next !== join }, () => {
        line.joining()
        enter(next)
      })
      // The console then has all of it.
      if (code !== 'LEFT') throw error
    })
  }
  const opened = (room: Room<Shape>): void => {
    line.follow(room)
    room.onClose((reason) => {
      const { code } = reason
      const isFinal = code !== 'TRAVEL' && retryOf(code) === 'never'
      const next = isFinal && travelFollower.isOver(code) ? start : () => travelFollower.next(room, laterJoins)
      // After a kick from a room that the player has travelled to, the button leads back to the first room.
      const again = () => {
        if (code === 'TRAVEL') line.joining()
        else line.reconnecting()
        enter(next)
      }
      if (isFinal || line.reloads.state === 'reloading')
        line.ended(next === start ? { ...reason, mayReturn: true } : reason, again)
      else again()
    })
    travelFollower.now.play?.(room)
  }
  line.joining()
  enter(start)
  return line
}
