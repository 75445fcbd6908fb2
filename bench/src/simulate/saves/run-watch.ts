/** Follows the runs of the coin game's rooms across their owners, to know which of them may have lost something. */
import type { RoomEpoch } from '@tickmesh/server/cluster'
import type { KeptRoom, Restoring, RoomWitness } from '../play/play-ground.ts'

export class RunWatch implements RoomWitness {
  readonly counts = { takeovers: 0, moves: 0, roomsLost: 0, setBacks: 0 }
  /** Runs whose room went on without a standby, and then continued from an older copy. */
  readonly setBack = new Set<string>()
  /** For each run: the newest tick that was final, although no standby had it. */
  readonly #unsafeTicks = new Map<string, number>()
  readonly #alone = new WeakSet<KeptRoom>()

  restore({ replica, isMove }: Restoring, restore: () => KeptRoom): KeptRoom {
    const run = replica.ledger.saves.run?.id ?? ''
    this.counts[isMove ? 'moves' : 'takeovers']++
    if (replica.tick < (this.#unsafeTicks.get(run) ?? 0)) this.counts.setBacks = this.setBack.add(run).size
    return restore()
  }

  recorded(room: KeptRoom): void {
    const run = room.backup.saves?.run.id
    if (run !== undefined && this.#alone.has(room)) this.#unsafeTicks.set(run, room.match.tick)
  }

  committed(_id: string, _epoch: RoomEpoch, tick: number, _hasStandby: boolean, room: KeptRoom | undefined): void {
    if (room === undefined) return
    if (Number.isFinite(tick)) this.#alone.delete(room)
    else this.#alone.add(room)
    this.recorded(room)
  }

  lost(): void {
    this.counts.roomsLost++
  }
}
