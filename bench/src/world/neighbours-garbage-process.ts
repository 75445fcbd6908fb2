/** Prints how many bytes a tick allocates in which 1,000 entities move and ask for their neighbours. */
import { median } from '../figures.ts'
import { newObjectBytes } from '../new-object-bytes.ts'
import { makeFlock } from './neighbours.ts'

const sim = makeFlock(1000, 'table')
const TICKS = 100
const grown: number[] = []
for (let round = 0; round < 9; round++) {
  const before = newObjectBytes()
  for (let tick = 1; tick <= TICKS; tick++) sim.step(round * TICKS + tick)
  grown.push(newObjectBytes() - before)
}
// V8 optimizes the code during the first rounds, and still compiles in a few later ones. What steps allocate would be in all.
process.stdout.write(`${median(grown.slice(4)) / TICKS}\n`)
