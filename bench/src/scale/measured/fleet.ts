/** The machines of the bench, with their shards, and what players do on them. */
import { NodesRig } from '../../../../server/test/cluster/node/nodes-rig.ts'
import { GameShard } from './game-shard.ts'
import { type Match, SEATS } from './idle-rooms.ts'
import { nothingSpent } from './timed-shard.ts'

const SHARDS_PER_MACHINE = 4
export const MODES = 10
const MATCH_MS = 300_000
/** The share of seats whose player leaves during the match. */
const LEAVERS = 0.5
/** A player's time in the lobby before it asks for a match. Also the retry delay if a refusal has no `retryAfterMs`. */
const BROWSE_MS = 1_000
const ASK_AGAIN_MS = 250
const STEP_MS = 10

export class Fleet {
  readonly rig = new NodesRig()
  readonly matches = new Map<string, Match>()
  /** The shards that take players, oldest first. */
  shards: GameShard[] = []
  #isCharged = false
  #players = 0

  constructor(shards: number) {
    const machines = Math.max(3, Math.ceil(shards / SHARDS_PER_MACHINE))
    for (let n = 0; n < shards; n++) this.add(`machine-${n % machines}`)
    this.settle()
  }

  /** Starts a shard on this machine. */
  add(zone: string): GameShard {
    const shard = new GameShard(this.rig, zone, this.matches, this.shards[0])
    shard.isCharged = this.#isCharged
    this.shards.push(shard)
    return shard
  }

  /** Sends no more players to the shards of this machine, and returns them. */
  remove(zone: string): GameShard[] {
    const removed = this.shards.filter((shard) => shard.zone === zone)
    this.shards = this.shards.filter((shard) => shard.zone !== zone)
    return removed
  }

  /** Runs until all shards know each other, and have a lease. */
  settle(): void {
    const isReady = ({ node, nowMs }: GameShard) =>
      node.view?.members.length === this.shards.length && node.mayAct(nowMs)
    this.rig.until(() => this.shards.every(isReady), 120_000)
  }

  /** From now on, computing takes virtual time. */
  charge(): void {
    this.#isCharged = true
    for (const shard of this.shards) shard.isCharged = true
  }

  resetSpent(): void {
    for (const shard of this.shards) shard.spent = nothingSpent()
  }

  draw<Item>(items: readonly Item[]): Item {
    const item = items[this.rig.random.uint32() % items.length]
    if (item === undefined) throw new Error('the bench has nothing left to draw from')
    return item
  }

  /** Opens full rooms. */
  fill(rooms: number): void {
    for (let n = 0; n < rooms; n++) {
      const attributes = { mode: n % MODES, players: SEATS }
      this.draw(this.shards).call((node, nowMs) => node.rooms.create({ attributes }, nowMs, () => {}))
    }
    this.rig.until(() => this.matches.size >= rooms)
  }

  /** Calls `act` so many times a second, until the returned function is called. */
  repeat(perSecond: number, act: () => void): () => void {
    let due = 0
    let isStopped = false
    const step = () => {
      if (isStopped) return
      for (due += (perSecond * STEP_MS) / 1000; due >= 1; due--) act()
      this.rig.after(STEP_MS, step)
    }
    step()
    return () => {
      isStopped = true
    }
  }

  /** Matches end, and players leave others. All these players go through the lobby to their next match. */
  play(): () => void {
    const full = [...this.matches.keys()]
    const endsPerSecond = (1000 * full.length) / MATCH_MS
    const stops = [
      this.repeat(endsPerSecond, () => this.#leave(full.splice(full.indexOf(this.draw(full)), 1)[0] ?? '', SEATS)),
      this.repeat(endsPerSecond * SEATS * LEAVERS, () => this.#leave(this.draw(full), 1)),
    ]
    return () => {
      for (const stop of stops) stop()
    }
  }

  /** Asks for a quick match, again and again, until the player has a seat. */
  seek(shard: GameShard, mode: number, seated: () => void): void {
    const players = [{ id: `player-${this.#players++}`, identity: null }]
    const seeker = { players, attributes: { mode }, skill: undefined, skillRange: 300 }
    shard.call((node, nowMs) =>
      node.services.matchmaker.seek(seeker, nowMs, (answer) => {
        if (answer.ok) seated()
        else this.rig.after(answer.retryAfterMs ?? ASK_AGAIN_MS, () => this.seek(shard, mode, seated))
      }),
    )
  }

  end(id: string): void {
    const rooms = this.matches.get(id)?.owner
    this.matches.delete(id)
    this.#shardOf(rooms)?.call((_node, nowMs) => rooms?.end(id, nowMs))
  }

  #shardOf(rooms: Match['owner'] | undefined): GameShard | undefined {
    return this.shards.find((shard) => shard.rooms === rooms)
  }

  #leave(id: string, count: number): void {
    const match = this.matches.get(id)
    if (match === undefined) return
    const players = Math.min(count, match.players)
    if (count === SEATS) this.end(id)
    else this.#shardOf(match.owner)?.call(() => match.owner.seat(id, -players))
    for (let n = 0; n < players; n++) this.#visit(this.draw(this.shards), Number(match.attributes.mode))
  }

  #visit(shard: GameShard, mode: number): void {
    shard.serve(() => {
      const leave = shard.enter()
      this.rig.after(BROWSE_MS, () => this.seek(shard, mode, () => this.rig.after(0, () => shard.serve(leave))))
    })
  }
}
