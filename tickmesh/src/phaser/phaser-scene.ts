/** What Tickmesh uses of a scene. It needs Phaser 3.13 or later. */
import { NetError } from '@tickmesh/shared'

interface FrameRequester {
  readonly isRunning: boolean
  readonly isSetTimeOut: boolean
  readonly callback: (timeMs: number) => void
  start(callback: (timeMs: number) => void, forceSetTimeOut: boolean, delay: number): void
  stop(): void
}

/** A `Phaser.Scene`. */
export interface PhaserScene {
  /** `raf` is null once the game is destroyed. */
  readonly game: { readonly loop: { readonly raf: FrameRequester | null } }
  readonly sys: {
    /** This is null once the scene is destroyed. */
    readonly events: Record<'on' | 'off', (event: string, listener: () => void) => unknown> | null
    readonly settings?: { readonly status: number }
    isActive(): boolean
    /** Since Phaser 3.13. */
    isPaused?(): boolean
    /** Since Phaser 3.60. */
    getStatus?(): number
  }
}

/** The value of `Phaser.Scenes.SHUTDOWN`. Only `DESTROYED` is greater. */
const SHUTDOWN = 8
/** A scene that is removed, or whose game is destroyed, gets no `shutdown`. */
const END_EVENTS = ['shutdown', 'destroy']

/** Returns a controller that aborts when this run of the scene ends. If the scene has stopped, it is aborted already. */
export function sceneLifetime(scene: PhaserScene): AbortController {
  if (scene?.sys?.events === undefined)
    throw new NetError(
      'BAD_ARGUMENT',
      'the first argument of playInScene is not a scene that Phaser has started.',
      "Call playInScene(this, …) in the scene's `create`.",
    )
  const { sys } = scene
  // An older Phaser sends no `shutdown` when it starts a running scene again, so that scene would join twice.
  if (!sys.getStatus && !sys.isPaused)
    throw new NetError('BAD_ARGUMENT', 'playInScene needs Phaser 3.13 or later.', 'Update Phaser, or use keepPlaying.')
  const lifetime = new AbortController()
  const end = () => lifetime.abort()
  for (const event of END_EVENTS) {
    sys.events?.on(event, end)
    lifetime.signal.addEventListener('abort', () => sys.events?.off(event, end))
  }
  if ((sys.getStatus?.() ?? sys.settings?.status ?? 0) >= SHUTDOWN) end()
  return lifetime
}

/**
 * Makes Phaser render after all open rooms, because it would otherwise show their positions one frame late. Animation
 * frame callbacks run in the order of their requests, and each loop requests its next frame from its own callback. So
 * one new request puts Phaser last for good, and its loop never depends on a room.
 */
export function renderAfterRooms({ game: { loop } }: PhaserScene): void {
  // Within a frame, a room may not have made its request yet, and Phaser's running callback would make a second one.
  setTimeout(() => {
    const { raf } = loop
    // With `fps.forceSetTimeOut`, the loop runs on a timer, which has no place in that order.
    if (!raf?.isRunning || raf.isSetTimeOut) return
    raf.stop()
    raf.start(raf.callback, false, 0)
  })
}
