/**
 * The game's `step` functions also run in browsers. If only the server may decide something, they send a command. This
 * class passes the commands to the game's server code, and adds the events that this code emits to the tick.
 */
import { NetError } from '@tickmesh/shared'
import { MAX_EVENTS_PER_TICK, type QueuedCommand, readEvent } from '@tickmesh/shared/internal'
import type { EventAudiences } from '../../interest/event-audiences.ts'
import type { Match } from '../match/match.ts'
import { Culprit, type FailedCall } from './culprit.ts'
import type { Continuation, HookRunner } from './hook-runner.ts'

export class CommandDispatcher {
  /** Gets each command that has thrown, and was undone. If it returns, the next command runs. */
  onThrow: (failed: FailedCall) => void = () => {}
  /** True once a step has sent a command without a press. Its handler may then compare positions in each tick. */
  hasUnpromptedCommands = false
  /** The seat whose step has sent the running command, or 0. */
  senderSeat = 0
  /** Only with interest management. */
  audiences: EventAudiences | undefined = undefined
  /** For each command of the tick, the code that has sent it. */
  private readonly senders: Culprit[] = []
  private readonly match: Match
  private readonly hookRunner: HookRunner
  private events: { readonly event: Int32Array; readonly audience: Int32Array | undefined }[] = []
  private inCommands = false

  constructor(match: Match, hookRunner: HookRunner) {
    this.match = match
    this.hookRunner = hookRunner
    const { context, game, inputs } = match.sim
    match.writes.waitingEvents = () => this.events.length
    if (game.commands.length === 0) return
    const commanded = () => {
      const at = context.commands.length
      this.hasUnpromptedCommands ||= !inputs.hasPress(context.seat)
      this.senders[at] ??= new Culprit()
      this.senders[at].note(match.sim)
    }
    context.observers.push({ commanded })
  }

  /** Adds an event to the current tick. Between two ticks, the event is added to the next one. */
  emit(name: string, fields: Readonly<Record<string, unknown>> = {}): void {
    const { sim, isOver } = this.match
    if (!sim.game.events.some((event) => event.name === name)) {
      throw new NetError(
        'BAD_ARGUMENT',
        `there is no event "${name}".`,
        'Declare it under `events` in the game, or correct the name.',
      )
    }
    if (this.inCommands) sim.context.emit(name, fields)
    else if (!isOver) {
      const event = sim.context.checkedEvent(name, fields)
      if (sim.events.count(this.match.openTick) + this.events.length >= MAX_EVENTS_PER_TICK)
        this.match.writes.refuseOverflow('event', name)
      this.events.push({ event, audience: this.audiences?.audienceOfQueued(event) })
      this.match.transaction.onUndo(() => this.events.pop())
    }
  }

  /** Calls the game's server code for each command of this tick. Call this after the steps, in their transaction. */
  run(): void {
    const { commands, world } = this.match.sim
    const { timerReads } = world
    this.inCommands = true
    try {
      if (this.events.length > 0) this.emitQueued()
      for (let i = 0; i < commands.length; i++) {
        const sender = this.senders[i] as Culprit
        if (timerReads !== undefined) timerReads.commandSender = sender.entity
        this.senderSeat = sender.seat
        this.call(commands[i] as QueuedCommand, sender)
      }
    } finally {
      if (timerReads !== undefined) timerReads.commandSender = 0
      this.senderSeat = 0
      this.inCommands = false
    }
  }

  private emitQueued(): void {
    const { events, match, audiences } = this
    this.events = []
    match.transaction.onUndo(() => {
      this.events = events
    })
    try {
      for (const { event, audience } of events) {
        const { name, values } = readEvent(match.game, event, 0)
        if (audiences !== undefined) audiences.queued = audience
        match.sim.context.emit(name, values)
      }
    } finally {
      if (audiences !== undefined) audiences.queued = undefined
    }
  }

  private call({ index, values }: QueuedCommand, culprit: Culprit): void {
    const { hookRunner, match } = this
    const { name = '' } = match.game.commands[index] ?? {}
    const { commands } = hookRunner.rules
    if (commands?.[name] === undefined) return
    let result: unknown
    try {
      result = hookRunner.transact(undefined, () => commands[name]?.(hookRunner.room, values))
    } catch (error) {
      return this.onThrow({ culprit, name: `commands.${name}`, error })
    }
    if (result instanceof Promise) this.defer(result, `commands.${name}`)
  }

  /** If the tick's steps are undone, their next run calls the command again. So only a commit continues it. */
  private defer(promise: Promise<unknown>, name: string): void {
    const { hookRunner, match } = this
    const resume = (continuation: Continuation) => hookRunner.call(name, undefined, continuation)
    match.transaction.onCommit(() => hookRunner.defer(promise, { name, resume }))
  }
}
