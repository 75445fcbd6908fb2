/** The prediction of a client in development. It reports fields that it predicts wrongly, presses that come too fast, entities that should be attached, and platforms that differ. */
import type { CompiledGame, CompiledPress, FrameHead, SnapshotSource, World } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import { type PredictionOptions, RollbackPrediction } from '../prediction/rollback-reconciliation.ts'
import { CorrectionCounter } from './correction-counter.ts'
import type { Finding, Report } from './dev-warning.ts'
import { MispredictionDetector } from './misprediction-detector.ts'
import { MissingParentRefDetector } from './missing-parent-ref-detector.ts'
import { MissingTrailDetector } from './missing-trail-detector.ts'
import { type Comparison, rowsOf } from './remote-influence-detector.ts'

/** A snapshot is compared at most this many ticks after it arrived. */
const KEPT_TICKS = 64

export function reportToConsole(host: Pick<ClientHost, 'warn'>): Report {
  return ({ message, remedy }) => host.warn?.(`${message} ${remedy}`)
}

export function predictionWithDiagnostics(report: Report): typeof RollbackPrediction {
  return class PredictionWithDiagnostics extends RollbackPrediction {
    readonly #correctionCounter: CorrectionCounter
    readonly #snapshots: SnapshotSource & { readonly head?: FrameHead }
    readonly #fields: MispredictionDetector
    readonly #missingParentRefDetector: MissingParentRefDetector
    readonly #missingTrailDetector: MissingTrailDetector
    /** For each snapshot, the tick of the snapshot before. -1 if the server lacked an input between the two. */
    readonly #earlierTicks = new Int32Array(KEPT_TICKS).fill(-1)
    readonly #tooFast = new Set<CompiledPress>()
    readonly #game: CompiledGame
    #comparedTick = -1
    #arePlatformsReported = false

    constructor(game: CompiledGame, seat: number, snapshots: SnapshotSource, options: PredictionOptions) {
      const counter = new CorrectionCounter(game, seat, report)
      super(game, seat, snapshots, { ...options, smoothing: counting(options.smoothing, counter) })
      this.#correctionCounter = counter
      this.#game = game
      this.#snapshots = snapshots
      this.#fields = new MispredictionDetector(game, seat, options.blocks, report)
      this.#missingParentRefDetector = new MissingParentRefDetector(game, seat)
      this.#missingTrailDetector = new MissingTrailDetector(game, options.blocks)
    }

    /** For `room.debug`. */
    get corrections(): CorrectionCounter['counts'] {
      return this.#correctionCounter.counts
    }

    override get worlds(): readonly World[] {
      return [...super.worlds, this.#fields.world]
    }

    override advance(...given: Parameters<RollbackPrediction['advance']>): void {
      const [{ queues, stalled }] = given
      const press = queues?.overflowed
      if (queues !== undefined) queues.overflowed = undefined
      if (press !== undefined && !stalled && !this.#tooFast.has(press)) {
        this.#tooFast.add(press)
        report(tooFast(press))
      }
      super.advance(...given)
    }

    override onSnapshot(tick: number, snapshot: Int32Array): void {
      const { head } = this.#snapshots
      this.#earlierTicks[tick % KEPT_TICKS] = head !== undefined && hadAllInputs(head) ? tick - head.usedCount : -1
      super.onSnapshot(tick, snapshot)
    }

    protected override isAsPredicted(tick: number, predicted: Int32Array, snapshot: Int32Array): boolean {
      const earlierTick = this.#earlierTicks[tick % KEPT_TICKS] ?? -1
      // After a lost snapshot or a reconnect, the client does not know which inputs the server has used.
      const earlier = earlierTick === this.#comparedTick ? this.#snapshots.find(earlierTick) : undefined
      this.#comparedTick = tick
      const isOnTime = earlier !== undefined && earlierTick >= this.firstInputTick && !this.isLate
      if (isOnTime) this.#fields.compare({ earlier, predicted, snapshot, ticks: tick - earlierTick })
      for (const detector of [this.#missingParentRefDetector, this.#missingTrailDetector]) {
        const apart = earlier && detector.find({ earlier, predicted, snapshot, ticks: tick - earlierTick })
        if (apart !== undefined) report(apart)
      }
      if (earlier !== undefined && !this.#arePlatformsReported && this.worlds.some((world) => world.hasPlatforms)) {
        const finding = findOwnClocks(this.#game, { earlier, predicted, snapshot, ticks: tick - earlierTick })
        this.#arePlatformsReported = finding !== undefined
        if (finding !== undefined) report(finding)
      }
      const isRight = super.isAsPredicted(tick, predicted, snapshot)
      if (isRight) this.#correctionCounter.onAsPredicted()
      else this.#correctionCounter.onDifference(tick, predicted, snapshot, isOnTime)
      return isRight
    }
  }
}

/** Smoothing sees every rollback, so the counter needs no hook in the code that production clients load. */
function counting(smoothing: PredictionOptions['smoothing'], counter: CorrectionCounter): typeof smoothing {
  return {
    get ownMoved() {
      return smoothing.ownMoved
    },
    onCorrection(before, after, isPredicted, ...rest) {
      const moved = smoothing.onCorrection(before, after, isPredicted, ...rest)
      counter.onRollback(before, after, (type, row) => moved > 0 && isPredicted(type, row))
      return moved
    },
  }
}

function tooFast({ name, perTick }: CompiledPress): Finding {
  return {
    code: 'PRESSES_DROPPED',
    where: `input.${name}`,
    message: `presses of "${name}" were dropped, because they come faster than ${perTick ?? 1} in a tick.`,
    remedy:
      perTick === undefined
        ? `Declare press({ … }, { perTick: 8 }), and loop over input.${name} in the step.`
        : 'Raise its `perTick`, or press less often.',
  }
}

/** `walk` counts the field `tick` on, and places the platforms by it. If no step sets it, each walker counts from its own spawn. */
function findOwnClocks(game: CompiledGame, comparison: Comparison): Finding | undefined {
  const { earlier, snapshot, ticks } = comparison
  let first: number | undefined
  for (const { type, ...rows } of rowsOf(game, comparison)) {
    const offset = type.fields.find(({ name }) => name === 'tick')?.offset
    if (offset === undefined || rows.earlier < 0 || !type.fields.some(({ name }) => name === 'grounded')) continue
    const tick = snapshot[offset + rows.snapshot] ?? 0
    if (tick - (earlier[offset + rows.earlier] ?? 0) !== ticks) continue
    first ??= tick
    if (Math.abs(tick - first) > 1)
      return {
        code: 'PLATFORMS_DIFFER',
        where: `entities.${type.name}.tick`,
        message: `The platforms are in other places for each walker, because their fields \`tick\` differ: ${first} and ${tick}.`,
        remedy: `Write ${type.name}.tick = ctx.tick in its step, before ctx.move(${type.name}).`,
      }
  }
  return undefined
}

function hadAllInputs({ usedMask, usedCount, refusedPresses }: FrameHead): boolean {
  return usedCount > 0 && refusedPresses === 0 && ~usedMask << (32 - usedCount) === 0
}
