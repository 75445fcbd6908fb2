/** The page: joins the match, passes on what the player does, and shows the score. */
import { confirmLeave, keepPlaying, type RoomOf, safeStorage } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import { game } from './game.ts'
import { pitch } from './pitch.ts'
import { rankedPanel, rankedRoom } from './ranked.ts'
import { sounds } from './sounds.ts'
import { startStage } from './stage.ts'

const element = (id: string) => document.getElementById(id) as HTMLElement

const input = controls({ buttons: { kick: { keys: ['Space', 'KeyX'], mouse: 'left', label: 'Kick' } } })
const stage = await startStage()
element('loading').remove()
const name = element('name') as HTMLInputElement
name.value ||= safeStorage().getItem('name') ?? ''

// A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com.
const server = import.meta.env.VITE_SERVER_URL || 'tickmesh'
const showRanks = rankedPanel(server, () => name.value)
keepPlaying(
  game,
  server,
  {
    room: rankedRoom ?? 'main',
    // Only the queue makes a ranked match, and no old link.
    create: rankedRoom === null,
    sample: () => ({ move: stage.toPitch(input.move), kick: input.held('kick') }),
  },
  play,
)

function play(room: RoomOf<typeof game>) {
  stage.play(room)
  confirmLeave(room, () => rankedRoom !== null && room.attributes.phase !== 'over', {
    question: 'Leave this ranked match?',
  })
  let wasOver = false
  room.onFrame((view) => {
    const { phase, blue, red } = room.attributes
    const seconds = Math.ceil(view.clock.at(0).left)
    element('blue').textContent = String(blue)
    element('red').textContent = String(red)
    element('clock').textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
    element('message').classList.toggle('shown', phase !== 'play')
    if (phase === 'over') element('message').textContent = `${blue > red ? 'Blue' : 'Red'} wins!`
    if (phase === 'wait') element('message').textContent = 'Waiting for the others…'
    if (rankedRoom && phase === 'over' && !wasOver) setTimeout(showRanks, 2500)
    wasOver = phase === 'over'
  })

  room.onEvent('kick', sounds.kick)
  room.onEvent('post', sounds.post)
  room.onEvent('goal', ({ team, by }) => {
    const scorer = room.players.get(by)?.attributes.name ?? ''
    element('message').textContent = `Goal! ${scorer}`
    stage.celebrate(team === 'blue' ? pitch.halfLength : -pitch.halfLength, 0)
    sounds.whistle()
    sounds.cheer()
  })

  name.onchange = rename
  rename()
  function rename() {
    safeStorage().setItem('name', name.value)
    room.send('rename', { name: name.value })
    name.blur()
  }
}
