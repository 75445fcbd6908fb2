/** One shard process, as its parent sees it. A restart makes a new `Shard`. */
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { Child, type ChildExit } from '../child.ts'
import {
  NO_STATUS,
  type Question,
  type RunningRoom,
  type ShardEvent,
  type ShardOptions,
  type ShardReport,
  type ShardStatus,
} from './shard-messages.ts'

const DRAIN_PATIENCE_MS = 90_000

export class Shard {
  readonly name: string
  readonly events: ShardEvent[] = []
  /** What the shard reported last. It stays while the shard is frozen, and after its end. */
  status = NO_STATUS
  isDraining = false
  readonly #child: Child<{ answer(question: Question): unknown }>

  constructor(name: string, program: URL, options: ShardOptions, onEvent: (event: ShardEvent) => void) {
    this.name = name
    this.#child = new Child(`shard ${name}`, program, options, { command: options.command })
    this.#child.onReport((report: ShardReport) => {
      if (report.report === 'status') this.status = report
      if (report.report !== 'event') return
      this.events.push(report)
      onEvent(report)
    })
  }

  get isGone(): boolean {
    return this.#child.exit !== undefined
  }

  /** Returns the room if this shard runs it. */
  room(id: string): RunningRoom | undefined {
    return this.status.rooms.find((room) => room.id === id)
  }

  /** Returns the room as this shard's lobby lists it, wherever it runs. */
  listed(id: string): ShardStatus['listed'][number] | undefined {
    return this.status.listed.find((room) => room.id === id)
  }

  /** Asks one of the questions of `serveShard`. Rejects if the shard ends first. */
  async ask<Answer>(question: string, ...args: string[]): Promise<Answer> {
    return (await this.#child.ask('answer', { question, args })) as Answer
  }

  /** Like `ask`, but does not wait for the answer, so the shard may be frozen or ending. */
  order(question: string, ...args: string[]): void {
    this.ask(question, ...args).catch(() => {})
  }

  /** Creates a room on any shard. Returns `here` or `there` if the room exists then, otherwise the reason. */
  create(room: string): Promise<string> {
    return this.ask('create', room)
  }

  move(room: string, to: Shard): Promise<{ readonly outcome: string; readonly ms: number }> {
    return this.ask('move', room, to.status.shardId)
  }

  freeze(): void {
    this.#child.signal('SIGSTOP')
  }

  wake(): void {
    this.#child.signal('SIGCONT')
  }

  /** Sends SIGKILL, and waits for the end. The other shards are not told. */
  kill(): Promise<void> {
    this.#child.signal('SIGKILL')
    return this.#child.gone
  }

  /** Sends SIGTERM, and waits until the shard has moved its rooms away and ended. `ops.drainMs` is its deadline. */
  async drain(): Promise<ChildExit | undefined> {
    this.isDraining = true
    this.#child.signal('SIGTERM')
    await eventually(`${this.name} to stop`, () => this.isGone, DRAIN_PATIENCE_MS)
    return this.#child.exit
  }
}
