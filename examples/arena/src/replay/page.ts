/**
 * The replay page: the viewer chooses a recording and watches it, drawn by the same scene as a match. `?file=name`
 * opens one of the server's recordings. `?quality` chooses the renderer: see `startScene`.
 */
import { playRecording } from '@tickmesh/client/replay'
import { NetError } from '@tickmesh/shared'
import { arena } from '../game.ts'
import { Boards } from '../page/boards.ts'
import { element } from '../page/dom.ts'
import { startScene } from '../page/scene.ts'
import { Chooser } from './chooser.ts'
import { ReplayHooks } from './hooks.ts'
import { Screening } from './screening.ts'

const keys: readonly (readonly [string, string])[] = [
  ['Space', 'play, pause'],
  ['← →', '5 s'],
  [', .', 'one tick'],
  ['[ ]', 'speed'],
  ['W A S D', 'camera'],
  ['Tab', 'scores'],
]

function problemText(error: unknown): string {
  if (error instanceof NetError) return error.text
  return error instanceof Error ? error.message : String(error)
}

async function start(): Promise<void> {
  const surface = document.querySelector<HTMLElement>('#scene')
  const panels = document.querySelector<HTMLElement>('#panels')
  if (surface === null || panels === null) throw new Error('replay.html has no element #scene or #panels. Add both.')
  const asked = new URLSearchParams(window.location.search)
  const stage = await startScene(surface)
  const boards = new Boards()
  const chooser = new Chooser()
  const hooks = new ReplayHooks()
  const help = element('ul', 'keys', ...keys.map(([key, what]) => element('li', '', element('kbd', '', key), what)))
  panels.append(boards.root, help, chooser.root)
  let wanted = asked.get('file')
  for (;;) {
    let name = wanted ?? ''
    try {
      const chosen = await chooser.choose(wanted)
      name = chosen.name
      const room = await playRecording(arena, chosen.bytes, { allowTruncated: true, seat: 0 })
      const screening = new Screening(room, name, { stage, surface, boards })
      chooser.hide()
      panels.append(screening.root)
      document.body.classList.add('playing')
      return hooks.show(screening)
    } catch (error) {
      const problem = problemText(error)
      hooks.refuse(problem)
      chooser.refuse(name, problem)
      wanted = null
    }
  }
}

await start()
