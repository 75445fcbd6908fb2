/** Plays the playground on a cluster, with kills and moves, and notes the hash of each tick wherever it is computed. */
import { SeededRandom } from '@tickmesh/shared'
import { hashTick, JournalStream, Simulation } from '@tickmesh/shared/internal'
import { RollbackPrediction } from '../../../../client-sdk/src/prediction/rollback-reconciliation.ts'
import { Cluster, ROOM, type Watcher } from './cluster.ts'
import { makePlayground, playgroundRules, scriptedInput } from './playground.ts'
import { hashEntities, hashStart } from './recompute.ts'

const PATHS = [
  { delayMs: 30, jitterMs: 10, loss: 0.02, ordered: false },
  { delayMs: 60, jitterMs: 10, loss: 0.01, ordered: true },
]

class PlayedMatch implements Watcher {
  tape
  /** The newest tick of the room's owner. */
  tick = 0
  /** Lists of `{ tick, hash }`. */
  owners = []
  standbys = []
  readonly snapshots = []
  /** Each step of a real client: `{ tick, start, hash, isRollback }`. */
  readonly clientSteps = []
  /** Each owner writes a journal, here as a list of chunks. */
  readonly journals = []
  readonly problems = []
  readonly counts = { failovers: 0, moves: 0, rollbacks: 0 }

  tap(runner) {
    /** Standbys get states, but the tape needs the inputs. */
    let inputs: JournalStream
    const taped = (room) => {
      inputs = new JournalStream(room.match.sim, room.match.history)
      room.backup.parts.features.add({ beforeSteps: () => inputs.beforeStep(), afterSteps: () => inputs.afterStep() })
      return room
    }
    const noted = (about) => {
      const append = (record) => {
        this.tick = record.tick
        this.tape.records.push(inputs.tick([], 'inputs'))
        this.owners.push({ tick: record.tick, hash: hashTick(runner.roomNamed(ROOM).match.sim, record.tick) })
        about.standby.append(record)
      }
      const get = (stream, name) => (name === 'append' ? append : stream[name])
      return { ...about, standby: new Proxy(about.standby, { get }) }
    }
    const plain = ['expectRoom', 'arrived', 'dropRoom', 'handOver', 'roomNamed']
    return {
      ...Object.fromEntries(plain.map((name) => [name, runner[name].bind(runner)])),
      load: 0,
      openRoom: (id, about) => {
        const room = taped(runner.openRoom(id, noted(about)))
        const head = { historyTicks: room.match.history.capacity }
        this.tape = { head, keyframe: inputs.keyframe([]).slice(), records: [] }
        return room
      },
      openReplica: (keyframe) => this.#notedCopy(runner.openReplica(keyframe)),
      restoreRoom: (id, about, copy, late) => {
        this.#forgetAfter(copy.tick)
        this.counts[late === undefined ? 'failovers' : 'moves']++
        return taped(runner.restoreRoom(id, noted(about), copy, late))
      },
    }
  }

  record() {
    const chunks = []
    this.journals.push(chunks)
    return { sink: { write: (bytes) => void chunks.push(bytes.slice()), end() {} }, startedAt: 'a test' }
  }

  problem(text: string): void {
    this.problems.push(text)
  }

  #notedCopy(copy) {
    const { match } = copy
    const apply = match.apply.bind(match)
    match.apply = (record) => {
      const isSame = apply(record)
      this.standbys.push({ tick: match.tick, hash: match.hash() })
      return isSame
    }
    return copy
  }

  /** A killed owner may have computed ticks that no standby got. No client has seen them, and they are computed anew. */
  #forgetAfter(tick: number): void {
    this.owners = this.owners.filter((each) => each.tick <= tick)
    this.tape.records.length = this.owners.length
  }
}

/** Notes what the real clients receive and compute, until the returned function is called. */
function watchClients(match: PlayedMatch, game): () => void {
  const [{ step }, { onSnapshot }] = [Simulation.prototype, RollbackPrediction.prototype]
  let isRollback = false
  RollbackPrediction.prototype.onSnapshot = function (tick, snapshot) {
    match.snapshots.push({ tick, hash: hashEntities(game, snapshot) })
    const before = match.clientSteps.length
    isRollback = true
    onSnapshot.call(this, tick, snapshot)
    isRollback = false
    if (match.clientSteps.length > before) match.counts.rollbacks++
  }
  Simulation.prototype.step = function (tick) {
    if (!this.context.predicting) return step.call(this, tick)
    const start = hashStart(this)
    step.call(this, tick)
    this.settle()
    match.clientSteps.push({ tick, start, hash: hashEntities(game, this.world.ints), isRollback })
  }
  return () => {
    Simulation.prototype.step = step
    RollbackPrediction.prototype.onSnapshot = onSnapshot
  }
}

/** In each of the `rounds`, the room moves once, and its shard is killed once. */
export async function playMatch(dimensions: 2 | 3, ticks: number, rounds: number, afterRound = () => {}, variant = {}) {
  const playground = makePlayground(dimensions, variant)
  const { rules, pushes } = playgroundRules(playground)
  const match = new PlayedMatch()
  const cluster = new Cluster(playground.game, rules, match)
  const stopWatching = watchClients(match, playground.game)
  const playTo = (tick: number) => cluster.runUntil(() => match.tick >= tick, (tick - match.tick) * 17 + 10_000)
  // A long match has pauses, in which the players' bodies come to rest, too. Moves and kills fall between them.
  const pauses = () => ticks > 900 && (match.tick + 250) % 900 > 400
  try {
    await cluster.runUntil(() => cluster.shards.every(({ node }) => node.mayAct(cluster.time.now())), 20_000)
    const rooms = []
    for (const [index, path] of PATHS.entries()) {
      const random = new SeededRandom(index + 1)
      // In a short match, players shoot more often, so that they hit something.
      const sample = scriptedInput(() => random.next(), Math.max(1 / 1_500, 2 / ticks), pauses)
      const room = await cluster.join(makePlayground(dimensions, variant).game, path, { sample, development: false })
      room.onClose(({ message }) => match.problem(`a player has lost its seat: ${message}`))
      rooms.push(room)
    }
    for (let round = 0; round < rounds; round++) {
      await playTo(((round + 0.25) * ticks) / rounds)
      rooms[0].send('shove', {})
      cluster.moveRoom((outcome) => outcome === 'moved' || match.problem(`a move has ended as "${outcome}"`))
      await playTo(((round + 0.6) * ticks) / rounds)
      rooms[1].send('shove', {})
      cluster.killOwner()
      await playTo(((round + 1) * ticks) / rounds)
      afterRound()
    }
    for (const { host } of cluster.shards)
      host.runner
        .roomNamed(ROOM)
        ?.backup.parts.features.emit('ended', 'closed', { code: 'ROOM_CLOSED', message: 'the test is over' })
  } catch (cause) {
    throw new Error(`the match has stopped at tick ${match.tick}. Problems: ${match.problems.join(' ')}`, { cause })
  } finally {
    stopWatching()
  }
  return Object.assign(match, { pushes, variant })
}
