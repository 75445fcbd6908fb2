/** Shows one recording as a spectator sees a match, with a list of its players, and a scrubber that marks the kills. */
import { type Marks, type ReplayRoom, type Scrubber, scrubber } from '@tickmesh/client/replay'
import type { ArenaShape } from '../game.ts'
import { type Boards, ranked } from '../page/boards.ts'
import { element } from '../page/dom.ts'
import { css, playerColor } from '../page/palette.ts'
import type { Stage } from '../page/scene.ts'
import { FreeCamera } from '../spectate/free-camera.ts'
import { Onlooker } from '../spectate/onlooker.ts'
import { CastList } from './cast-list.ts'

interface ScreeningParts {
  readonly stage: Stage
  readonly surface: HTMLElement
  readonly boards: Boards
}

const marks: Marks<ArenaShape> = {
  kill({ killer, victim }, players) {
    const [by, dead] = [killer, victim].map((seat) => players.get(seat)?.attributes)
    if (dead === undefined) return undefined
    const title = by === undefined || by === dead ? `${dead.name} died` : `${by.name} got ${dead.name}`
    return { title, color: css(playerColor(dead.color)) }
  },
}

export class Screening {
  readonly root: HTMLElement
  readonly room: ReplayRoom<ArenaShape>
  readonly camera: FreeCamera
  readonly onlooker: Onlooker
  readonly bar: Scrubber

  constructor(room: ReplayRoom<ArenaShape>, name: string, { stage, surface, boards }: ScreeningParts) {
    const camera = new FreeCamera(stage.view, surface, () => {})
    const cast = new CastList((seat) => {
      camera.following = seat
    })
    this.room = room
    this.camera = camera
    this.onlooker = new Onlooker(room, {
      stage,
      boards,
      camera,
      showScores: (all, seat) => cast.update(ranked(all), seat),
    })
    this.bar = scrubber(room, { marks, seats: false })
    const { startedAt } = room.journal.head
    const other = element('a', '', 'another')
    other.href = window.location.pathname
    const when = new Date(startedAt).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })
    const title = element('div', 'title', element('strong', '', room.id), startedAt === '' ? '' : ` · ${when}`, other)
    title.title = name
    this.root = element('div', 'screening', element('div', 'left', title, cast.root))
    const tab = (event: KeyboardEvent) => {
      if (event.code !== 'Tab') return
      event.preventDefault()
      boards.setOpen(event.type === 'keydown')
    }
    window.addEventListener('keydown', tab)
    window.addEventListener('keyup', tab)
  }
}
