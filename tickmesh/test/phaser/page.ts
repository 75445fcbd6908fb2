/** A game with three scenes. The page has loaded Phaser 3 or 4 as a global, and tests drive it through `window`. */
import type {} from 'phaser'
import { type EntityOf, entityObjects, join, keepPlaying, otherGame, type RoomOf } from 'tickmesh/client'
import { playInScene } from 'tickmesh/phaser'
import { cave, town } from './game.ts'

type Room = RoomOf<typeof town>

// Headless Chromium never hides a tab, so `hide` holds back the frame callbacks as a hidden tab does.
const { requestAnimationFrame: request, cancelAnimationFrame: cancel } = window
let held: Map<number, FrameRequestCallback> | undefined
window.requestAnimationFrame = (run) => {
  const id: number = request((time) => (held ? held.set(id, run) : run(time)))
  return id
}
window.cancelAnimationFrame = (id) => held?.delete(id) || cancel(id)

const log: string[] = []
const rooms: Record<string, Room> = {}
let calls: string[] = []
const options = { link: 'websocket', room: location.pathname.slice(1) } as const

class Scene extends Phaser.Scene {
  readonly balls = entityObjects({
    create: (_ball: EntityOf<typeof town, 'ball'>) => this.add.sprite(0, 0, '__WHITE'),
    // A destroyed sprite has no `anims`.
    update: (sprite) => sprite.anims.stop(),
    remove: (sprite) => sprite.destroy(),
  })

  create({ room, joins, throws }: { room?: Room | Promise<Room>; joins?: boolean; throws?: string }): void {
    const { key } = this.scene
    const reach = (place: string) => {
      if (throws === place) throw new Error(place)
    }
    const play = (room: Room) => {
      rooms[key] = room
      log.push(`${key} plays`)
      reach('play')
      room.onFrame((view, frame) => {
        reach('frame')
        this.balls.show(view.ball, frame)
        calls.push(key)
      })
      room.onMessage('pong', () => log.push(`${key} pong`))
      room.onClose(({ code }) => log.push(`${key} ${code}`))
      return () => {
        log.push(`${key} cleans`)
        reach('clean-up')
      }
    }
    if (room) playInScene(this, room, play)
    if (joins) playInScene(this, town, '/tickmesh', { ...options, games: [otherGame(cave, {}, play)] }, play)
  }
}

const phaser = new Phaser.Game({
  type: Phaser.CANVAS,
  width: 8,
  height: 8,
  banner: false,
  audio: { noAudio: true },
  fps: { limit: Number(location.search.slice(1)) },
  scene: ['Menu', 'Play', 'Hud'].map((key) => new Scene(key)),
})
phaser.events.on('postrender', () => calls.push('render'))

/** Lets queued changes of scene happen, and returns what ran in the next display frame. */
async function frame(): Promise<string> {
  await new Promise(requestAnimationFrame)
  await new Promise((resolve) => setTimeout(resolve))
  calls = []
  await new Promise(requestAnimationFrame)
  return calls.join(' ')
}

Object.assign(window, {
  phaser,
  log,
  rooms,
  frame,
  playInScene,
  hide() {
    held = new Map()
  },
  async show() {
    const time = await new Promise(request)
    const callbacks = [...(held?.values() ?? [])]
    held = undefined
    for (const run of callbacks) run(time)
  },
  // A scene's plugin queues its changes, so they happen inside Phaser's loop, as in a game.
  scene: (key: string) => phaser.scene.getScene(key).scene,
  join: (more: object) => join(town, '/tickmesh', { ...options, ...more }),
  keepPlaying(localPlayer: number) {
    const play = (room: Room) => Object.assign(rooms, { [localPlayer]: room })
    keepPlaying(town, '/tickmesh', { ...options, localPlayer, games: [otherGame(cave, {}, play)] }, play)
  },
})
