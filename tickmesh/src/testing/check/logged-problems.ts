/** Makes problems of what the server logs: errors that it catches itself, and differences that it finds. */
import type { LogLine } from '@tickmesh/server/host'
import type { ProblemCollector } from './problem.ts'

/** Where the cause of the server's log lines is. */
const PLACES: Readonly<Record<string, string>> = { 'effect-failed': 'rules.effects', 'room-failed': 'step' }

/** Warnings about the game's code. Those about time are left out, because the check's time is virtual. */
const WARNINGS: Readonly<Record<string, { readonly code: string }>> = {
  'hidden-event': { code: 'HIDDEN_EVENT' },
  'attributes-nearly-full': { code: 'LIMIT_REACHED' },
  'state-nearly-full': { code: 'LIMIT_REACHED' },
  'team-not-shared': { code: 'IGNORED_VALUE' },
}

export function addLoggedProblem(line: LogLine, problemCollector: ProblemCollector): void {
  const { event, message, stack, error, call } = line
  const type = /"(\w+)"/.exec(message)?.[1]
  if (event === 'hidden-read' || event === 'hidden-guess')
    return problemCollector.add({
      ...(event === 'hidden-read'
        ? { level: 'error', code: 'HIDDEN_READ' }
        : { level: 'warning', code: 'HIDDEN_GUESS' }),
      where: message.split(' ')[0] ?? 'step',
      ...split(message, 2),
    })
  const warning = WARNINGS[event]
  if (warning !== undefined)
    return problemCollector.add({
      level: 'warning',
      where: message.split(' ')[0] ?? 'rules',
      ...warning,
      ...split(message, 1),
    })
  if (event === 'motion-disagrees')
    return problemCollector.add({
      level: 'error',
      code: 'NON_DETERMINISTIC',
      where: `entities.${type}.motion`,
      message: `The motion of "${type}" gives another result on a client than on the server.`,
      remedy: 'Let it use only its arguments, and constants. Keep what changes in fields of the entity.',
    })
  if (stack === undefined || problemCollector.thrown.has(Object(error))) return
  // The server fails some calls after their function has returned. If the stack lacks the game's line, `call` finds it.
  if (call !== undefined && error !== undefined)
    return problemCollector.threw(call, error, { level: 'error', remedy: '' })
  const isBeforeSteps = event === 'room-failed' && message.includes(' at tick 0.')
  const [, code = 'ERROR', text = message] = /\b([A-Z]+_[A-Z_]+): (.*)$/s.exec(message) ?? []
  problemCollector.add({
    level: 'error',
    code,
    where: (isBeforeSteps ? 'rules' : PLACES[event]) ?? 'match',
    message: text,
    remedy: '',
    stack,
  })
}

/** The first `count` sentences of a warning say what is wrong. The others are the remedy. */
function split(warning: string, count: number): { readonly message: string; readonly remedy: string } {
  const sentences = warning.split(/(?<=\.) /)
  return { message: sentences.slice(0, count).join(' '), remedy: sentences.slice(count).join(' ') }
}
