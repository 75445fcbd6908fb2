import { Euler, Quaternion } from 'three'

export type Workload = readonly [name: string, calls: number, work: (x: number) => number]

const [turn, goal] = [new Quaternion(), new Quaternion().setFromEuler(new Euler(1, 2, 3))]
/** Keeps the compiler from dropping the work. */
const sink = new Float64Array(1)

export const CALLS: readonly Workload[] = [
  ['an empty call', 300_000, (x) => x],
  ['Math.sin', 300_000, (x) => Math.sin(6 * x)],
  ['Math.acos', 300_000, (x) => Math.acos(x)],
  ['Math.atan2', 300_000, (x) => Math.atan2(x, 0.3)],
  ['Math.exp', 300_000, (x) => Math.exp(x)],
  ['Math.pow(x, 2.4)', 300_000, (x) => Math.pow(x, 2.4)],
  ['Math.pow(x, 2)', 300_000, (x) => Math.pow(x, 2)],
  ['Math.hypot', 300_000, (x) => Math.hypot(x, 0.3)],
  ['Quaternion.slerp', 100_000, (x) => turn.identity().slerp(goal, x).w],
]

/** Returns the number of calls. */
export function repeat([, calls, work]: Workload): number {
  for (let call = 0; call < calls; call++) sink[0] = work(call / calls)
  return calls
}
