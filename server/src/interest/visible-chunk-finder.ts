/**
 * Finds the chunks of grids that a client may see: those of which any part is within `radius`. A chunk stays visible up to
 * `leaveRadius`, because sending it anew is costly.
 */

import { addBit, hasBit } from './bit-set.ts'
import type { ClientInterest } from './client-interest.ts'
import type { CompiledInterest, InterestTable } from './compiled-interest.ts'
import type { Viewpoints } from './viewpoints.ts'

export class VisibleChunkFinder {
  private readonly setup: CompiledInterest
  private readonly tables: readonly InterestTable[]

  constructor(setup: CompiledInterest) {
    this.setup = setup
    this.tables = setup.tables.filter(({ plan, always }) => plan.type.grid !== undefined && !always)
  }

  /** Adds the chunks around the centre with the index `n` to `seen`. */
  mark(viewpoints: Viewpoints, n: number, viewer: ClientInterest, seen: Int32Array): void {
    const radius = viewpoints.radius[n] ?? 0
    const leaveRadius = (radius * this.setup.leaveRadius) / this.setup.radius
    const x = viewpoints.x[n] ?? 0
    const y = viewpoints.y[n] ?? 0
    for (let t = 0; t < this.tables.length; t++) {
      const { plan, first, max } = this.tables[t] as InterestTable
      const { grid } = plan.type
      if (grid === undefined) continue
      const side = grid.cellSize * (1 << grid.shift)
      const right = Math.min(grid.across - 1, Math.floor((x + leaveRadius) / side))
      const bottom = Math.min(max / grid.across - 1, Math.floor((y + leaveRadius) / side))
      for (let row = Math.max(0, Math.floor((y - leaveRadius) / side)); row <= bottom; row++) {
        for (let column = Math.max(0, Math.floor((x - leaveRadius) / side)); column <= right; column++) {
          const dx = Math.max(0, column * side - x, x - (column + 1) * side)
          const dy = Math.max(0, row * side - y, y - (row + 1) * side)
          const squared = dx * dx + dy * dy
          const at = first + row * grid.across + column
          if (squared > leaveRadius * leaveRadius || hasBit(seen, at)) continue
          // A chunk has the same index in all snapshots of the server.
          if (squared <= radius * radius || viewer.sent.findNewest(at) >= 0) addBit(seen, at)
        }
      }
    }
  }
}
