/** Plays a scenario in virtual time, and notes all that its rules, replica, database, backend and clients get to see. */

import { ROSTER, type Store } from '@tickmesh/server/memory-saves'
import { Ranking } from '@tickmesh/server/ranking'
import { type NetError, SeededRandom, type StepContext, type WorldView } from 'tickmesh'
import type { Room } from 'tickmesh/server'
import { Lab } from 'tickmesh/testing/advanced'
import { idOfEdit } from '../../server/src/features/deliveries/delivery-ids.ts'
import { packEdit } from '../../server/src/features/deliveries/pending-edit.ts'
import type { ServerRoom } from '../../server/src/features/server-room.ts'
import { ROOM_STATES } from '../../server/src/room/backup/replicated-state-list.ts'
import type { RoomReplica } from '../../server/src/room/backup/room-replica.ts'
import type { TickRecord } from '../../server/src/room/match/standby-stream.ts'
import type { RoomState } from '../../server/src/room/state/replicated-state-api.ts'
import { playerKey } from '../../server/src/store/row-key.ts'
import { type Game, game, steps, TICK_MS } from './game.ts'
import { type Notes, ObservedClient, SPECTATOR } from './observed-client.ts'
import { scriptedRules } from './rules.ts'
import { type Call, type Kind, kindOf, type Scenario } from './scenario.ts'
import { type Failures, plainWorld, Script } from './script.ts'

export interface Outcome {
  readonly notes: readonly string[]
  /** What is wrong with this run by itself. */
  readonly faults: readonly string[]
  readonly failures: Failures
  readonly succeeded: ReadonlySet<string>
}

const MAIN = 'main'
const TEAMS = [['ann', 'cid'], ['bob']]
const STEP_MS = 10
/** Enough for any chain of promises, so that its length does not change the timing. */
const MICROTASKS = 40
const TICKS = { join: 6, afterCalls: 16, end: 8 }
/** These tables have a row for each player, in no order. */
const UNORDERED = ['TEAMS', 'WATCHES', 'SAVED_ROWS', 'NEWER_FIELDS']
/** The room's beginning and end cause these. */
const BY_THEMSELVES: readonly Kind[] = ['onRankedStart', 'onRestore', 'onDispose', 'onUnload']

export async function play(scenario: Scenario, leftOut?: Failures): Promise<Outcome> {
  await Promise.all([game.physics?.loading()])
  try {
    return await new Play(scenario, leftOut).run()
  } finally {
    steps.run = undefined
  }
}

async function runMicrotasks(): Promise<void> {
  for (let task = 0; task < MICROTASKS; task++) await undefined
}

class Play implements Notes {
  readonly #scenario: Scenario
  readonly #script: Script
  readonly #lab: Lab<Game>
  readonly #clients: ObservedClient[] = []
  readonly #notes: string[] = []
  readonly #lastNotes = new Map<string, string>()
  readonly #faults = new Set<string>()
  readonly #records: TickRecord[] = []
  readonly #main: ServerRoom
  #replica: RoomReplica | undefined
  #ticks = 0

  constructor(scenario: Scenario, leftOut: Failures | undefined) {
    const { calls, development } = scenario
    const note = (what: string, value: unknown) => this.note(what, value)
    const wait = (ms = 1.5 * TICK_MS) =>
      new Promise<void>((resolve) => this.#lab.scheduler.at(this.#lab.scheduler.now() + ms, resolve))
    const random = new SeededRandom(1)
    const entropy = {
      count: 0,
      draw() {
        entropy.count++
        return random.uint32()
      },
    }
    const script = new Script(calls, leftOut, {
      note,
      pause: wait,
      onUndo: (run) => this.#main.match.transaction.onUndo(run),
      entropy,
      fault: (what) => this.#faults.add(what),
    })
    steps.run = (place, context, id, call) => {
      const ctx = context as unknown as StepContext<Game>
      if (script.isReplaying || ctx.level.name === MAIN) script.step(place, ctx, id, call)
    }
    const tapDatabase = (store: Store): Store => ({
      ask(name, given, done) {
        if (name === 'save' || name === 'rate') note(`database ${name}`, given)
        void wait(STEP_MS).then(() => store.ask(name, given, done))
      },
    })
    this.#scenario = scenario
    this.#script = script
    this.#lab = new Lab({
      game,
      rules: scriptedRules(scenario, script, { note, wait }),
      seed: 1,
      ...{ entropy: entropy.draw },
      spectators: {},
      development,
      tapDatabase,
      authenticate: ({ auth }) => auth,
      log: (line) => {
        const mayFail = calls.some(({ kind }, at) => /onCreate|onRestore/.test(kind) && script.begun.has(at))
        if (line.event === 'room-failed' && !mayFail) this.#faults.add(`a room has failed: ${JSON.stringify(line)}`)
      },
    })
    const { saves, host } = this.#lab
    if (saves !== undefined) saves.ranking = new Ranking(saves)
    const teams = TEAMS.map((team) => team.map((account) => ({ account, name: account })))
    this.#main = host.runner.openRoom(MAIN, {
      created: scenario.room === 'ranked' ? { [ROSTER]: { id: 'ranked-1', queue: 'duel', teams } } : {},
      standby: {
        heldTick: Number.POSITIVE_INFINITY,
        urls: [],
        append: (one) => this.#records.push(one),
      },
    })
  }

  note(what: string, value: unknown): void {
    this.#notes.push(`${this.#ticks}: ${what}: ${JSON.stringify(value)}`)
  }

  noteChange(what: string, value: unknown): void {
    const json = JSON.stringify(value)
    if (this.#lastNotes.get(what) !== json) this.#notes.push(`${this.#ticks}: ${what}: ${json}`)
    this.#lastNotes.set(what, json)
  }

  get #room(): Room<Game> {
    return this.#main.forRules as unknown as Room<Game>
  }

  async run(): Promise<Outcome> {
    const { calls, room } = this.#scenario
    const script = this.#script
    const expectAll = (...kinds: Kind[]) => {
      for (const [index, { kind }] of calls.entries()) if (kinds.includes(kind)) script.expect(index)
    }
    expectAll('onRankedStart')
    for (const account of [...TEAMS.flat(), SPECTATOR]) this.#join(account, MAIN)
    await this.#pass(TICKS.join)
    for (const [index, call] of calls.entries()) {
      if (BY_THEMSELVES.includes(call.kind) || this.#main.match.isOver) continue
      this.#cause(index, call)
      await this.#pass(call.pauseTicks ?? 0)
    }
    await this.#pass(TICKS.afterCalls)
    const { finished } = this.#room.attributes
    if (new Set(finished).size < finished.length) this.#faults.add(`a command has finished twice: ${finished}`)
    expectAll('onDispose', 'onUnload', 'onRestore')
    if (!this.#main.match.isOver) this.#room.call(() => this.#room.close())
    await this.#pass(TICKS.end)
    if (room === 'persistent') {
      this.#join('ann', MAIN)
      await this.#pass(TICKS.end)
    }
    this.#lab.host.close()
    await this.#pass(2)
    for (const { redials, cuts } of this.#clients.slice(0, TEAMS.flat().length))
      if (redials > cuts) this.#faults.add('a client has had to reconnect')
    return { notes: this.#notes, faults: [...this.#faults], failures: script.failures, succeeded: script.succeeded }
  }

  #join(account: string, room: string): void {
    this.#clients.push(new ObservedClient(this.#lab, this, account, room, this.#scenario.development))
  }

  #cause(call: number, { kind, by = 0 }: Call): void {
    const playing = this.#clients.filter(({ isPlaying, room }) => isPlaying && room?.id === MAIN && room.seat > 0)
    const client = playing[by % playing.length]
    const { scheduler } = this.#lab
    if (kindOf(kind).place === 'press') return client?.room?.press('act', { call })
    this.#script.expect(call)
    switch (kind) {
      case 'message':
        return client?.room?.send('run', { call })
      case 'request':
        return void client?.room?.request('ask', { call }).then(
          (answer) => client.note('answer', answer),
          ({ code }: NetError) => client.note('failed request', code),
        )
      case 'timer':
      case 'repeating timer':
      case 'answer':
      case "character's answer":
        return client?.room?.send('start', { call })
      case 'onJoin':
        return this.#join('guest', MAIN)
      case 'onCreate':
        return this.#join(`founder ${call}`, `annex-${call}`)
      case 'onLeave':
        return void client?.room?.leave()
      case 'onForfeit':
        return void this.#clients[TEAMS.flat().indexOf('bob')]?.room?.leave()
      case 'onDisconnect':
      case 'onReconnect':
        return client?.cut()
      case 'onSuspicion':
        for (const tick of [0, 1, 2, 3])
          scheduler.at(scheduler.now() + tick * TICK_MS, () => client?.room?.press('mash', 8))
        return
      case 'onCharacterEdit':
        return this.#edit('ann', `edit ${call}`)
      case 'onDrain':
        return this.#lab.host.drain(60_000)
    }
  }

  #edit(account: string, id: string): void {
    const owner = playerKey('main', account)
    const data = JSON.stringify(packEdit(id, 0, [{ path: id, to: true }]))
    const delivery = { id: idOfEdit(owner, id), owner, account, handler: null, data, fingerprint: '' }
    this.#lab.database.ask('addDelivery', delivery, () => this.#lab.saves?.notify(owner, 'delivery'))
  }

  async #pass(ticks: number): Promise<void> {
    const { scheduler } = this.#lab
    for (let tick = 0; tick < ticks; tick++) {
      for (let ms = 0; ms < TICK_MS; ms += STEP_MS) {
        scheduler.runUntil(scheduler.now() + STEP_MS)
        await runMicrotasks()
      }
      this.#ticks++
      this.#observe()
    }
  }

  #observe(): void {
    const script = this.#script
    script.noteResults()
    for (const [id, room] of this.#lab.host.rooms) if (room.tick > 0) this.noteChange(`room ${id}`, script.seenBy(room))
    for (const client of this.#clients) client.noteState()
    for (const { type, id, alive } of script.undoneEntities)
      if (alive) this.#faults.add(`the ${type} ${id} of a failed call is alive`)
    this.#observeReplica()
  }

  #observeReplica(): void {
    const records = this.#records.splice(0)
    if (records.length === 0) return
    const isNew = this.#replica === undefined
    const replica = this.#replica ?? this.#lab.host.runner.openReplica(this.#main.backup.keyframe())
    this.#replica = replica
    this.#script.isReplaying = true
    for (const record of isNew ? [] : records) replica.append(record)
    replica.replay(Number.POSITIVE_INFINITY)
    this.#script.isReplaying = false
    if (replica.diverged !== undefined) this.#faults.add('the replica differs')
    const world = replica.match.sim.world.byName as unknown as WorldView<Game>
    this.noteChange('replica', { ...plainWorld(world), hash: replica.hash() })
    for (const [name, state] of Object.entries<RoomState>(ROOM_STATES)) {
      const rows = replica.stateTables.rowsOf(state).map((row) => JSON.stringify(row))
      this.noteChange(
        `replica's ${name}`,
        (UNORDERED.includes(name) ? rows.sort() : rows).map((row) => JSON.parse(row)),
      )
    }
  }
}
