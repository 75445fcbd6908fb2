/** A shard whose computing takes virtual time: while it is busy, its messages and timers wait. */
import { packEnvelope } from '../../../../server/src/cluster/net/peer-codec.ts'
import type { PeerEnvelope } from '../../../../server/src/cluster/node/cluster-node-api.ts'
import { type NodesRig, RigNode } from '../../../../server/test/cluster/node/nodes-rig.ts'
import { timeTask } from './task-timer.ts'

type Task = (nowMs: number) => void

/** `lobbyMs` is the work for lobby clients, and `clusterMs` all other work. */
export const nothingSpent = () => ({ clusterMs: 0, lobbyMs: 0, longestMs: 0, bytes: 0 })

/** What the running task has sent. It is packed afterwards, so that this takes none of the task's time. */
const sent: (PeerEnvelope | Uint8Array)[] = []

/** Set this as `onSend` of the rig, and each shard counts the bytes that it sends. */
export const countBytes: NodesRig['onSend'] = (message) => void sent.push(message)

export class TimedShard extends RigNode {
  spent = nothingSpent()
  /** If false, tasks are timed, but take no virtual time. A shard can then use more than one core. */
  isCharged = false
  readonly #rig: NodesRig
  #waiting: Task[] = []
  #next = 0
  #busyUntilMs = 0
  #isLobbyTask = false

  constructor(rig: NodesRig, name: string) {
    super(rig, name)
    this.#rig = rig
  }

  override accept(task: Task): void {
    if (this.#waiting.length === 0 && this.nowMs >= this.#busyUntilMs) return this.#run(task)
    if (this.#waiting.push(task) === 1) this.#rig.time.at(this.#busyUntilMs, this.#runNext)
  }

  /** Like `call`, but the time counts as work for lobby clients. */
  serve(task: () => void): void {
    this.call(() => {
      this.#isLobbyTask = true
      task()
    })
  }

  readonly #runNext = (): void => {
    const task = this.#waiting[this.#next++]
    if (task !== undefined) this.#run(task)
    if (this.#next < this.#waiting.length) return void this.#rig.time.at(this.#busyUntilMs, this.#runNext)
    this.#waiting = []
    this.#next = 0
  }

  #run(task: Task): void {
    const { spent } = this
    this.#isLobbyTask = false
    const ms = timeTask(() => super.accept(task))
    spent[this.#isLobbyTask ? 'lobbyMs' : 'clusterMs'] += ms
    spent.longestMs = Math.max(spent.longestMs, ms)
    if (this.isCharged) this.#busyUntilMs = this.nowMs + ms
    for (let message = sent.pop(); message !== undefined; message = sent.pop())
      spent.bytes += (message instanceof Uint8Array ? message : packEnvelope(message))?.length ?? 0
  }
}
