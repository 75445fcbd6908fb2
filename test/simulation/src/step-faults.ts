/**
 * Causes faults while shards exchange messages about copies, takeovers and moves of rooms: right before or after a
 * message, at its sender or its receiver. Each run tests some of the combinations. A few hundred seeds cover all of
 * them.
 */
import type { PeerEnvelope } from '@tickmesh/server/cluster'
import type { VirtualScheduler } from '@tickmesh/shared/internal'

export type StepWhat = 'crash' | 'hang' | 'cut'

export interface Step {
  readonly part: PeerEnvelope['part']
  /** The message's type (its field `t`), such as `prepare`. */
  readonly kind: string
  readonly when: 'before' | 'after'
  readonly who: 'from' | 'to'
  readonly what: StepWhat
}

/** Protocols between shards, each followed by its message types. */
const KINDS: readonly (readonly [part: PeerEnvelope['part'], ...kinds: readonly string[]])[] = [
  ['standby', 'hold', 'got', 'records', 'held', 'need', 'drop', 'dropped', 'fence', 'fenced'],
  ['moves', 'prepare', 'arrived', 'off', 'word', 'cancel', 'ask', 'answer'],
  [
    'rooms',
    'claims',
    'claimed',
    'open',
    'opened',
    'ended',
    'noted',
    'rename',
    'renamed',
    'runs',
    'registered',
    'over',
    'taken',
  ],
]

export const STEPS = stepsOf(KINDS)

/** Faults at the messages by which a match moves on to another version. */
export const UPGRADE_STEPS = stepsOf([['moves', 'offer', 'arrived', 'word', 'answer']])

function stepsOf(protocols: typeof KINDS): readonly Step[] {
  return protocols.flatMap(([part, ...kinds]) =>
    kinds.flatMap((kind) =>
      (['before', 'after'] as const).flatMap((when) =>
        (['from', 'to'] as const).flatMap((who) =>
          (['crash', 'hang', 'cut'] as const)
            // A cut connection affects sender and receiver alike, so it is listed only once.
            .filter((what) => what !== 'cut' || who === 'from')
            .map((what) => ({ part, kind, when, who, what })),
        ),
      ),
    ),
  )
}

export function stepName(step: Step | undefined): string {
  if (step === undefined) return 'none'
  const { part, kind, when, who, what } = step
  const whom = what === 'cut' ? 'the connection' : who === 'from' ? 'the sender' : 'the receiver'
  return `${part} ${kind}: ${what} ${whom} ${when} it`
}

/** Each fault waits for a certain message. If that message does not come within this time, the next fault is tried. */
const PATIENCE_MS = 5_000

export interface StepGround {
  readonly time: VirtualScheduler
  readonly steps: readonly Step[]
  /** Pause after each fault, so that the cluster can recover. */
  readonly restMs: number
  isPlayed(room: string): boolean
  /** Causes the fault on machine `at`, or between `from` and `to`. Returns false if that is not possible now. */
  strike(what: StepWhat, at: number, from: number, to: number): boolean
  struck(step: Step): void
}

export class StepFaults {
  /** The faults that were caused, as indices into the ground's `steps`. */
  readonly hit: number[] = []
  readonly #ground: StepGround
  #next: number
  #armed: Step | undefined
  #stopped = true

  /** `first` is the index of the fault to begin with. */
  constructor(ground: StepGround, first: number) {
    this.#ground = ground
    this.#next = first % ground.steps.length
  }

  start(): void {
    this.#stopped = false
    this.#arm()
  }

  stop(): void {
    this.#stopped = true
    this.#armed = undefined
  }

  #arm(): void {
    if (this.#stopped) return
    const { time, steps } = this.#ground
    const step = steps[this.#next]
    this.#next = (this.#next + 1) % steps.length
    this.#armed = step
    time.at(time.now() + PATIENCE_MS, () => {
      if (this.#armed === step) this.#arm()
    })
  }

  sending({ part, body }: PeerEnvelope, from: number, to: number): void {
    const step = this.#armed
    if (step === undefined || step.part !== part || step.when !== 'before') return
    if (step.what !== 'cut' && step.who !== 'from') return
    if (this.#isAbout(step, body)) this.#strike(step, from, to)
  }

  /** Called when a message has arrived, before the receiver handles it. */
  arriving({ part, body }: PeerEnvelope, from: number, to: number): void {
    const step = this.#armed
    if (step === undefined || step.part !== part || step.when !== 'before') return
    if (step.what === 'cut' || step.who !== 'to') return
    if (this.#isAbout(step, body)) this.#strike(step, from, to)
  }

  /** Called after the receiver has handled a message. */
  heard({ part, body }: PeerEnvelope, from: number, to: number): void {
    const step = this.#armed
    if (step === undefined || step.part !== part || step.when !== 'after') return
    if (this.#isAbout(step, body)) this.#strike(step, from, to)
  }

  #isAbout({ kind }: Step, body: unknown): boolean {
    const { t, id, room } = body as { readonly t?: unknown; readonly id?: unknown; readonly room?: unknown }
    if (t !== kind) return false
    const about = room ?? id
    return typeof about === 'string' ? this.#ground.isPlayed(about) : true
  }

  #strike(step: Step, from: number, to: number): void {
    const { time, steps, restMs } = this.#ground
    const at = step.who === 'from' ? from : to
    if (!this.#ground.strike(step.what, at, from, to)) return
    this.hit.push(steps.indexOf(step))
    this.#ground.struck(step)
    this.#armed = undefined
    time.at(time.now() + restMs, () => this.#arm())
  }
}
