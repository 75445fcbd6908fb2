/** `playInScene`: ties a room to the life of a Phaser scene. */
import type { KeepPlayingOptions, Room } from '@tickmesh/client'
import { type PlayTarget, report, startPlaying } from '@tickmesh/client/internal'
import { type Game, NetError, type Shape } from '@tickmesh/shared'
import { checkOptions } from '@tickmesh/shared/internal'
import { type PhaserScene, renderAfterRooms, sceneLifetime } from './phaser-scene.ts'
import { originalRoom, sceneRoom } from './scene-room.ts'

type Play = (room: Room<Shape>) => unknown
type WithRoom = [room: Room<Shape> | PromiseLike<Room<Shape>>, play: Play]
type WithGame = [game: Game, where: PlayTarget<Shape>, options: KeepPlayingOptions<Shape>, play: Play]

/**
 * Works like `keepPlaying`, but leaves the room when the scene stops or restarts. Call it in the scene's `create`.
 *
 *     playInScene(scene, game, '/tickmesh', {}, (room) => {
 *       room.onFrame((view) => draw(view))
 *       room.onEvent('eaten', () => scene.scene.start('GameOver'))
 *     })
 *
 * Listeners that you add to the `room` of `play` end with the scene, even those of `onClose`. If `play` returns a
 * function, that runs once when the scene or the room ends. `onFrame` listeners run before the scene's `update`, and
 * not while the scene is paused or asleep.
 */
export function playInScene<S extends Shape>(
  scene: PhaserScene,
  game: Game<S>,
  where: PlayTarget<S>,
  options: KeepPlayingOptions<S>,
  play: (room: Room<S>) => unknown,
): void
/**
 * Uses a room that was joined elsewhere, or is still joining, as in a scene for the HUD. The listeners of `play` end
 * with the scene, but the room stays open.
 *
 *     playInScene(scene, room, (room) => room.onFrame((view) => draw(view)))
 */
export function playInScene<S extends Shape>(
  scene: PhaserScene,
  room: Room<S> | PromiseLike<Room<S>>,
  play: (room: Room<S>) => unknown,
): void
export function playInScene(scene: PhaserScene, ...args: WithRoom | WithGame): void {
  const isKnown = args.length === 2 ? ['then', 'onFrame'].some((name) => name in Object(args[0])) : args.length === 4
  if (!isKnown || typeof args.at(-1) !== 'function')
    throw new NetError(
      'BAD_ARGUMENT',
      `playInScene got (scene, ${args.map((arg) => typeof arg).join(', ')}).`,
      'Pass (scene, room, play) or (scene, game, url, options, play).',
    )
  if (args.length === 4) return joinForScene(scene, ...args)
  const [room, play] = args
  if (!('then' in room)) return attach(scene, originalRoom(room), play)
  const { signal } = sceneLifetime(scene)
  void room.then((joined) => signal.aborted || attach(scene, originalRoom(joined), play))
}

function joinForScene(scene: PhaserScene, ...[game, where, options, play]: WithGame): void {
  const lifetime = sceneLifetime(scene)
  const { signal } = lifetime
  if (signal.aborted || options.signal?.aborted) return
  let current: Room<Shape> | undefined
  // As with `keepPlaying`, the author's signal cancels only the first join.
  options.signal?.addEventListener('abort', () => current ?? lifetime.abort(), { signal })
  const inScene = (play: Play | undefined) => (room: Room<Shape>) => {
    current = room
    if (signal.aborted) void room.leave()
    else attach(scene, room, play)
  }
  const games = (options.games ?? []).map((other) => ({ ...other, play: inScene(other.play) }))
  const sceneOptions = { ...options, games, signal }
  // Check the object that is passed on, or `otherGame` checks it against its own few options.
  checkOptions('playInScene', sceneOptions)
  const line = startPlaying(game, where, sceneOptions, inScene(play), { signal })
  signal.addEventListener('abort', () => {
    line.remove()
    // This waits until the scene's `onClose` listeners are removed, and its clean-up has sent its last messages.
    queueMicrotask(() => void current?.leave())
  })
}

function attach(scene: PhaserScene, room: Room<Shape>, play: Play | undefined): void {
  const lifetime = sceneLifetime(scene)
  const { signal } = lifetime
  if (signal.aborted) return
  renderAfterRooms(scene)
  const scoped = sceneRoom(scene, room, signal)
  const result = guarded(() => play?.(scoped))
  const cleanUp = () => typeof result === 'function' && guarded(() => result())
  if (signal.aborted) return void cleanUp()
  signal.addEventListener('abort', cleanUp)
  // The scene's own `onClose` listeners run first, including those that it adds later.
  scoped.onClose(() => queueMicrotask(() => lifetime.abort()))
}

/** Phaser starts and stops scenes inside its loop, which an exception would end for good. */
function guarded(run: () => unknown): unknown {
  try {
    return run()
  } catch (error) {
    return report(error)
  }
}
