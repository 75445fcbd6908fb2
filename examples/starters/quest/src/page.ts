/** Joins the game, reads the controls, and shows each frame. */
import { clamp, NO_ENTITY } from 'tickmesh'
import { keepPlaying, roomOfLink } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import { playSound } from 'tickmesh/sound'
import { startChat } from './chat.ts'
import { element } from './elements.ts'
import { game } from './game.ts'
import { showHud } from './hud.ts'
import { ITEMS } from './items.ts'
import { Panels } from './panels.ts'
import { Scene } from './scene.ts'
import type { Room } from './seen.ts'
import { sheet } from './sprites.ts'
import { distance, type Point, TILE, tileUnder } from './terrain.ts'
import { startTrading } from './trade-panels.ts'

const hands = controls({
  stick: false,
  buttons: { go: { mouse: 'left', touch: 'tap', gamepad: 1 }, drink: { keys: ['KeyQ'], touch: 'none', gamepad: 0 } },
})

const options = {
  // Friends who open the same link, such as /#our-land, meet there.
  room: roomOfLink(),
  options: { name: new URLSearchParams(location.search).get('name') ?? '' },
  sample: () => ({ move: hands.move }),
}
// A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com.
const server = import.meta.env.VITE_SERVER_URL || 'tickmesh'
sheet.onload = () => keepPlaying(game, server, options, play)

/** Runs for each room, so also after the hero has taken the stairs. */
function play(room: Room): void {
  const scene = new Scene(room)
  const panels = new Panels(room)
  let myId = NO_ENTITY
  /** What can be clicked, as the last frame showed it. */
  let figures: (Point & { id: number; type: string })[] = []

  room.onFrame((view, frame) => {
    const me = view.hero.ownedBy(room.seat)
    if (!me) return
    myId = me.id
    const strangers = [...view.hero].filter(({ id, owner }) => id !== me.id && !room.isTeammate(owner))
    figures = [...view.monster, ...view.parcel, ...strangers].map(({ id, type, x, y }) => ({ id, type, x, y }))
    scene.draw(view, me, frame.nowMs)
    panels.show(view, me, frame)
    showHud(room, view, me)
  })

  function go(): void {
    element('item').hidden = true
    const place = scene.toWorld(hands.pointer)
    const figure = figures.find(({ x, y }) => distance({ x, y: y - 4 }, place) < 0.7 * TILE)
    panels.chosen = figure?.type === 'hero' ? figure.id : NO_ENTITY
    if (figure?.type === 'hero') return
    const { x, y } = tileUnder(figure ?? place)
    room.press('go', { x: clamp(x, 0, 255), y: clamp(y, 0, 255), target: figure?.id ?? NO_ENTITY })
  }
  room.onClose(hands.onPress('go', go))
  room.onClose(hands.onPress('drink', () => room.press('drink')))
  const name = element<HTMLInputElement>('name')
  name.onchange = () => {
    room.send('rename', { name: name.value })
    name.blur()
  }
  startChat(room)
  startTrading(room)

  const volumeFor = (id: number) => ({ volume: id === myId ? 0.6 : 0.1 })
  room.onMessage('said', ({ hero, line }) => scene.speak(hero, line))
  room.onEvent('swung', ({ hero, monster }) => {
    scene.swing(hero, monster)
    playSound('step', volumeFor(hero))
  })
  room.onEvent('hurt', (hurt) => {
    scene.float(hurt, String(hurt.damage), hurt.victim === myId ? '#ff7b6b' : '#fff')
    playSound('hit', volumeFor(hurt.victim))
  })
  room.onEvent('found', (found) => {
    if (found.hero === myId) scene.float(found, `+ ${ITEMS[found.item].title}`, '#ffe36e')
    playSound(found.item === 'crown' ? 'win' : 'coin', volumeFor(found.hero))
  })
  room.onEvent('cheered', (cheer) => {
    scene.float(cheer, cheer.about === 'level' ? 'Level up!' : 'Healed', '#9df59a')
    playSound('powerUp', volumeFor(cheer.hero))
  })
}
