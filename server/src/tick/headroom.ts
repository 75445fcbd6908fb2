/** What a process can still take. Admission, placement and resuming all ask this one measure. */
import { CpuHeadroom } from './cpu-headroom.ts'
import type { MemoryHeadroom, Need } from './memory-headroom.ts'

export type Shortage = 'cpu' | 'memory'

export class Headroom {
  readonly cpu = new CpuHeadroom()
  /** Undefined if the server does not limit its memory. */
  readonly memory: MemoryHeadroom | undefined

  constructor(memory?: MemoryHeadroom) {
    this.memory = memory
  }

  /** Only players are refused for CPU time: an empty room takes what is left, and a slow match is better than none. */
  shortage(need: Need): Shortage | undefined {
    if (need === 'player' && this.cpu.isFull) return 'cpu'
    return this.memory?.fits(need) === false ? 'memory' : undefined
  }

  /** True while new players are refused. */
  get isFull(): boolean {
    return this.shortage('player') !== undefined
  }
}
