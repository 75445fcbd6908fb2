/**
 * The page's entry point: builds the panels, starts Phaser, asks for a name, and plays one match after the other. On a
 * shard of a cluster the lobby comes before each match, and L returns to it. A reloaded page continues as the same
 * player. The URL takes options:
 *
 *     ?name=Ada&auto=1       joins at once
 *     ?room=match-3          joins this room, without the lobby
 *     ?link=websocket        or `webrtc` or `auto`: what carries the match
 *     ?quality=low           draws on a 2D canvas, as without a GPU; `full` draws with WebGL
 *     ?spectate=10           watches instead, ten seconds behind
 *     ?delay=50&loss=0.02    makes the network worse: see net-panel.ts
 */
import { safeStorage } from '@tickmesh/client'
import { type CloseReason, type LobbyPlace, type NetError, retryOf } from '@tickmesh/shared'
import { cleanName } from '../roster.ts'
import { delayAsked, Seats, Spectating } from '../spectate/spectating.ts'
import { Boards } from './boards.ts'
import { element } from './dom.ts'
import { explain } from './explain.ts'
import { ArenaHooks } from './hooks.ts'
import { Hud } from './hud.ts'
import { hasLobby, keepPlace, keptPlace, placeAsked } from './lobby/asked.ts'
import { LobbyPanel } from './lobby/lobby-panel.ts'
import { choosePlace } from './lobby/lobby-visit.ts'
import { Match, type MatchParts } from './match.ts'
import { Minimap } from './minimap.ts'
import { NetLine } from './net-line.ts'
import { NetPanel } from './net-panel.ts'
import { Notice } from './notice.ts'
import { type Ending, Overlays } from './overlays.ts'
import { startScene } from './scene.ts'

/** Relative to the page, which may stand under any path. */
const SERVER = 'tickmesh'
const NAME_KEY = 'arena.name'
/** Set while this tab plays, so that a reloaded page joins again without asking. */
const PLAYING_KEY = 'arena.playing'

async function chooseName(overlays: Overlays): Promise<string> {
  const asked = new URLSearchParams(window.location.search)
  const known = asked.get('name') ?? safeStorage().getItem(NAME_KEY) ?? ''
  const auto = asked.get('auto') === '1' || safeStorage('session').getItem(PLAYING_KEY) === '1'
  const name = auto ? cleanName(known) : await overlays.askName(known)
  safeStorage().setItem(NAME_KEY, name)
  return name
}

function playOnce(
  parts: MatchParts,
  overlays: Overlays,
  hooks: ArenaHooks,
  name: string,
  place: string | LobbyPlace = SERVER,
): Promise<Ending> {
  const tell = (error: NetError) => overlays.connecting(explain(error))
  const enter = () => Match.join(parts, place, name, tell)
  return stayIn(enter, overlays, hooks, (match) => {
    hooks.match = match
    if (match === undefined) return
    hooks.state = 'playing'
    safeStorage('session').setItem(PLAYING_KEY, '1')
  })
}

/** Enters a match, and enters it again after each end that allows it. `show` gets each match, and at last undefined. */
async function stayIn<Visit extends { readonly ended: Promise<CloseReason>; again(): Promise<Visit> }>(
  enter: () => Promise<Visit>,
  overlays: Overlays,
  hooks: ArenaHooks,
  show: (match: Visit | undefined) => void,
): Promise<Ending> {
  hooks.state = 'joining'
  overlays.connecting()
  try {
    for (let match = await enter(); ; match = await match.again()) {
      show(match)
      document.body.classList.add('playing')
      overlays.hide()
      const reason = await match.ended
      if (retryOf(reason.code) === 'never')
        return { title: 'Connection lost', note: explain(reason), left: reason.code === 'LEFT' }
      hooks.state = 'joining'
      document.body.classList.remove('playing')
      overlays.connecting(explain(reason))
    }
  } catch (error) {
    return { title: 'No connection', note: explain(error) }
  } finally {
    show(undefined)
    document.body.classList.remove('playing')
  }
}

async function watch(parts: MatchParts, overlays: Overlays, hooks: ArenaHooks, seats: Seats, delayMs: number) {
  const enter = () => Spectating.watch(parts, seats, SERVER, delayMs)
  for (;;) {
    const ending = await stayIn(enter, overlays, hooks, (match) => {
      hooks.watched = match
      if (match !== undefined) hooks.state = 'watching'
    })
    hooks.state = 'lost'
    await overlays.lost(ending)
  }
}

/** On a shard of a cluster: shows the lobby, plays a match, and returns to the lobby. */
async function playFromLobby(
  parts: MatchParts,
  overlays: Overlays,
  hooks: ArenaHooks,
  name: string,
  panels: HTMLElement,
): Promise<void> {
  const lobby = new LobbyPanel()
  const code = element('div', 'room-code')
  code.hidden = true
  panels.append(lobby.root, code)
  window.addEventListener('keydown', ({ code: key, repeat }) => {
    if (key === 'KeyL' && !repeat) void hooks.match?.room.leave()
  })
  // With `?auto=1` the page skips the lobby, for tests and demonstrations.
  const isHasty = new URLSearchParams(window.location.search).get('auto') === '1'
  let place: (LobbyPlace & { code?: string }) | undefined =
    keptPlace() ?? placeAsked(SERVER) ?? (isHasty ? { room: 'main', url: SERVER } : undefined)
  for (;;) {
    let ending: Ending | undefined
    try {
      if (place === undefined) {
        hooks.state = 'lobby'
        overlays.hide()
        place = await choosePlace(lobby, SERVER, name)
      }
      keepPlace(place)
      code.replaceChildren('Code ', element('b', '', place.code ?? ''))
      code.hidden = place.code === undefined
      ending = await playOnce(parts, overlays, hooks, name, place)
    } catch (error) {
      ending = { title: 'No lobby', note: explain(error) }
    }
    place = undefined
    keepPlace(undefined)
    code.hidden = true
    safeStorage('session').removeItem(PLAYING_KEY)
    if (ending.left === true) continue
    hooks.state = 'lost'
    await overlays.lost(ending)
  }
}

async function start(): Promise<void> {
  const canvasPlace = document.querySelector<HTMLElement>('#scene')
  const panels = document.querySelector<HTMLElement>('#panels')
  if (canvasPlace === null || panels === null) throw new Error('index.html has no element #scene or #panels. Add both.')
  const stage = await startScene(canvasPlace)
  const parts = {
    stage,
    hud: new Hud(),
    boards: new Boards(),
    net: new NetLine(),
    netPanel: new NetPanel(),
    minimap: new Minimap(),
    notice: new Notice(),
    surface: canvasPlace,
  }
  const overlays = new Overlays()
  const { hud, net, minimap, boards, notice } = parts
  panels.append(hud.root, net.root, minimap.root, boards.root, overlays.root, notice.root)
  if (parts.netPanel.refused !== '') notice.say(parts.netPanel.refused)
  const hooks = new ArenaHooks(stage)
  const delayMs = delayAsked(window.location.search)
  if (delayMs !== undefined) {
    const seats = new Seats(parts, delayMs)
    panels.append(seats.root)
    return watch(parts, overlays, hooks, seats, delayMs)
  }
  const name = await chooseName(overlays)
  if (hasLobby()) return playFromLobby(parts, overlays, hooks, name, panels)
  const asked = placeAsked(SERVER)
  for (;;) {
    const ending = await playOnce(parts, overlays, hooks, name, asked)
    hooks.state = 'lost'
    safeStorage('session').removeItem(PLAYING_KEY)
    await overlays.lost(ending)
  }
}

await start()
