/**
 * The game's `step` functions also run in browsers. If only the server may decide something, they send a command. This
 * class passes the commands to the game's server code, and adds the events that this code emits to the tick.
 */
import { NetError } from '@tickmesh/shared'
import { MAX_EVENTS_PER_TICK } from '@tickmesh/shared/internal'
import { isThenable } from '../../log/catch-game-errors.ts'
import type { Match } from '../match/match.ts'
import type { HookRunner } from './hook-runner.ts'

export class CommandDispatcher {
  /** The index in `sim.commands` of the command that runs, or -1. It stays if the command throws. */
  running = -1
  /** Two numbers for each command: `stepping` and `seat` of the step that has sent it. */
  readonly senders: number[] = []
  private readonly match: Match
  private readonly hookRunner: HookRunner
  private events: { readonly name: string; readonly fields: Readonly<Record<string, unknown>> }[] = []
  private inCommands = false

  constructor(match: Match, hookRunner: HookRunner) {
    this.match = match
    this.hookRunner = hookRunner
    const { context, game } = match.sim
    match.writes.waitingEvents = () => this.events.length
    if (game.commands.length === 0) return
    const commanded = () => {
      const at = 2 * context.commands.length
      this.senders[at] = context.stepping
      this.senders[at + 1] = context.seat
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
      const checked = sim.context.checkedEvent(name, fields)
      if (sim.events.count(this.match.openTick) + this.events.length >= MAX_EVENTS_PER_TICK)
        this.match.writes.refuseOverflow('event', name)
      this.events.push({ name, fields: checked })
      this.match.transaction.onUndo(() => this.events.pop())
    }
  }

  /** Calls the game's server code for each command of this tick. Call this after the steps of each tick. */
  run(): void {
    const { hookRunner } = this
    const { rules, room, checks } = hookRunner
    const { sim } = this.match
    this.inCommands = true
    if (this.events.length > 0) {
      const { events } = this
      this.events = []
      for (const { name, fields } of events) sim.context.emit(name, fields)
    }
    const { commands, game } = sim
    for (let i = 0; i < commands.length; i++) {
      const command = commands[i]
      if (command === undefined) continue
      const { name } = game.commands[command.index] ?? { name: '' }
      this.running = i
      try {
        const result = hookRunner.transact(undefined, () => rules.commands?.[name]?.(room, command.values))
        if (isThenable(result)) hookRunner.watch(result, `commands.${name}`)
      } catch (error) {
        checks.caught(`commands.${name}`, error)
      }
    }
    this.running = -1
    this.inCommands = false
  }
}
