/** Plays one match in virtual time, and returns its trace. This code runs on the last release too, so it uses only what that has. */
import { setImmediate } from 'node:timers/promises'
import type { Room } from '@tickmesh/client'
import { accountFromAuth } from '@tickmesh/server/memory-saves'
import { type Bots, type Game, physicsReady, type Rules, type Shape, toPlain } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import './counted-ids.ts'
import { ACCOUNTS, Clients, randomInputs } from './clients.ts'
import { type Arrival, append, type Job, type Match, type Played, type Trace } from './match.ts'
import { RenderRecorder } from './render-recorder.ts'
import { useSameSecrets } from './same-secrets.ts'
import { rowsOf, ServerRecorder } from './server-recorder.ts'
import { PREPARE_MS, ROOM, Servers } from './servers.ts'
import { Switchboard } from './switchboard.ts'

export interface Program {
  readonly game: Game
  readonly rules: Rules
  readonly bots?: Bots<Shape>
}

/** Arrivals wait for the end of a step. Longer steps would make inputs late on a clean network. */
const STEP_MS = 0.5
const PROMISES_EVERY_MS = 5
/** With the trait `late-presses`, what one player sends is held back this long: regularly, and before each resume. */
const STALL_MS = 120
const STALL_EVERY_MS = 450
/** A tick is drawn at most this long after it has run. */
const DRAWN_LATER_MS = 500
/** The server has this long to stop and save. */
const STOP_MS = 1_000

const isBot = (client: string) => client.startsWith('bot')
const isPlayer = (client: string) => !isBot(client) && !client.startsWith('spectator')
/** Drawing is costly, so only one player has a screen. */
const hasScreen = (client: string) => client.startsWith('ann')

export async function playMatch({ game, rules, bots }: Program, { match, mode, recording }: Job): Promise<Played> {
  await physicsReady()
  useSameSecrets(match.seed)
  const endMs = match.seconds * 1000
  const { calmMs } = match
  const trace: Trace = { states: {}, logs: {}, bytes: {}, drawn: {}, resumes: [], calmUntilTick: 0 }
  const server = new ServerRecorder(game, trace)
  const screens = new RenderRecorder(game)
  // Screens are compared only during the calm.
  const isDrawn = () => lab.scheduler.now() <= calmMs + DRAWN_LATER_MS
  const readFrame: typeof screens.readFrame = (view, frame) => void (isDrawn() && screens.readFrame(view, frame))
  // The lab gives the clock, the database and the clients' timers. Its own server stays empty.
  const lab = new Lab<Shape>({ game, rules, seed: match.seed, development: false })
  const servers = new Servers({
    game,
    rules: server.withNotedHooks(rules),
    match,
    scheduler: lab.scheduler,
    store: server.tapDatabase(lab.database),
    host: {
      development: match.development,
      authenticate: accountFromAuth,
      spectators: { maxDelayMs: 0 },
      groupsTicks: false,
      log: server.log,
    },
    afterTimer(host) {
      const room = host.rooms.get(ROOM)
      if (room === undefined || room.tick === server.tick) return
      server.readRoom(room)
      if (mode !== 'replay' && isDrawn()) screens.readServer(room.world, room.tick)
    },
  })
  const at = (ms: number, run: () => void) => lab.scheduler.at(ms, run)

  let bytesDown = 0
  const isLive = (player: string) => mode === 'record' || (mode === 'live' && hasScreen(player))
  const isReplayed = ({ client }: Arrival) => isBot(client) || (isPlayer(client) && !isLive(client))
  const switchboard = new Switchboard(
    {
      accept: (client, link, url) => servers.accept(link, url, isBot(client)),
      sent(client, bytes) {
        if (!isPlayer(client)) return
        bytesDown += bytes.length
        server.sent(client, bytes)
      },
    },
    recording?.arrivals.filter(isReplayed) ?? [],
  )
  for (let ms = 1000; ms <= endMs; ms += 1000)
    at(ms, () => {
      append(trace.bytes, 'bytes to clients', server.tick, bytesDown)
      append(trace.bytes, 'bytes from a client', server.tick, bytesFromScreen(switchboard.delivered))
    })

  const clients = new Clients(lab, game, match, switchboard)
  const inputs = recording?.inputs ?? randomInputs(game, match)
  const join = (account: string) =>
    clients.join(account, inputs[ACCOUNTS.indexOf(account)] ?? [], hasScreen(account) ? readFrame : undefined)
  const noteEvents = (room: Room<Shape>) => {
    for (const { name } of game.events)
      room.onEvent(name, (values, { tick }) => server.note(`event ${name}`, values, tick))
  }
  at(400, () => void clients.spectate().then(noteEvents))
  for (const [index, account] of ACCOUNTS.entries()) {
    if (!isLive(account)) continue
    at(100 * index, () => join(account))
    clients.sendMessages(account)
  }
  const noteError = (error: unknown) => server.note('errors', String(error))
  const addBots = () => mode === 'record' && bots !== undefined && clients.addBots(servers.host, bots, noteError)
  const resumed = () => {
    trace.resumes.push({ tick: server.tick, players: 0 })
    addBots()
  }
  addBots()
  for (const { how, atMs } of match.resumes) at(atMs - PREPARE_MS, () => servers.resume(how).then(resumed, noteError))
  if (mode === 'record') {
    for (const ms of stallTimes(match)) at(ms, () => switchboard.stall('bob', STALL_MS / STEP_MS))
    at(calmMs, () => clients.cut('bob'))
    at(calmMs + 400, () => clients.leave('cy'))
    at(calmMs + 1000, () => join('cy'))
  }
  at(calmMs, () => {
    trace.calmUntilTick = server.tick
  })
  at(endMs, () => servers.host.close())

  // A recipe may wait for a real timer, which would end in another tick each time.
  const { setTimeout } = globalThis
  Object.assign(globalThis, { setTimeout: (run: () => void, ms = 0) => at(lab.scheduler.now() + ms, run) })
  for (let ms = 0; ms <= (mode === 'live' ? calmMs + STEP_MS : endMs + STOP_MS); ms += STEP_MS) {
    lab.scheduler.runUntil(ms)
    switchboard.deliver()
    // All promises settle, however many of them a release chains.
    if (ms % PROMISES_EVERY_MS === 0) await setImmediate()
  }
  Object.assign(globalThis, { setTimeout })
  for (const account of ACCOUNTS) server.readScores(lab.database, account)
  if (rules.lasting && mode !== 'live') server.note('world after a restart', await restoredWorld(game, rules, lab))
  screens.finish(trace.drawn)
  return mode === 'record' ? { trace, recording: { arrivals: switchboard.delivered, inputs } } : { trace }
}

function stallTimes({ traits, seconds, resumes }: Match): number[] {
  if (!traits.includes('late-presses')) return []
  const regular = Array.from({ length: (seconds * 1000) / STALL_EVERY_MS }, (_, at) => (at + 3) * STALL_EVERY_MS)
  // These end just before the server does, so it still has late presses to apply.
  return [...regular, ...resumes.map(({ atMs }) => atMs - STALL_MS - 5)]
}

function bytesFromScreen(arrivals: readonly Arrival[]): number {
  const sizeOf = (one: Arrival) =>
    one.kind === 'message' && hasScreen(one.client) ? Buffer.byteLength(one.base64, 'base64') : 0
  return arrivals.reduce((sum, one) => sum + sizeOf(one), 0)
}

/** Returns the world that a new server loads from a persistent room's save. */
async function restoredWorld(game: Game, rules: Rules, { database }: Lab<Shape>): Promise<unknown> {
  let world: unknown
  const onJoin: Rules['onJoin'] = (room) => {
    world = toPlain([room.attributes, game.entities.map(({ name, grid }) => (grid ? [] : rowsOf(room.world, name)))])
  }
  const lab = new Lab({ game, rules: { ...rules, onJoin }, seed: 1, database })
  await lab.join({ path: { rttMs: 0 } })
  lab.host.close()
  return world
}
