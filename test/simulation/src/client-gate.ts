/** Brings the requests of the simulated clients to the shards, and the answers back, each after a network delay. */
import type { LocateAnswer } from '@tickmesh/server/cluster'
import type { VirtualScheduler } from '@tickmesh/shared/internal'
import type { SimulatedNetwork } from '../../../shared/test/network/simulated-network.ts'
import type { ClientRequest, Gate, LobbyNews, SimClient } from './client.ts'
import type { Machine } from './machine.ts'
import type { Process } from './process.ts'

const MAX_WAIT_MS = 3_000

export class ClientGate implements Gate {
  readonly #time: VirtualScheduler
  readonly #network: SimulatedNetwork
  readonly #machines: readonly Machine[]

  constructor(time: VirtualScheduler, network: SimulatedNetwork, machines: readonly Machine[]) {
    this.#time = time
    this.#network = network
    this.#machines = machines
  }

  get count(): number {
    return this.#machines.length
  }

  ask(shard: number, request: ClientRequest, done: Parameters<Gate['ask']>[2]): void {
    let answered = false
    const answer: typeof done = (what, shardId) => {
      if (answered) return
      answered = true
      done(what, shardId)
    }
    this.#time.at(this.#time.now() + MAX_WAIT_MS, () => answer(undefined, ''))
    this.#reach(shard, ({ shardId, node }, nowMs) => {
      const reply = (what: LocateAnswer) => this.#later(() => answer(what, shardId))
      node.call(nowMs, () => {
        if (request.kind === 'locate') node.rooms.locate(request.id ?? '', nowMs, reply)
        else node.rooms.create(request.id === undefined ? {} : { id: request.id }, nowMs, reply)
      })
    })
  }

  subscribe(shard: number, room: string, client: SimClient): void {
    this.#reach(shard, ({ light }) => light.running.get(room)?.followers.add(client))
  }

  shardOf(url: string): number {
    return this.#machines.findIndex(({ self }) => self.url === url)
  }

  tell(shard: number, { kind, subject, value }: LobbyNews): void {
    this.#reach(shard, ({ node: { lobby } }) => {
      if (kind === 'line') lobby.say('lobby', subject, `line ${value}`)
      else if (kind === 'setting') lobby.set(subject, value === 0 ? undefined : value)
      else if (kind === 'ban') lobby.ban(subject)
      else if (kind === 'unban') lobby.unban(subject)
      else if (kind === 'here') lobby.setPresent({ id: subject, name: `name ${value}`, where: 'lobby' })
      else lobby.removePresent(subject)
    })
  }

  #reach(shard: number, run: (process: Process, nowMs: number) => void): void {
    this.#later(() => this.#machines[shard]?.accept(run))
  }

  #later(run: () => void): void {
    this.#time.at(this.#time.now() + this.#network.delayMs(), run)
  }
}
