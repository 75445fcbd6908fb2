/** Measures one row, so that no other row has shaped V8's code or filled its heap. */
import { answerParent } from '../parent.ts'
import type { Cell } from './row.ts'
import { ROWS } from './rows.ts'

export const functions = answerParent({
  async measure({
    name,
    sizes,
    tarball,
  }: {
    name: string
    sizes: number[]
    tarball: string | undefined
  }): Promise<Cell[]> {
    const row = ROWS.find((row) => row.name === name)
    if (row === undefined) throw new Error(`There is no row "${name}".`)
    if (!row.isCold) await row.measure(Math.min(...sizes))
    const cells: Cell[] = []
    for (const size of sizes) cells.push(await row.measure(size, tarball))
    return cells
  },
})
