/** Joins the game, reads the controls, and shows each frame. */
import { Object3D } from 'three'
import { type EntityOf, entityObjects, keepPlaying, type RoomOf, roomOfLink } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import { game } from './game.ts'
import { showHud } from './hud.ts'
import { ballModel, cratesModel, markerModel, playerModel } from './models.ts'
import { sounds } from './sounds.ts'
import { levelAt, spotBefore } from './stacks.ts'
import { Stage } from './stage.ts'
import { distance, type Spot } from './yard.ts'

type Player = EntityOf<typeof game, 'player'>

const stage = new Stage(document.querySelector('canvas') ?? document.createElement('canvas'))
const names = document.getElementById('names') ?? document.body
const [crates, marker, pose] = [cratesModel(100), markerModel(), new Object3D()]
stage.scene.add(crates, marker)

const hands = controls({
  buttons: {
    grab: { keys: ['KeyE'], mouse: 'left', label: 'Grab' },
    fire: { keys: ['KeyQ'], mouse: 'right', label: 'Throw' },
    jump: { keys: ['Space'], label: 'Jump' },
  },
})

// A player looks at the mouse while it is in use, and otherwise looks where it walks.
let mouseMs = Number.NEGATIVE_INFINITY
function notePointer({ pointerType }: PointerEvent): void {
  if (pointerType === 'mouse') mouseMs = performance.now()
}
addEventListener('pointermove', notePointer)
addEventListener('pointerdown', notePointer)
let aim = 0
let here: Spot = { x: 0, z: 0 }

function sample() {
  const { move } = hands
  if (performance.now() - mouseMs < 3_000) aim = hands.aimFrom({ x: here.x, y: here.z }, stage.toWorld)
  else if (move.x !== 0 || move.y !== 0) aim = Math.atan2(move.y, move.x)
  return { move, aim }
}

const options = {
  // Friends who open the same link, such as /#our-yard, meet there.
  room: roomOfLink(),
  options: { name: new URLSearchParams(location.search).get('name') ?? '' },
  sample,
}
document.getElementById('loading')?.remove()
// A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com.
const server = import.meta.env.VITE_SERVER_URL || 'tickmesh'
keepPlaying(game, server, options, play)

function play(room: RoomOf<typeof game>): void {
  const stops = (['grab', 'fire', 'jump'] as const).map((name) => hands.onPress(name, () => room.press(name)))
  const players = entityObjects({
    create(_player: Player) {
      const models = { blue: playerModel('blue'), red: playerModel('red') }
      stage.scene.add(models.blue, models.red)
      return { models, label: names.appendChild(document.createElement('span')) }
    },
    update({ models, label }, { x, y, z, vx, vz, aim, team, reload, owner }, { nowMs }) {
      models.blue.visible = team === 'blue'
      models.red.visible = team === 'red'
      const waddle = 0.025 * Math.min(6, Math.hypot(vx, vz)) * Math.sin(nowMs / 60)
      models[team].position.set(x, y, z)
      models[team].rotation.set(waddle, -aim, 0, 'YXZ')
      models[team].getObjectByName('ball')?.scale.setScalar(reload === 0 ? 0.7 : 0.01)
      label.style.translate = stage.onScreen(x, y - 0.75, z + 0.5)
      label.className = owner === room.seat ? 'own' : ''
      const name = room.players.get(owner)?.attributes.name ?? ''
      if (label.textContent !== name) label.textContent = name
    },
    remove({ models, label }) {
      stage.scene.remove(models.blue, models.red)
      label.remove()
    },
  })
  const balls = entityObjects({
    create(_ball: EntityOf<typeof game, 'ball'>) {
      const model = ballModel()
      stage.scene.add(model)
      return model
    },
    update(model, ball) {
      model.position.copy(ball)
      model.scale.setScalar(Math.min(1, ball.life / 0.2))
    },
    remove: (model) => void stage.scene.remove(model),
  })

  let lastMs = performance.now()
  let { phase } = room.attributes
  room.onFrame((view, frame) => {
    const me = view.player.ownedBy(room.seat)
    if (!me) return
    here = { x: me.x, z: me.z }
    stage.follow(me, Math.max(0, frame.nowMs - lastMs) / 1000)
    lastMs = frame.nowMs
    players.show(view.player, frame)
    balls.show(view.ball, frame)

    let carries = false
    crates.count = 0
    for (const crate of view.crate) {
      pose.position.copy(crate)
      // Between two ticks, the four numbers are blended one by one, and are no longer of length 1.
      pose.quaternion.set(crate.qx, crate.qy, crate.qz, crate.qw).normalize()
      pose.updateMatrix()
      crates.setMatrixAt(crates.count++, pose.matrix)
      if (crate.carrier === me.id) carries = true
    }
    crates.instanceMatrix.needsUpdate = true
    marker.visible = carries
    if (carries) {
      const spot = spotBefore(me, view.crate)
      marker.position.set(spot.x, levelAt(spot, view.crate), spot.z)
    }

    showHud(room, Math.ceil(view.clock.at(0).left), me, carries)
    stage.draw()
    if (phase === 'play' && room.attributes.phase === 'over') sounds.end()
    phase = room.attributes.phase
  })

  const volumeAt = (spot: Spot) => 8 / (8 + distance(spot, here))
  room.onEvent('act', (act) => void sounds[act.kind](volumeAt(act)))
  room.onEvent('knock', (knock) => sounds.knock((volumeAt(knock) * knock.speed) / 10))

  room.onClose(() => {
    for (const stop of stops) stop()
    players.clear()
    balls.clear()
  })
}
