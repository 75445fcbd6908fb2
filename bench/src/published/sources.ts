import type { CardsResult } from '../cards/cards-tables.ts'
import type { StarterResult } from '../cores/cores.ts'
import type { FailoverResult } from '../failover/failover.ts'
import type { Cores } from '../harness/core-placement.ts'
import type { RoomCost } from '../interest/interest.ts'
import type { DuelResult } from '../latency/duel/duel-table.ts'
import type { LoadResult } from '../load/load.ts'
import type { Standing } from '../peers/standings.ts'
import type { WorkloadResult } from '../peers/workloads/run-workload.ts'
import type { ProxyResult } from '../proxy/proxy.ts'
import type { RestartResult } from '../restart/restart.ts'
import type { CorrectionsRow } from './corrections-table.ts'
import { PART_NAMES, type PartName, type Starter } from './parts.ts'
import type { Results } from './results.ts'

interface Outputs extends Record<Starter | 'setups' | 'shard-kills', Partial<Record<Starter, StarterResult>>> {
  peers: WorkloadResult
  waiting: WorkloadResult
  cards: CardsResult
  duel: DuelResult
  failover: FailoverResult
  vanish: FailoverResult
  restart: RestartResult
  resume: RestartResult
  handover: RestartResult
  'load-ws': LoadResult
  libraries: { players: number; cores: Cores; servers: readonly Standing[] }
  proxy: ProxyResult
  corrections: { rows: readonly CorrectionsRow[] }
  'large-room': RoomCost & { withoutInterest: RoomCost | { failed: string } }
}

export const LEFT_OUT = 'Left out as invalid'

/** Gives one table its results, and records for the table's footer which parts it read and what it left out. */
export class Sources {
  readonly invalid = new Set<PartName>()
  readonly #used = new Set<PartName>()
  readonly #notes = new Set<string>()
  readonly #results: Results

  constructor(results: Results) {
    this.#results = results
  }

  /** The output of each run of the part that has one. */
  outputs<Name extends PartName>(part: Name): Outputs[Name][] {
    this.#used.add(part)
    const all = this.#results[part]?.outputs ?? []
    const outputs = all.filter((output) => typeof output !== 'string')
    const failed = all.length - outputs.length
    if (failed > 0) this.leaveOut(part, `${failed} of ${all.length} runs of \`${part}\``, ['the bench failed'])
    return outputs as Outputs[Name][]
  }

  leaveOut(part: PartName, what: string, reasons: readonly string[]): void {
    this.invalid.add(part)
    this.note(`${LEFT_OUT}: ${what}`, reasons)
  }

  note(text: string, reasons: readonly string[]): void {
    // A reason may continue with advice, a stack or a log. The docs site would take "<" for a tag.
    const brief = reasons.map((reason) => reason.split(/\n|\.(?: |$)/)[0]?.replaceAll('<', '&lt;'))
    this.#notes.add(`${text} (${[...new Set(brief)].join('; ')}).`)
  }

  get parts(): PartName[] {
    return PART_NAMES.filter((part) => this.#used.has(part))
  }

  get missing(): PartName[] {
    return this.parts.filter((part) => this.#results[part] === undefined)
  }

  get notes(): string[] {
    return [...this.#notes]
  }

  get machine(): string {
    const results = this.parts.flatMap((part) => this.#results[part] ?? [])
    return [...new Set(results.map(({ machine, date }) => `${machine} (${date})`))].join(' and ')
  }
}
