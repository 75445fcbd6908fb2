/** Describes a drop for the log. */
import { cutText } from '@tickmesh/shared/internal'
import type { LogLine } from '../../log/log-line.ts'
import { CULPRIT_DROPPED, keepWhole } from '../../room/effects/side-effect-errors.ts'
import { oneOffTimerOf } from '../../room/rules/culprit.ts'
import type { Drop } from '../../room/rules/culprit-filter.ts'
import { playerOf } from './drop-policy.ts'

const MAX_LOGGED = 1_000
const FATE = 'threw an error, and was deleted. Deliver by hand what it owed, once for each id.'

/** A deleted timer's data also goes into a private file, because it may be all that is left of a purchase. */
export function dropLine(room: string, drop: Drop, tickRate: number): LogLine {
  const { culprit, failedTick } = drop
  const player = playerOf(culprit)?.id
  const hasData = culprit.kind === 'timer' && culprit.timer.id !== 0
  const data = hasData ? ` Its data: ${cutText(JSON.stringify(culprit.timer.data ?? null), MAX_LOGGED)}` : ''
  const message = `the room "${room}" ${describeDrop(drop, tickRate)}, because it threw an error at tick ${failedTick}.${describeGroup(drop, tickRate)} The line "room-failed" has the stack.${data}`
  const line: LogLine = {
    level: 'error',
    event: CULPRIT_DROPPED,
    message,
    room,
    ...(player !== undefined && { player }),
  }
  const timer = oneOffTimerOf(culprit)
  if (timer !== undefined) keepWhole(line, { timer: timer.name, id: timer.id, data: timer.data ?? null, fate: FATE })
  return line
}

function describeGroup({ culprit, failedTick, groupUntilTick }: Drop, tickRate: number): string {
  if (groupUntilTick === undefined) return ''
  const seconds = `${(groupUntilTick - failedTick) / tickRate} s`
  if (culprit.kind === 'timer') return ` So many such timers have thrown that the others wait for ${seconds}.`
  const player = playerOf(culprit)
  if (player === undefined) return ` So many entities of this type have thrown that the others freeze for ${seconds}.`
  const who = player.isBot ? 'bots' : 'players'
  return ` The steps of so many ${who} have thrown that new ${who} are kept out for ${seconds}.`
}

function describeDrop({ culprit, measure, failedTick, untilTick, newcomersFromTick }: Drop, tickRate: number): string {
  const seconds = `${(untilTick - failedTick) / tickRate} s`
  const howLong = measure === 'once' ? 'for one tick' : `for ${seconds}`
  const command = culprit.command === undefined ? '' : `, with its command "${culprit.command}"`
  switch (culprit.kind) {
    case 'timer': {
      const { id, name, everyTicks } = culprit.timer
      if (everyTicks === 0) return id === 0 ? 'drops a function of room.after' : `drops the timer "${name}"`
      const everyMs = Math.round((1000 * everyTicks) / tickRate)
      const timer =
        id === 0 ? `the functions of room.every that run every ${everyMs} ms` : `the repeating timer "${name}"`
      return `skips ${timer} ${measure === 'once' ? 'once' : howLong}`
    }
    case 'press': {
      const press = `drops a player's press of ${culprit.presses.map(({ name }) => `"${name}"`).join(' and ')}${command}`
      const whose =
        newcomersFromTick === undefined ? 'that player' : `all who have joined since tick ${newcomersFromTick}`
      return measure === 'once' ? press : `${press}, and ignores such presses of ${whose} ${howLong}`
    }
    case 'step': {
      const step = `the step of the ${culprit.type} ${culprit.entity}${command}`
      if (measure === 'removed') return `skips ${step}, and removes its player`
      return measure === 'barred' ? `skips ${step}, and keeps its player out ${howLong}` : `skips ${step} ${howLong}`
    }
    case 'onTick':
      return `skips rules.onTick ${howLong}`
    case 'game-step':
      return `skips the game's step${command} ${howLong}`
  }
}
