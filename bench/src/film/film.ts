/**
 * `npm run bench -- film` records the README's moving picture in real time: two players of the starter `dots`, whose
 * server gets SIGKILL and is started again. It needs Chromium, `img2webp` and an idle machine.
 *
 *   --game FOLDER   uses this built game, instead of packing Tickmesh and creating one
 *
 * The picture is replaced only if both players have got their seats back. Its frames stay in `test-output/film`.
 */
import { copyFileSync, mkdirSync, rmSync, statSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { Page } from 'playwright-core'
import { launchChromium } from '../../../scripts/rigs/launch-chromium.ts'
import { PackedGame } from '../../../tickmesh/test/package/packed-game.ts'
import { StartedGame } from '../cores/started-game.ts'
import { StarterGame } from '../cores/starter-game.ts'
import { round } from '../figures.ts'
import { readOptions } from '../options.ts'
import { figuresTable, finish } from '../report.ts'
import { checkEncoder, durationsOf, type Frame, startScreencast, writeAnimation } from './screencast.ts'

const PICTURE = new URL('../../../docs/pictures/killed-server.webp', import.meta.url)
const OUTPUT = fileURLToPath(new URL('../../../test-output/film', import.meta.url))
const MAX_BYTES = 1_500_000
const VIEWPORT = { width: 704, height: 420 }
/** The dots grow first, so that a viewer can tell this match from a new one. */
const WARM_UP_MS = 12_000
const PLAY_MS = 3_000
/** The server stays dead for long enough to read the caption. */
const DEAD_MS = 1_200

/** Each player has an origin of its own, so that the two share no storage. Their keys lead them in circles. */
const PLAYERS = [
  { name: 'first', host: '127.0.0.1', keys: 'WDSA', turnMs: 750 },
  { name: 'second', host: 'localhost', keys: 'SDWA', turnMs: 550 },
]

export async function run(args: readonly string[]): Promise<void> {
  const { game } = readOptions(args, { game: (text) => text })
  checkEncoder()
  rmSync(OUTPUT, { recursive: true, force: true })
  mkdirSync(OUTPUT, { recursive: true })
  const frames = await (game === undefined ? recordNewGame() : record(game))
  const file = writeAnimation(frames, OUTPUT)
  const bytes = statSync(file).size
  if (bytes >= MAX_BYTES) throw new Error(`${file} has ${bytes} bytes, but must stay below ${MAX_BYTES}. Shorten it.`)
  copyFileSync(file, PICTURE)
  const durations = durationsOf(frames)
  const seconds = round(durations.reduce((sum, ms) => sum + ms) / 1000, 1)
  const film = { seconds, frames: frames.length, longestFrameMs: Math.max(...durations), bytes }
  figuresTable({ film })
  finish(args, film)
}

async function recordNewGame(): Promise<Frame[]> {
  const packed = new PackedGame('tickmesh-film-')
  await packed.install()
  try {
    return await record((await StarterGame.create(packed, 'dots')).folder)
  } finally {
    packed.remove()
  }
}

async function record(folder: string): Promise<Frame[]> {
  const flags = ['--keep-matches', '--matches-dir', `${OUTPUT}/journals`]
  const browser = await launchChromium()
  try {
    const page = await browser.newPage({ viewport: VIEWPORT })
    await page.goto(new URL('./stage.html', import.meta.url).href)
    const show = (state: 'up' | 'dead' | 'starting', text: string) => page.evaluate(`show('${state}', '${text}')`)
    // `during` ends its server with SIGKILL.
    const { port, frames } = await StartedGame.during(folder, flags, async ({ url }) => {
      const { port } = new URL(url)
      await startPlayers(page, port)
      await wait(WARM_UP_MS)
      await show('up', 'Two players and four bots on one server')
      const frames = await startScreencast(page)
      await wait(PLAY_MS)
      return { port, frames }
    })
    await show('dead', 'kill -9: the server is dead')
    await wait(DEAD_MS)
    await show('starting', 'tickmesh start: a new process')
    return await StartedGame.during(folder, [...flags, '--port', port], async (server) => {
      await server.until('the players to get their seats back', async () => (await resumes(port)) >= PLAYERS.length)
      for (const frame of page.frames()) await frame.getByText('Reconnecting').waitFor({ state: 'hidden' })
      await show('up', 'The same match goes on')
      await wait(PLAY_MS)
      return [...frames]
    })
  } finally {
    await browser.close()
  }
}

async function startPlayers(page: Page, port: string): Promise<void> {
  // A client without the focus releases its keys, and only one frame can have it.
  await page.addInitScript('document.hasFocus = () => true')
  for (const { name, host, keys, turnMs } of PLAYERS) {
    const frame = page.frame(name)
    if (frame === null) throw new Error(`stage.html has no iframe "${name}".`)
    await frame.goto(`http://${host}:${port}/`)
    // In turns, this presses the next key and releases the one before it.
    await frame.evaluate(`{
      let turn = 0
      const key = (type, at) => document.body.dispatchEvent(new KeyboardEvent(type, { code: 'Key' + '${keys}'[at % 4], bubbles: true }))
      setInterval(() => (++turn % 2 ? key('keydown', (turn + 1) / 2) : key('keyup', turn / 2 - 1)), ${turnMs})
    }`)
  }
}

async function resumes(port: string): Promise<number> {
  const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
  return Number(/^tickmesh_resumes_total\S* (\d+)/m.exec(metrics)?.[1])
}
