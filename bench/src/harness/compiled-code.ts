import { getHeapSpaceStatistics } from 'node:v8'
import { sum } from '../figures.ts'

/** The machine code in this process. It grows whenever V8 compiles, and shrinks in a full collection. */
export function codeBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => space_name.startsWith('code_'))
  return sum(spaces.map(({ space_used_size }) => space_used_size))
}
