/** The input for encoding the public part (the body) of a snapshot message. */
import type { CollectionBlockStore } from '../../blocks/collection-block-store.ts'
import type { EventSource } from './snapshot-events.ts'

/**
 * `baseline`, `earlier` and `current` have the format that `World.save` writes, but can contain fewer entities.
 * `World.settle` must have removed despawned entities.
 */
export interface BodyInput {
  /** The snapshot that the client already has. Undefined for a full snapshot. */
  readonly baseline: Int32Array | undefined
  /**
   * The snapshot on which `baseline` itself was based, if the client still has it. The two together show how fast
   * values change. Ignored if it is more than MAX_WINDOW_TICKS older than `baseline`.
   */
  readonly earlier?: Int32Array | undefined
  /**
   * The tick of `baseline`, at most MAX_WINDOW_TICKS before `tick`. A full snapshot has no baseline, but it also contains
   * only the events after this tick.
   */
  readonly baselineTick: number
  readonly current: Int32Array
  readonly tick: number
  /** The level of the room, for `motion` functions. All rooms share the encoder, so it must not remember a level. */
  readonly level?: object | undefined
  /**
   * Returns the snapshot of a tick, from which the encoder reads the players' inputs. If there is none, the inputs
   * count as unchanged.
   */
  heldAt(tick: number): Int32Array | undefined
  /** Must contain the events after `baselineTick`, up to `tick`. */
  readonly events: EventSource | undefined
  /**
   * Set for a client that may see only a part of the world. `baseline` and `current` must then contain only that part,
   * and the encoded snapshot reveals nothing else.
   */
  readonly part?: BodyPart | undefined
  /** 1 for each entity type that is encoded without predicting its movement. */
  readonly plainTypes: Uint8Array
  /** The store to which the handles in these snapshots belong. Needed if the game has lists, texts or grids. */
  readonly blocks?: CollectionBlockStore | undefined
}

/** Additional input for a client that sees only a part of the world. */
export interface BodyPart {
  /**
   * The baseline's entities, moved to `tick` as the client will predict them. If undefined, the encoder computes this.
   */
  readonly expected: Int32Array | undefined
  /**
   * Only with `expected`: 1 for each entity of `current` whose fields all have their expected values. Its index is that
   * of the entity's id in `current`. The encoder does not read these entities in `expected`, nor their fields in `baseline`.
   */
  readonly asExpected?: Uint8Array | undefined
  /**
   * 1 for each seat whose player the client sees now, or saw in the baseline. Only the inputs of these players are
   * sent. With `expected`, a seat may be 0 if the client knows that its inputs have not changed since the baseline.
   */
  readonly stage: Uint8Array
  /** A list of the seats that are 1 in `stage`. It ends after `seatCount` entries. */
  readonly seats: Int32Array
  readonly seatCount: number
  /**
   * For each seat, the tick since which the client has seen that player, or -1 if it does not see the player now.
   * Earlier inputs are hidden from the client.
   */
  readonly since: Int32Array
  /**
   * Entry n is the number of taken seats below seat n in `current`, and the last is the total. With it, `seats` must be
   * in ascending order, and the encoder need not look at the other seats.
   */
  readonly takenBelow?: Int32Array | undefined
  /** True if it is known that the same seats are taken in `baseline` and `current`. */
  readonly hasSamePlayers?: boolean | undefined
}
