/** The page: joins the match, passes on what the player does, and shows the clock and the leaderboard. */
import { keepPlaying, type RoomOf, safeStorage } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import { playSound } from 'tickmesh/sound'
import { game } from './game.ts'
import { SIZE } from './ground.ts'
import { burst, colourOf, draw, type Runner } from './stage.ts'

const element = (id: string) => document.getElementById(id) as HTMLElement
const rows = Array.from({ length: 6 }, () => element('leaders').appendChild(document.createElement('li')))
const name = element('name') as HTMLInputElement
name.value ||= safeStorage().getItem('name') ?? ''

const { move } = controls()
// A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com.
const server = import.meta.env.VITE_SERVER_URL || 'tickmesh'
keepPlaying(game, server, { sample: () => ({ move }) }, play)

function play(room: RoomOf<typeof game>) {
  let cutBy = 0
  room.onFrame((view) => {
    const { land, winner } = room.attributes
    const runners = [...view.runner].sort((a, b) => (land[b.owner] ?? 0) - (land[a.owner] ?? 0))
    const me = view.runner.ownedBy(room.seat)
    draw(view.ground, runners, me)
    if (!me) return
    showLeaders(runners, me, land)
    Object.assign(element('me').style, { left: `${(100 * me.x) / SIZE}%`, top: `${(100 * me.y) / SIZE}%` })
    const seconds = Math.ceil(view.clock.at(0).left)
    write(element('clock'), `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`)

    const nameOf = (seat: number) => view.runner.ownedBy(seat)?.name ?? 'Somebody'
    const hints = {
      ready: 'Run a loop to take land.\nCut trails, and guard your own.\nMove to begin.',
      running: '',
      out: cutBy ? `${nameOf(cutBy)} has cut your trail.` : 'Your land is gone.',
    }
    write(element('message'), winner ? `${nameOf(winner)} wins!` : hints[me.state])
  })

  room.onEvent('took', ({ by }) => by === room.seat && playSound('coin', { volume: 0.4 }))
  room.onEvent('out', (out) => {
    burst(out.seat, out)
    if (out.by === room.seat) playSound('powerUp')
    if (out.seat !== room.seat) return
    cutBy = out.by
    playSound('lose')
  })

  name.onchange = rename
  rename()
  function rename() {
    safeStorage().setItem('name', name.value)
    room.send('rename', { name: name.value })
    name.blur()
  }
}

/** Shows the best five, and below them the player if it is not one of them. */
function showLeaders(runners: readonly Runner[], me: Runner, land: readonly number[]) {
  const shown = runners.filter((runner, index) => index < 5 || runner.id === me.id)
  for (const [index, row] of rows.entries()) {
    const runner = shown[index]
    row.hidden = !runner
    if (!runner) continue
    write(row, `${runners.indexOf(runner) + 1}. ${runner.name}`)
    row.dataset.share = `${((100 * (land[runner.owner] ?? 0)) / (SIZE * SIZE)).toFixed(2)} %`
    row.style.borderColor = colourOf(runner.owner)
    row.classList.toggle('own', runner.id === me.id)
  }
}

/** Names come from other players, so they go into the page as text, never as HTML. */
function write(target: HTMLElement, text: string) {
  if (target.textContent !== text) target.textContent = text
}
