/** Hears of each call of the game's code that has thrown and was undone. It logs the error, and tells the host. */
import { NetError } from '@tickmesh/shared'
import { failureLine } from '../../log/game-error-log-line.ts'
import { RepeatFilter } from '../../log/repeat-filter.ts'
import { bugOf, kindOf, type ThrownCall } from '../../log/thrown-call.ts'
import { LateCallError } from '../api/departed-player-guard.ts'
import { ANSWER_FAILED } from '../effects/side-effect-errors.ts'
import type { RoomOptions } from '../match/room-options.ts'

export interface FailureDetails {
  /** The id of the timer or the entity. It tells one broken timer or entity from a broken release. */
  readonly culprit?: number | undefined
  /** A sentence that says what happens next, instead of the usual one. */
  readonly outcome?: string | undefined
}

interface Kind {
  readonly event: string
  readonly outcome: string
  /** The code of the error with which such a function refuses on purpose. */
  readonly refusal?: string
}

const WAITS = 'after a wait that doubles with each throw, up to 10 s.'
const HOOK: Kind = { event: 'hook-failed', outcome: 'The match continues.' }
const STEP: Kind = { event: 'step-failed', outcome: `The match continues, and it runs again ${WAITS}` }
const VIEW: Kind = { event: 'view-failed', outcome: 'The client cannot be connected until its view works again.' }
const KINDS: Readonly<Record<string, Kind>> = {
  messages: { event: 'message-rule-failed', outcome: 'The sender keeps its seat.', refusal: 'REQUEST_REFUSED' },
  onJoin: {
    event: 'join-rule-failed',
    outcome: 'The player was refused. To refuse on purpose, throw a NetError with the code JOIN_REFUSED.',
    refusal: 'JOIN_REFUSED',
  },
  waitingRoom: { ...HOOK, refusal: 'REQUEST_REFUSED' },
  answers: { ...HOOK, event: ANSWER_FAILED },
  onTick: { ...STEP, event: HOOK.event },
  timers: { ...HOOK, outcome: `The timer stays, and runs again ${WAITS}` },
  commands: { ...HOOK, outcome: 'The match continues without the step that has sent it.' },
  entities: STEP,
  state: VIEW,
  step: STEP,
}

export class FailedCalls {
  /** How many calls have thrown. Refusals do not count. */
  count = 0
  readonly #options: Pick<RoomOptions, 'id' | 'log' | 'clock' | 'development' | 'onThrow'>
  readonly #repeats = new RepeatFilter()

  constructor(options: RoomOptions) {
    this.#options = options
  }

  add(name: string, error: unknown, player: string | undefined, details: FailureDetails = {}): void {
    const { culprit, outcome } = details
    const { id, log, onThrow } = this.#options
    const call = { name, error, player, culprit }
    const kind = KINDS[kindOf(call)] ?? HOOK
    const where = { room: id, ...(player !== undefined && { player }) }
    // For other rules, this is a rare race. For `onLeave`, it happens every time.
    if (error instanceof LateCallError && name !== 'onLeave')
      return log({
        level: 'info',
        event: 'hook-too-late',
        message: `rules.${name} ended early: ${error.text}`,
        ...where,
      })
    if (error instanceof NetError && error.code === kind.refusal) return
    this.count++
    const note = this.#noteOfRepeats(call, kind.event === ANSWER_FAILED ? outcome : call.player)
    if (note !== undefined) {
      const undone = kind === VIEW ? 'nothing was sent' : 'was undone'
      const path = kind === STEP ? name : `rules.${name}`
      const problem = `${kind === STEP ? "the game's " : ''}${path} threw an error, and ${undone}. ${outcome ?? kind.outcome}${note} Fix the function. The cause`
      log(failureLine(kind.event, problem, error, { ...where, call: path }))
    }
    onThrow?.(call)
  }

  /** Returns undefined if this throw gets no log line. Each `subject`, a player or an answer, has its own lines. */
  #noteOfRepeats(call: ThrownCall, subject: string | undefined): string | undefined {
    // A test must fail at each throw.
    if (this.#options.development) return ''
    const repeats = this.#repeats.pass(`${subject} ${bugOf(call)}`, this.#options.clock.nowMs())
    if (repeats === undefined) return undefined
    return ` A room logs this once a minute${repeats === 0 ? '' : `, and has left out ${repeats} since the last line`}.`
  }
}
