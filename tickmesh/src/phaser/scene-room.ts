/** A room as one run of a scene sees it: the listeners that are added through it end with that run. */
import type { FrameView, Room, Unsubscribe } from '@tickmesh/client'
import { type RoomFrame, realHost } from '@tickmesh/client/internal'
import type { Shape } from '@tickmesh/shared'
import type { PhaserScene } from './phaser-scene.ts'

type FrameListener = (view: FrameView<Shape>, frame: RoomFrame) => void

/** This is greater than the seed of any room's frames. */
const SEED_RANGE = 2 ** 33
const originals = /* @__PURE__ */ new WeakMap<object, Room<Shape>>()
let sceneRooms = 0

/** A scene may hand its room to the next scene, whose listeners must not end with the first. */
export function originalRoom(room: Room<Shape>): Room<Shape> {
  return originals.get(room) ?? room
}

export function sceneRoom(scene: PhaserScene, room: Room<Shape>, ended: AbortSignal): Room<Shape> {
  // With another seed, an `entityObjects` that outlives a restart replaces the sprites that Phaser has destroyed.
  const seedOffset = ++sceneRooms * SEED_RANGE
  const subscriptions = new Set<Unsubscribe>()
  ended.addEventListener('abort', () => {
    for (const unsubscribe of subscriptions) unsubscribe()
    subscriptions.clear()
  })

  const onFrame = (listener: FrameListener) =>
    room.onFrame((view, frame: RoomFrame) => {
      if (scene.sys.isActive()) listener(view, { ...frame, seed: (frame.seed ?? 0) + seedOffset })
    })

  function subscribe(name: string, add: () => Unsubscribe): Unsubscribe {
    if (ended.aborted) {
      const remedy = 'In another scene, call playInScene(this, room, …) first.'
      if (room.open) realHost().warn?.(`room.${name} has no effect, because its scene has stopped. ${remedy}`)
      return () => {}
    }
    const unsubscribe = add()
    subscriptions.add(unsubscribe)
    return () => {
      if (subscriptions.delete(unsubscribe)) unsubscribe()
    }
  }

  const scoped = new Proxy(room, {
    get(_room, name) {
      // The room's getters read private fields, so the proxy must not be their receiver.
      const member: unknown = name === 'onFrame' ? onFrame : Reflect.get(room, name)
      if (typeof member !== 'function' || typeof name !== 'string' || !/^on[A-Z]/.test(name)) return member
      return (...args: unknown[]) => subscribe(name, () => member.apply(room, args))
    },
  })
  originals.set(scoped, room)
  return scoped
}
