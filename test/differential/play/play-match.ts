/** Plays one match in virtual time, and returns its trace. This code runs on releases too, so it uses only what they have. */
import { setImmediate } from 'node:timers/promises'
import type { Room } from '@tickmesh/client'
import { accountFromAuth } from '@tickmesh/server/memory-saves'
import { type Bots, type Game, physicsReady, type Rules, type Shape, toPlain } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { ACCOUNTS, Clients, randomInputs } from './clients.ts'
import { type Arrival, append, type Job, type Played, type Trace } from './match.ts'
import { RenderRecorder } from './render-recorder.ts'
import { rowsOf, ServerRecorder } from './server-recorder.ts'
import { Switchboard } from './switchboard.ts'

export interface Program {
  readonly game: Game
  readonly rules: Rules
  readonly bots?: Bots<Shape>
}

/** Arrivals wait for the end of a step. Longer steps would make inputs late on a clean network. */
const STEP_MS = 0.5
const PROMISES_EVERY_MS = 5
/** In this last part of a match, one player reconnects, and another leaves and comes back. */
const UNREST_MS = 2_000
/** The server has this long to stop and save. */
const STOP_MS = 1_000

const isBot = (client: string) => client.startsWith('bot')
const isPlayer = (client: string) => !isBot(client) && !client.startsWith('spectator')
/** Drawing is costly, so only one player has a screen. */
const hasScreen = (client: string) => client.startsWith('ann')

export async function playMatch({ game, rules, bots }: Program, { match, mode, recording }: Job): Promise<Played> {
  await physicsReady()
  const endMs = match.seconds * 1000
  const calmMs = endMs - UNREST_MS
  const trace: Trace = { states: {}, logs: {}, bytes: {}, drawn: {}, skippedTicks: [], calmUntilTick: 0 }
  const server = new ServerRecorder(game, trace)
  const screens = new RenderRecorder(game)
  const lab: Lab<Shape> = new Lab({
    game,
    rules: server.withNotedHooks(rules),
    seed: match.seed,
    development: match.development,
    authenticate: accountFromAuth,
    spectators: { maxDelayMs: 0 },
    log: server.log,
    tapDatabase: server.tapDatabase,
    tapTimer: (run) => () => {
      run()
      const room = lab.host.rooms.get('main')
      if (room === undefined || room.tick === server.tick) return
      server.readRoom(room)
      if (mode !== 'replay') screens.readServer(room.world, room.tick)
    },
  })
  const at = (ms: number, run: () => void) => lab.scheduler.at(ms, run)

  let bytesDown = 0
  const isLive = (player: string) => mode === 'record' || (mode === 'live' && hasScreen(player))
  const isReplayed = ({ client }: Arrival) => isBot(client) || (isPlayer(client) && !isLive(client))
  const switchboard = new Switchboard(
    {
      accept: (client, link) => (isBot(client) ? lab.host.botDoor.accept(link) : lab.host.accept(link)),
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
    clients.join(account, inputs[ACCOUNTS.indexOf(account)] ?? [], hasScreen(account) ? screens.readFrame : undefined)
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
  if (mode === 'record') {
    if (bots !== undefined) clients.addBots(bots, (error) => server.note('errors', String(error)))
    at(calmMs, () => clients.cut('bob'))
    at(calmMs + 400, () => clients.leave('cy'))
    at(calmMs + 1000, () => join('cy'))
  }
  at(calmMs, () => {
    trace.calmUntilTick = server.tick
  })
  at(endMs, () => lab.host.close())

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
