/** The CPU time of this process, with all its threads. Other programs disturb it less than the time on the clock. */

export interface Spent {
  readonly cpuMicros: number
  readonly wallMs: number
}

export function cpuMicros(): number {
  const { user, system } = process.cpuUsage()
  return user + system
}

/** Returns a function that says what has been spent since now. */
export function stopwatch(): () => Spent {
  const [fromMicros, fromMs] = [cpuMicros(), performance.now()]
  return () => ({ cpuMicros: cpuMicros() - fromMicros, wallMs: performance.now() - fromMs })
}
