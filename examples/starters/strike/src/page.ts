/** Joins the game, reads the controls, and shows each frame. */
import { Vector3 } from 'three'
import { confirmLeave, type EntityOf, entityObjects, keepPlaying, type RoomOf, roomOfLink } from 'tickmesh/client'
import { controls, mouseLook } from 'tickmesh/controls'
import { Effects } from './effects.ts'
import { game, type Place } from './game.ts'
import { element, Hud } from './hud.ts'
import { rocketModel, type SeenSoldier, SoldierModel } from './models.ts'
import { sounds } from './sounds.ts'
import { Stage } from './stage.ts'

type Room = RoomOf<typeof game>

const stage = new Stage(document.querySelector('canvas') ?? document.createElement('canvas'))
const effects = new Effects()
stage.scene.add(effects.mesh)

const look = mouseLook()
const hands = controls({
  look,
  buttons: {
    rifle: { mouse: 'left', gamepad: 7, label: 'Fire' },
    rocket: { keys: ['KeyQ'], mouse: 'right', gamepad: 6, label: 'Rocket' },
    jump: { keys: ['Space'], gamepad: 0, label: 'Jump' },
    crouch: { keys: ['KeyC', 'ShiftLeft'], gamepad: 1, touch: 'none' },
    table: { keys: ['Tab'], gamepad: 8, touch: 'none' },
  },
})
const aim = () => ({ yaw: look.yaw, pitch: look.pitch })

// On a touch screen, a tap on the score opens and closes the table.
let isTableOpen = false
element('score').addEventListener('click', () => {
  isTableOpen = !isTableOpen
})

const options = {
  // Friends who open the same link, such as /#our-arena, meet there.
  room: roomOfLink(),
  options: { name: new URLSearchParams(location.search).get('name') ?? '' },
  sample: () => ({ move: hands.move, ...aim(), trigger: hands.held('rifle'), crouch: hands.held('crouch') }),
}
// A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com.
const server = import.meta.env.VITE_SERVER_URL || 'tickmesh'

/** The models of the soldiers, by seat. */
const models = new Map<number, SoldierModel>()
/** The seat through whose eyes the page looks: the player's own, or the killer's in a kill cam. */
let viewer = 0

function play(room: Room): void {
  const hud = new Hud(room)
  confirmLeave(room, () => room.attributes.winner === '' && (room.players.get(room.seat)?.attributes.kills ?? 0) > 0)
  const stops = [
    hands.onPress('rifle', () => room.press('rifle', aim())),
    hands.onPress('rocket', () => room.press('rocket', aim())),
    hands.onPress('jump', () => room.press('jump')),
  ]
  let [lastMs, seconds, team] = [performance.now(), 0, '']

  const soldiers = entityObjects({
    create(_soldier: SeenSoldier) {
      const model = new SoldierModel()
      stage.scene.add(model)
      return { model, label: element('names').appendChild(document.createElement('span')) }
    },
    update({ model, label }, soldier, { nowMs }) {
      const { x, y, z, height, owner, health } = soldier
      models.set(owner, model)
      model.visible = owner !== viewer
      model.show(soldier, nowMs, seconds)
      // Teammates have their names above them. In a kill cam, the victim has one, too.
      const isNamed = model.visible && health > 0 && (soldier.team === team || owner === room.seat)
      const spot = isNamed ? stage.onScreen({ x, y: y + height + 0.2, z }) : undefined
      label.hidden = spot === undefined
      label.className = soldier.team
      label.style.translate = spot ?? ''
      if (label.textContent !== hud.nameOf(owner)) label.textContent = hud.nameOf(owner)
    },
    remove({ model, label }) {
      model.removeFromParent()
      label.remove()
    },
  })

  room.onFrame((view, frame) => {
    const me = view.soldier.ownedBy(frame.own)
    if (!me) return
    if (viewer !== frame.own) effects.clear()
    viewer = frame.own
    team = me.team
    seconds = Math.min(0.1, Math.max(0, frame.nowMs - lastMs) / 1000)
    lastMs = frame.nowMs
    if (stage.lookFrom(me, frame.watching ? me : look, frame.nowMs, seconds)) sounds.step()
    soldiers.show(view.soldier, frame)
    rockets.show(view.rocket, frame)
    effects.show(seconds)
    hud.show(view.soldier, me, hands.held('table') || isTableOpen)
    element('start').hidden = !look.needsClick
    stage.draw()
  })

  showMoments(room, hud)
  let { winner } = room.attributes
  room.onAttributes(() => {
    if (!winner && room.attributes.winner) sounds.end(room.attributes.winner === team)
    winner = room.attributes.winner
  })
  room.onClose(() => {
    for (const stop of stops) stop()
    soldiers.clear()
    rockets.clear()
  })
}

const rockets = entityObjects({
  create(rocket: EntityOf<typeof game, 'rocket'>) {
    const model = rocketModel(rocket.team)
    model.lookAt(-rocket.vx, -rocket.vy, -rocket.vz)
    stage.scene.add(model)
    return { model, lastPuff: new Vector3().copy(rocket) }
  },
  update({ model, lastPuff }, rocket) {
    model.position.copy(rocket)
    // A rocket starts in its shooter's eyes, where it would hide everything.
    model.visible = stage.camera.position.distanceTo(rocket) > 1.5
    if (model.visible && lastPuff.distanceTo(rocket) > 0.6) effects.smoke(lastPuff.copy(rocket))
  },
  remove: ({ model }) => void model.removeFromParent(),
})

/** Shows and sounds what happens. A kill cam plays the killer's events through the same listeners. */
function showMoments(room: Room, hud: Hud): void {
  const volumeAt = (place: Place) => 6 / (6 + stage.camera.position.distanceTo(place))
  const markHit = (kind: 'body' | 'head') => {
    hud.markHit(kind)
    sounds[kind]()
  }

  room.onEvent('shot', ({ by, hit, ...end }) => {
    const shooter = by === viewer ? stage : models.get(by)
    if (!shooter) return
    shooter.shotMs = performance.now()
    effects.tracer(shooter.muzzle, end)
    sounds.shot(volumeAt(shooter.muzzle))
    if (hit === 'wall') effects.wallHit(end)
    if (hit !== 'body' && hit !== 'head') return
    if (stage.camera.position.distanceTo(end) > 2) effects.soldierHit(end, hit === 'head')
    if (by === viewer) markHit(hit)
  })
  room.onEvent('launch', (place, { own }) => {
    if (own) stage.shotMs = performance.now()
    sounds.launch(volumeAt(place))
  })
  room.onEvent('blast', (blast, { own }) => {
    effects.blast(blast)
    sounds.blast(volumeAt(blast))
    if (own && blast.hasHit) markHit('body')
  })
  room.onEvent('hurt', ({ by, victim }) => {
    if (victim !== viewer) return
    const { position, rotation } = stage.camera
    const from = by === victim ? undefined : models.get(by)?.position
    hud.markHurt(from && Math.atan2(position.x - from.x, position.z - from.z) - rotation.y)
    sounds.hurt()
  })
  room.onMessage('killed', ({ by, victim, weapon }) => {
    hud.addKill(by, victim, weapon)
    if (victim === room.seat) sounds.death()
    else if (by === room.seat) sounds.kill()
  })
  let spawnYaw: number | undefined
  room.onMessage('spawned', ({ yaw }) => {
    // If the player has not looked around since the last spawn, do not turn: the server would take that for activity.
    if (look.yaw !== spawnYaw) look.yaw = yaw
    spawnYaw = look.yaw
    look.pitch = 0
    sounds.spawn()
  })
}

await stage.loadLevel()
keepPlaying(game, server, options, play)
