import { confirmLeave, entityObjects, keepPlaying, type RoomOf, roomOfLink } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import { type Car, CarModel } from './car-model.ts'
import { coneModels } from './cone-model.ts'
import { game } from './game.ts'
import { Hud } from './hud.ts'
import { Engine, sounds } from './sounds.ts'
import { Stage } from './stage.ts'
import { Trails } from './trails.ts'

const canvas = document.querySelector('canvas') ?? document.body.appendChild(document.createElement('canvas'))
const names = document.getElementById('names') ?? document.body
const stage = new Stage(canvas)
const trails = new Trails()
stage.scene.add(trails.group)

const hands = controls({ stick: true, buttons: { drift: { keys: ['Space', 'ShiftLeft'], label: 'Drift' } } })
const options = {
  // Friends who open the same link, such as /#our-race, meet there.
  room: roomOfLink(),
  options: { name: new URLSearchParams(location.search).get('name') ?? '' },
  // Cars accelerate by themselves, so one thumb is enough. Pulling back brakes.
  sample: () => ({ steer: hands.move.x, brake: hands.move.y > 0.7, drift: hands.held('drift') }),
}
const engine = new Engine()
document.getElementById('loading')?.remove()
// A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com.
const server = import.meta.env.VITE_SERVER_URL || 'tickmesh'
keepPlaying(game, server, options, play)

function play(room: RoomOf<typeof game>): void {
  const hud = new Hud(room)
  const cars = entityObjects({
    create(car: Car) {
      const model = new CarModel(car.owner)
      stage.scene.add(model.group)
      return model
    },
    update(model, car) {
      model.show(car)
      trails.follow(car)
    },
    remove: (model) => void stage.scene.remove(model.group),
  })
  const cones = coneModels(stage.scene)
  const labels = entityObjects({
    create: (_car: Car) => names.appendChild(document.createElement('span')),
    update(label, car, { own }) {
      const place = car.owner === own ? undefined : stage.screenPlace(car)
      label.hidden = place === undefined
      if (place) label.style.translate = `${place.left}px ${place.top}px`
      const name = room.players.get(car.owner)?.attributes.name ?? ''
      if (label.textContent !== name) label.textContent = name
    },
    remove: (label) => label.remove(),
  })

  let lastMs = performance.now()
  let light = 0
  let isRacing = false
  confirmLeave(room, () => isRacing, { question: 'Leave the race?' })
  room.onFrame((view, frame) => {
    const seconds = Math.min(0.1, (frame.nowMs - lastMs) / 1000)
    lastMs = frame.nowMs
    const all = [...view.car]
    const own = all.find(({ owner }) => owner === frame.own)
    const [race] = view.race
    if (own === undefined || race === undefined) return
    isRacing = race.clock > 0 && own.time === 0
    stage.chase(own, seconds)
    cars.show(view.car, frame)
    cones.show(view.cone, frame)
    labels.show(view.car, frame)
    trails.update(seconds)
    hud.show(all, own, race, frame)
    stage.draw()
    engine.run(Math.hypot(own.vx, own.vy))
    const lit = Math.ceil(race.clock / game.tickRate)
    if (lit !== light && lit >= -2 && lit <= 1) (lit === 1 ? sounds.start : sounds.light)()
    light = lit
  })

  room.onEvent('boost', ({ seat }) => void (seat === room.seat && sounds.boost()))
  room.onEvent('lap', ({ seat, lap }) => void (seat === room.seat && (lap === 3 ? sounds.finish : sounds.lap)()))
  room.onEvent('bump', ({ force }) => void sounds.bump(force))

  room.onClose(() => {
    cars.clear()
    cones.clear()
    labels.clear()
  })
}
